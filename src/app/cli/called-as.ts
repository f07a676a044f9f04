import { accessSync, constants } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { quoteWord } from '../../lib/shell-words.ts';

export interface Started {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Null: the current folder no longer exists. */
  readonly cwd: string | null;
  /** The path of `bin/replab`. */
  readonly program: string;
}

/**
 * How the user's shell can start replab, for the commands that replab suggests: `replab` when it is on the path, `npx
 * replab` when npx started this process, else the path of the program.
 */
export function calledAs({ env, cwd, program }: Started): string {
  if (userPath(env).some((folder) => isProgram(join(folder, 'replab')))) return 'replab';
  if (env['npm_command'] === 'exec') return 'npx replab';
  const near = cwd === null ? program : relative(cwd, program);
  return quoteWord(near.length < program.length ? near : program);
}

/** npm and npx put folders on the path that the user's shell does not have. */
function userPath(env: Started['env']): readonly string[] {
  const folders = (env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  const isOfNpm = env['npm_execpath'] !== undefined;
  return isOfNpm ? folders.filter((folder) => !/node_modules[\\/]\.bin$/.test(folder)) : folders;
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Replaces `replab` at the start of the command lines in a text. With `called` = '' the word is left out. */
export function withCommand(text: string, called: string): string {
  // Three backquotes begin a block of a lab, and `replab goal` is the name of one.
  return text.replaceAll(/(?<!`)`replab (?!(?:goal|solution|wrong)`)/g, called === '' ? '`' : `\`${called} `);
}

/** Does the same for a command line, or for several that pipes join. */
export function typedAs(line: string, called: string): string {
  return line.replaceAll(/(?<=^|\| |\$\(|`)replab /g, called === '' ? '' : `${called} `);
}

/** Does the same for a page of Markdown, whose blocks of code have command lines too. */
export function pageTypedAs(markdown: string, called: string): string {
  let isCode = false;
  let isFile = false;
  const lines = markdown.split('\n').map((line) => {
    // Four backquotes enclose a Markdown file, which stays as it is.
    if (line.startsWith('````')) isFile = !isFile;
    if (isFile || line.startsWith('````')) return line;
    if (line.startsWith('```')) isCode = !isCode;
    return isCode ? typedAs(line, called) : withCommand(line, called);
  });
  return lines.join('\n');
}
