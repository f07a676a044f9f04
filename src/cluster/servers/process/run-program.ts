import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  descendantsOf,
  identify,
  killIdentity,
  markVariable,
  type ProcessIdentity,
} from '../../os/process-identity.ts';
import type { RunOptions } from '../server.ts';
import { buildEngineEnv } from './find-program.ts';

export function buildServerEnv(mark: string): Readonly<Record<string, string>> {
  return { ...buildEngineEnv(), [markVariable]: mark };
}

/**
 * Sends SIGKILL to a process and its descendants, and returns them. All are stopped first. Otherwise one could start
 * another, or see its parent die and say goodbye to its client.
 */
export function killTree(root: ProcessIdentity): readonly ProcessIdentity[] {
  killIdentity(root, 'SIGSTOP');
  const tree = [root, ...descendantsOf(root)];
  for (const one of tree) killIdentity(one, 'SIGSTOP');
  for (const one of tree.toReversed()) killIdentity(one, 'SIGKILL');
  return tree;
}

interface Surroundings extends RunOptions {
  readonly prefix?: readonly string[];
}

/**
 * Returns the output of a program. If it fails, the error has the end of its messages. Each `up` comes here, and execa
 * takes longer to load than most of these programs run.
 */
export async function runProgram(
  command: readonly string[],
  { prefix = [], signal, env = buildEngineEnv(), input = '' }: Surroundings = {},
): Promise<string> {
  signal?.throwIfAborted();
  const [program, ...args] = [...prefix, ...command];
  const child = spawn(program!, args, { cwd: '/', env });
  if (child.pid === undefined) throw (await once(child, 'error'))[0];
  const identity = identify(child.pid);
  const kill = (): void => void (identity !== null && killTree(identity));
  signal?.addEventListener('abort', kill);
  // A program may end before it has read its input.
  child.stdin.on('error', () => {}).end(input);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  signal?.removeEventListener('abort', kill);
  const { exitCode } = child;
  if (exitCode === 0) return stdout;
  const last = (stderr.trim() || stdout.trim()).split('\n').slice(-3).join(' ');
  throw new Error(`${basename(command[0]!)} failed: ${last || `exit code ${exitCode}`}`);
}
