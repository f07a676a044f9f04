/** Finds and reads the `.env` files of a project. Their values are secrets, so no caller may print or store one. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { explainUnreadable, readUserFile } from '../../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../../lib/input-limits.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import { listNearPaths, listProjectPaths, listDirectoriesUpToRoot } from './project-paths.ts';

export interface ProjectVariable {
  readonly name: string;
  /** Empty if only the name is known. */
  readonly value: string;
  /** Its file, or another place that completes "in …". */
  readonly source: string;
}

/** `.env`, `.env.local`, `app.env`, or a file in `.envs/`. */
const envFile = /(?:^|\/)(?:\.env(?:[._-][^/]+)?|[^/]+\.env|\.envs\/.*[^/])$/;
/** An editor's swap file or an encrypted copy, such as `.env.swp` or `.env.production.gpg`. It is no text, and no program loads it. */
const binaryCopy = /\.(?:sw[a-p]|un~|gpg|pgp|enc|encrypted|age)$/;
/** A template for a `.env` file, which no program loads: `.env.example`, `env-example` or `sample.env`. */
const exampleFile =
  /^(?=(?:.*\W)?env\b)(?:.*\W)?(?:example|sample|template|dist)\b(?!.*\.(?:[cm]?[jt]s|md)$)/;

/** The files that a program in `directory` may load, and their templates. Many loaders also search the parents. */
export function listEnvFiles(
  directory: string,
  isProject?: boolean,
): Readonly<Record<'loaded' | 'examples', readonly string[]>> {
  const parents = listDirectoriesUpToRoot(directory).slice(1);
  const paths = [
    ...listNearPaths(directory, isProject),
    ...parents.flatMap((parent) => listProjectPaths(parent, 0)),
  ].filter((path) => !binaryCopy.test(path));
  const isExample = (path: string): boolean => !path.endsWith('/') && exampleFile.test(basename(path));
  const loaded = paths.filter((path) => envFile.test(path) && !isExample(path));
  return { loaded, examples: paths.filter(isExample) };
}

/**
 * Loaders differ in their syntax, so each line that looks like an assignment counts. A strict parser would drop all lines
 * after a quote that does not close. With `quotesSpanLines`, the lines up to a closing quote are one value, as in Compose.
 */
export function readEnvFile(
  path: string,
  warn: (sentence: string) => void,
  { quotesSpanLines = false } = {},
): readonly ProjectVariable[] {
  // A broken link has no variables, and `.env` is also a usual name for a virtual environment of Python.
  if (tryOr(() => statSync(path).isDirectory(), true)) return [];
  let text = '';
  try {
    text = readUserFile(path, inputLimits.project);
  } catch (error) {
    warn(`replab cannot see which databases ${path} names. ${explainUnreadable(error, path)}`);
  }

  const start = /^[ \t]*(?:export[ \t]+)?([a-z_]\w{0,200})[ \t]*[=:]/;
  // The search for a closing quote ends at the next opening one at the latest, so the time stays linear.
  const end = quotesSpanLines ? /([ \t]*"(?:[^"\\]|\\[^])*"|[ \t]*'(?:[^'\\]|\\[^])*'|.*)/ : /(.*)/;
  const assignment = new RegExp(start.source + end.source, 'gim');
  const variables: ProjectVariable[] = [];
  for (const [, name, rest] of text.matchAll(assignment)) {
    const quoted = /^(["'`])(.*?)\1/s.exec(rest!.trim())?.[2];
    const value = quoted ?? rest!.split(/\s#/)[0]!.trim();
    variables.push({ name: name!, value, source: path });
  }
  return variables;
}
