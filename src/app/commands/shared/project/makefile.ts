/**
 * A variable of a Makefile wins over the environment, and make passes the new value on to its recipes. So with `include .env`,
 * `make test` gets the user's own DATABASE_URL. `make -e` lets the environment win.
 */
import { existsSync } from 'node:fs';
import { readUserFile } from '../../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../../lib/input-limits.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import type { ProjectVariable } from './env-files.ts';
import { locate } from './project-paths.ts';
import { listValues, type Step } from './scripts.ts';

export interface Makefile {
  readonly path: string;
  readonly text: string;
  /** The `.env` files that it includes, relative to the step; null if a variable names one. */
  readonly envFiles: readonly string[] | null;
  /** Those that it sets itself. `NAME ?= VALUE` yields to the environment, and is not among them. */
  readonly variables: readonly ProjectVariable[];
  /** A condition such as `ifndef CI`, or an argument such as `NAME=VALUE`, may undo an `include`. */
  readonly isConditional: boolean;
}

/** `NAME = VALUE` or `NAME := VALUE`, also after `export` or a target. A recipe begins with a tab. */
const assignment = /^(?:[\w-]+: +)?(?:(?:export|override) +)*(\w{1,200}) *:{0,2}= *"?([^\s"]+)"?$/;

/** Null if the step does not run make, if there is no Makefile, or if the environment wins over it. */
export function readMakefile(
  { words, programAt, directory: start }: Step,
  env: NodeJS.ProcessEnv,
): Makefile | null {
  if (!/^(?:.*\/)?g?make$/.test(words[programAt] ?? '')) return null;
  // make takes `-Capi` for `-C api`.
  const args = words.slice(programAt + 1).flatMap((word) => /^(-[Cf])(.+)/.exec(word)?.slice(1) ?? word);
  const flags = [...args, (env['MAKEFLAGS'] ?? '').replace(/^-?/, '-')];
  if (flags.some((word) => /^-[a-z]*e|^--environment-overrides$/.test(word))) return null;

  const directory = listValues(args, '-C', '--directory')[0] ?? '.';
  const names = [...listValues(args, '-f', '--file'), 'GNUmakefile', 'Makefile', 'makefile'];
  const path = names.map((name) => locate(locate(start, directory), name)).find((one) => existsSync(one));
  const text = path === undefined ? '' : tryOr(() => readUserFile(path, inputLimits.project), '');
  if (path === undefined || /^MAKEFLAGS.* -e\b/m.test(text)) return null;

  const included = new Set<string>();
  const variables: ProjectVariable[] = [];
  let isConditional = args.some((word) => word.includes('='));
  /** For each open conditional, whether it does more than test that a file exists. */
  const open: boolean[] = [];
  for (const line of text.split('\n').map((one) => one.split('#')[0]!.trimEnd())) {
    const [keyword = '', ...rest] = line.trim().split(/\s+/);
    if (/^ifn?(?:def|eq)/.test(keyword)) open.push(!line.includes('wildcard'));
    else if (keyword === 'else') open.splice(-1, 1, true);
    else if (keyword === 'endif') open.pop();
    else if (/^[-s]?include$/.test(keyword)) {
      for (const file of rest) included.add(file);
      isConditional ||= open.includes(true);
    }

    const [, name, value] = assignment.exec(line) ?? [];
    if (name !== undefined && !open.includes(true)) variables.push({ name, value: value!, source: path });
  }

  if (included.values().some((file) => file.includes('$')) && /\.env\b/.test(text))
    return { path, text, envFiles: null, variables, isConditional: true };
  const envFiles = [...included].filter((file) => /\.env\b[^/]*$/.test(file));
  return { path, text, envFiles: envFiles.map((file) => locate(directory, file)), variables, isConditional };
}
