import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { vi } from 'vitest';
import type * as Replab from '../../src/app/main/replab.ts';
import type { ResultDocument } from '../../src/app/cli/document.ts';
import type { Interrupts } from '../../src/app/cli/run.ts';
import type { ErrorCode } from '../../src/cluster/control/errors/error-table.ts';
import type * as Errors from '../../src/cluster/control/errors/errors.ts';
import { root } from '../support/root.ts';

/** `bin/replab.js` runs command lines with the same files. */
const load = (file: string): Promise<unknown> => import(pathToFileURL(join(root, 'dist', file)).href);
const { runReplab } = (await load('execute.js')) as typeof Replab;
const { ReplabError } = (await load('library.js')) as Pick<typeof Errors, 'ReplabError'>;

export interface Said {
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The result or the error as `--json` prints it; null after a usage error. */
  readonly document: ResultDocument | null;
}

type Env = Readonly<Record<string, string | undefined>>;

/** These differ from one shell to another. */
const ofShell = ['PATH', 'XDG_STATE_HOME', 'NO_COLOR', 'REPLAB_CLUSTER'] as const;
let underWay = 0;

export interface SayOptions {
  readonly input?: string | Buffer;
  /** To abort it with `interrupted` or `terminated` does what that signal does. */
  readonly ended?: AbortSignal;
}

/**
 * Runs a command line in this process, with the environment of a shell: a process of its own would need ten times the
 * processor time.
 */
export async function runHere(args: readonly string[], env: Env, options: SayOptions): Promise<Said> {
  // Processes that the command starts inherit the environment of this one.
  if (underWay > 0 && ofShell.some((name) => process.env[name] !== env[name])) {
    throw new Error('Commands of two shells run at the same time: start processes for them, with run().');
  }
  for (const name of ofShell) vi.stubEnv(name, env[name]);
  underWay += 1;
  try {
    return await carryOut(args, options);
  } finally {
    underWay -= 1;
    if (underWay === 0) vi.unstubAllEnvs();
  }
}

async function carryOut(args: readonly string[], { input = '', ended }: SayOptions): Promise<Said> {
  const said = { stdout: '', stderr: '' };
  let document: ResultDocument | null = null;
  const interrupts: Interrupts = { onFirst: () => {} };
  const interrupt = (): void => interrupts.onFirst(new ReplabError(ended!.reason as ErrorCode));
  ended?.addEventListener('abort', interrupt, { once: true });
  const exit = await runReplab(args, {
    out: (text) => void (said.stdout += text),
    err: (text) => void (said.stderr += text),
    colour: false,
    interrupts,
    stdin: () => Promise.resolve(Buffer.from(input)),
    progress: () => ({ say: () => {}, announce: () => {}, end: () => {} }),
    onScreenOpen: null,
    shell: null,
    inherited: {},
    onDocument: (told) => (document = told),
  });
  return { exit, ...said, document };
}
