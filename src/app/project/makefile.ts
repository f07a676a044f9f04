/**
 * A variable of a Makefile wins over the environment, and make passes the new value on to its recipes. So with `include .env`,
 * `make test` gets the user's own DATABASE_URL. `make -e` lets the environment win.
 */
import { existsSync } from 'node:fs';
import { readUserFile } from '../../cluster/user-files/read.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { ProjectVariable } from './env-files.ts';
import { locate } from './project-paths.ts';
import { listValues } from './scripts.ts';

export interface Makefile {
  readonly path: string;
  /** Relative to the directory in which make is started. */
  readonly included: readonly string[];
  /** Those with a fixed value. `NAME ?= VALUE` yields to the environment, and is not among them. */
  readonly variables: readonly ProjectVariable[];
  /** A condition such as `ifndef CI`, or an argument such as `NAME=VALUE`, may undo what the file sets. */
  readonly isConditional: boolean;
}

/** `args` are the words after `make`. Null if there is no Makefile, or if the environment wins over it. */
export function readMakefile(args: readonly string[], start: string): Makefile | null {
  const flags = [...args, (process.env['MAKEFLAGS'] ?? '').replace(/^-?/, '-')];
  if (flags.some((word) => /^-[a-z]*e|^--environment-overrides$/.test(word))) return null;

  const directory = listValues(args, '-C', '--directory')[0] ?? '.';
  const names = [...listValues(args, '-f', '--file'), 'GNUmakefile', 'Makefile', 'makefile'];
  const path = names.map((name) => locate(locate(start, directory), name)).find((one) => existsSync(one));
  if (path === undefined) return null;

  const included: string[] = [];
  const variables: ProjectVariable[] = [];
  let isConditional = args.some((word) => word.includes('='));
  /** For each open conditional, whether it tests more than that a file exists. */
  const open: boolean[] = [];
  for (const line of tryOr(() => readUserFile(path, inputLimits.project), '').split('\n')) {
    const [keyword = '', ...rest] = line.split('#')[0]!.trim().split(/\s+/);
    if (/^ifn?(?:def|eq)/.test(keyword)) open.push(!line.includes('wildcard'));
    else if (keyword === 'endif') open.pop();
    else if (/^[-s]?include$/.test(keyword)) {
      for (const file of rest) included.push(locate(directory, file));
      isConditional ||= open.includes(true);
    }

    const [, name, value] =
      /^(?:export )?(\w{1,200}) *:{0,2}= *([^$\s]+)\s*$/.exec(line.replaceAll('"', '')) ?? [];
    if (name !== undefined && !open.includes(true)) variables.push({ name, value: value!, source: path });
  }
  return { path, included, variables, isConditional };
}
