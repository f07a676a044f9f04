import { delimiter, dirname, join, relative } from 'node:path';
import { isProgram } from '../../cluster/os/is-program.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { findLink, findNpxSpec, isOfProject, leadsTo } from './installed.ts';

export interface Started {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Null: the current folder no longer exists. */
  readonly cwd: string | null;
  /** The path of `bin/replab`. */
  readonly program: string;
}

/**
 * How the user's shell can start replab, for the commands that replab suggests. The answer is `npx replab` only where
 * npx finds this replab: elsewhere, npx would ask the registry for a package of that name.
 */
export function calledAs({ env, cwd, program }: Started): string {
  if (userPath(env).some((folder) => isProgram(join(folder, 'replab')))) return 'replab';
  const from = userFolder(env, cwd);
  if (from !== null && isOfProject(program, from)) return 'npx replab';
  const spec = findNpxSpec(program, from);
  // npx installs a file again at each call, and would ask each time.
  if (spec !== null) return `npx ${spec.startsWith('file:') ? '--yes ' : ''}${quoteWord(spec)}`;
  const path = findLink(program) ?? program;
  const near = from === null ? path : relative(from, path);
  if (near.length >= path.length) return quoteWord(path);
  // A shell looks for a name without a slash on the path only.
  return quoteWord(near.includes('/') ? near : `./${near}`);
}

/**
 * The same for another terminal. It may be in another folder, and lacks the `bin` of a clone if the user has put that on
 * the path only for this one.
 */
export function calledElsewhere({ env, program }: Started): string {
  const lasting = userPath(env).filter((folder) => !leadsTo(folder, dirname(program)));
  return calledAs({ env: { PATH: lasting.join(delimiter) }, cwd: null, program });
}

/** npm runs a script in the folder of its package, while the user's shell stays where it was. */
function userFolder(env: Started['env'], cwd: string | null): string | null {
  const isMoved = env['npm_package_json'] !== undefined && dirname(env['npm_package_json']) === cwd;
  return isMoved ? (env['INIT_CWD'] ?? cwd) : cwd;
}

/** npm and npx put folders on the path that the user's shell does not have. */
function userPath(env: Started['env']): readonly string[] {
  const folders = (env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  const isOfNpm = env['npm_execpath'] !== undefined;
  return isOfNpm ? folders.filter((folder) => !/node_modules[\\/]\.bin$/.test(folder)) : folders;
}

/** Replaces `replab` at the start of the command lines in a text. With `called` = '' the word is left out. */
export function withCommand(text: string, called: string): string {
  // Three backquotes begin a block of a lab, and `replab goal` is the name of one.
  return text.replaceAll(/(?<!`)`replab (?!(?:goal|solution|wrong)`)/g, () =>
    called === '' ? '`' : `\`${called} `,
  );
}

/** Leaves the option for this cluster out of the command lines in a text. */
export function withoutCluster(text: string, cluster: string): string {
  return text.replaceAll(/`replab [^`]*`/g, (line) => line.replace(` -c ${cluster}`, ''));
}

/** Does the same as `withCommand` for a command line, or for several that pipes join. */
export function typedAs(line: string, called: string): string {
  return line.replaceAll(/(?<=^|\| |\$\(|`)replab (?! )/g, () => (called === '' ? '' : `${called} `));
}
