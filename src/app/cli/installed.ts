/**
 * Finds out how this replab was installed, so that a suggested command works as the user pastes it: as `replab status`,
 * `npx replab status`, or with a path. `program` is always the real path of `bin/replab`, which shows the installation:
 *
 *     /usr/local/lib/node_modules/replab/bin/replab        global, with the link /usr/local/bin/replab
 *     shop/node_modules/replab/bin/replab                  in a project, with the link shop/node_modules/.bin/replab
 *     ~/.npm/_npx/3f2a/node_modules/replab/bin/replab      in the cache of npx
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { withoutPassword } from '../../lib/url-password.ts';
import { tryOr } from '../../lib/try-or.ts';

/** True if the nearest replab in a node_modules of `folder` or its parents is this one. npx looks there first. */
export function isOfProject(program: string, folder: string): boolean {
  if (existsSync(join(folder, 'node_modules/.bin/replab')))
    return leadsTo(join(folder, 'node_modules/replab/bin/replab'), program);
  return dirname(folder) !== folder && isOfProject(program, dirname(folder));
}

/** The link that npm has made to the program, in a global prefix or in a project. */
export function findLink(program: string): string | null {
  if (!program.includes('/node_modules/')) return null;
  const globalLink = join(program, '../../../../../bin/replab');
  const projectLink = join(program, '../../../.bin/replab');
  return [globalLink, projectLink].find((link) => leadsTo(link, program)) ?? null;
}

/** The package.json that npx writes into its cache for each installation. */
interface NpxManifest {
  readonly dependencies?: { readonly replab?: string };
  /** The packages as the user typed them. npm 10 does not save them. */
  readonly _npx?: { readonly packages?: readonly string[] };
}

/**
 * The package spec with which npx, started in `cwd`, runs this replab again: `replab`, a git URL, or a tarball such as
 * `./replab.tgz`. Null if npx did not install it.
 */
export function findNpxSpec(program: string, cwd: string | null): string | null {
  const folder = /^(.*\/_npx\/\w+)\/node_modules\/replab\/bin\/replab$/.exec(program)?.[1];
  if (folder === undefined) return null;
  const { dependencies, _npx: npx } = readManifest(folder);
  const saved = dependencies?.replab;
  if (saved === undefined) return null;

  // npx keeps one installation for each spelling, so the user's own spelling spares a second one.
  const typed = npx?.packages?.length === 1 ? npx.packages[0] : undefined;
  if (saved.startsWith('file:'))
    return chooseFileSpec(resolve(folder, saved.slice('file:'.length)), typed, cwd);

  // A URL has a colon. A range of versions, which npx saves for a package from a registry, has none.
  const isUrl = saved.includes(':');
  return withoutPassword(typed ?? (isUrl ? saved : 'replab'));
}

/** The path that the user typed may be relative, so it is reused only if it leads from `cwd` to the same file. */
function chooseFileSpec(file: string, typed: string | undefined, cwd: string | null): string {
  const isValidHere =
    typed !== undefined && cwd !== null && resolve(cwd, typed.replace(/^file:/, '')) === file;
  return isValidHere ? typed : `file:${file}`;
}

function readManifest(folder: string): NpxManifest {
  return tryOr(() => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as NpxManifest, {});
}

export function leadsTo(link: string, program: string): boolean {
  return tryOr(() => realpathSync(link) === program, false);
}
