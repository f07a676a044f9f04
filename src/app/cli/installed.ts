/** Reads from npm's folders how this replab was installed. `program` is always the real path of `bin/replab`. */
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
  const links = ['../../../../../bin/replab', '../../../.bin/replab'].map((link) => join(program, link));
  return (program.includes('/node_modules/') ? links.find((link) => leadsTo(link, program)) : null) ?? null;
}

interface NpxManifest {
  readonly dependencies?: { readonly replab?: string };
  /** The packages as the user typed them. npm 10 does not save them. */
  readonly _npx?: { readonly packages?: readonly string[] };
}

/** The argument with which npx, started in `cwd`, runs this replab again. Null if npx did not install it. */
export function findNpxSpec(program: string, cwd: string | null): string | null {
  const folder = /^(.*\/_npx\/\w+)\/node_modules\/replab\/bin\/replab$/.exec(program)?.[1];
  if (folder === undefined) return null;
  const { dependencies, _npx: npx } = readManifest(folder);
  const saved = dependencies?.replab;
  if (saved === undefined) return null;
  // npx keeps one installation for each spelling, so the user's own spelling spares a second one.
  const typed = npx?.packages?.length === 1 ? npx.packages[0] : undefined;
  // A range of versions has no colon: then this replab did come from a registry.
  if (!saved.startsWith('file:')) return withoutPassword(typed ?? (saved.includes(':') ? saved : 'replab'));
  const file = resolve(folder, saved.slice('file:'.length));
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
