import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename } from 'node:path';
import { text } from 'node:stream/consumers';
import { identifyChild, markVariable } from '../../os/process-identity.ts';
import type { RunOptions } from '../server.ts';
import { buildEngineEnv } from './find-program.ts';
import { killTree } from '../../os/process-tree.ts';

export function buildServerEnv(mark: string): Readonly<Record<string, string>> {
  return { ...buildEngineEnv(), [markVariable]: mark };
}

interface Surroundings extends RunOptions {
  readonly prefix?: readonly string[];
}

/**
 * Runs a program, and returns its output. If it fails, the error has its last three lines. This does not use execa,
 * which takes longer to load than most of these programs run, and would slow down each `up`.
 */
export async function runProgram(
  command: readonly string[],
  { prefix = [], signal, env = buildEngineEnv(), input = '' }: Surroundings = {},
): Promise<string> {
  signal?.throwIfAborted();
  const [program, ...args] = [...prefix, ...command];
  const child = spawn(program!, args, { cwd: '/', env });
  if (child.pid === undefined) throw (await once(child, 'error'))[0];
  const identity = signal === undefined ? null : identifyChild(child);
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
