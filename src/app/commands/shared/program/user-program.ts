import { spawn, type StdioOptions } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { delimiter, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { convertProcessSignalToExitCode } from 'node:util';
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { isProgram } from '../../../../cluster/os/is-program.ts';
import type { Variables } from '../../../../cluster/servers/client-variables.ts';
import { parentDeathCommand } from '../../../../cluster/os/parent-death.ts';
import { messageOf } from '../../../../lib/text.ts';
import { ownFile } from '../../../../cluster/os/own-files.ts';
import { guardedMark } from './group-guard.ts';
import { hasOwnGroup, ProgramTree, type ProgramScope } from './program-tree.ts';
import { closedPortsVariable, spawnRestricted } from './restricted-spawn.ts';

/** Its value finds the processes of a program, also those whose parent has ended. */
const programMarkVariable = 'REPLAB_PROGRAM';

export interface UserProgram {
  /** 0 if the program could not start. */
  readonly pid: number;
  /** The exit code as a shell gives it: a signal is 128 plus its number. */
  readonly exit: Promise<number>;
  /** Its file descriptor 3. `stdio` must have asked for a pipe there. */
  findPipe(): Duplex;
  /** Signals the program and its children, as a terminal does. */
  signal(name: NodeJS.Signals): void;
  /** Ends the program, and what it has left in the background. SIGKILL follows SIGTERM after `graceMs`. */
  end(graceMs?: number): Promise<void>;
  /** As `end`, but spares the program itself. */
  endChildren(graceMs: number): Promise<void>;
}

/** A higher code is an ordinary failure, such as PHP's 255 after an exception. */
export function isSignalExit(code: number): boolean {
  return Object.values(constants.signals).includes(code - 128);
}

/** Throws `no-such-program`. */
export function requireUserProgram(program: string): void {
  const isPath = program.includes('/');
  const paths = isPath
    ? [program]
    : programPath()
        .split(delimiter)
        .map((dir) => join(dir, program));
  if (paths.some(isProgram)) return;
  const ofPath = existsSync(program) ? 'it is not a file that you may execute' : 'there is no such file';
  throw new ReplabError('no-such-program', { program, ...(isPath && { detail: ofPath }) });
}

/** With it, `replab` in a program is this replab, even if the user has not installed it. */
function programPath(): string {
  return [ownFile('bin'), process.env['PATH'] ?? '/usr/bin:/bin'].join(delimiter);
}

/** The caller must call `end`, also after the exit. Calls for several programs cost least if they run at once. */
export function startUserProgram(
  words: readonly string[],
  variables: Variables,
  stdio: StdioOptions,
  scope: ProgramScope = 'group',
): UserProgram {
  requireUserProgram(words[0]!);
  const detached = hasOwnGroup(scope);
  const mark = (detached ? guardedMark : '') + randomUUID();
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    PATH: programPath(),
    // The program's `node` may be too old for replab. With these, bin/replab starts this one, and does not test it first.
    REPLAB_NODE: process.execPath,
    REPLAB_CHECKED_NODE: process.execPath,
    [programMarkVariable]: mark,
  };
  for (const [name, value] of Object.entries(variables)) env[name] = value ?? undefined;
  // The guard of a group finds children by their parent, so the kernel must not end that first.
  const [file, ...args] = detached ? words : [...(parentDeathCommand() ?? []), ...words];
  const options = { env, stdio, detached };
  const closedPorts = variables[closedPortsVariable];
  // Not execa, which takes longer to load than a short program takes to run.
  const child = closedPorts
    ? spawnRestricted(closedPorts, file!, args, options)
    : spawn(file!, args, options);
  const tree = new ProgramTree(child, `${programMarkVariable}=${mark}`, scope);
  return {
    pid: child.pid ?? 0,
    exit: once(child, 'exit').then(
      () => child.exitCode ?? convertProcessSignalToExitCode(child.signalCode!),
      (error: unknown) =>
        Promise.reject(new ReplabError('no-such-program', { program: words[0]!, detail: messageOf(error) })),
    ),
    findPipe: () => child.stdio[3] as Duplex,
    signal: (name) => tree.signal(name),
    end: (graceMs) => tree.end(graceMs),
    endChildren: (graceMs) => tree.endChildren(graceMs),
  };
}

/** Waits for the exit code. An abort ends the program. */
export async function awaitUserProgram(program: UserProgram, signal: AbortSignal): Promise<number> {
  let ending: Promise<void> | undefined;
  const end = (): void => void (ending = program.end());
  if (signal.aborted) end();
  signal.addEventListener('abort', end);
  try {
    return await program.exit;
  } finally {
    signal.removeEventListener('abort', end);
    await ending;
  }
}
