import { basename } from 'node:path';
import {
  descendantsOf,
  identify,
  killIdentity,
  markVariable,
  type ProcessIdentity,
} from '../control/process-identity.ts';
import type { RunOptions } from './server.ts';
import { buildEngineEnv } from './find-program.ts';
import { loadExeca } from '../control/load-execa.ts';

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
  readonly prefix: readonly string[];
  readonly signal: AbortSignal;
}

/** Returns the output of a program. If it fails, the error has the end of its messages. */
export async function runProgram(
  command: readonly string[],
  { prefix, signal, env, input = '' }: Surroundings,
): Promise<string> {
  const execa = await loadExeca();
  signal.throwIfAborted();
  const [program, ...args] = [...prefix, ...command];
  const child = execa(program!, args, { env: { ...env }, extendEnv: false, input, reject: false });
  const identity = child.pid === undefined ? null : identify(child.pid);
  const kill = (): void => void (identity !== null && killTree(identity));
  signal.addEventListener('abort', kill);
  const { stdout, stderr, exitCode = null, cause } = await child;
  signal.removeEventListener('abort', kill);
  if (child.pid === undefined) throw cause;
  if (exitCode === 0) return stdout;
  const last = (stderr.trim() || stdout.trim()).split('\n').slice(-3).join(' ');
  throw new Error(`${basename(command[0]!)} failed: ${last || `exit code ${exitCode}`}`);
}
