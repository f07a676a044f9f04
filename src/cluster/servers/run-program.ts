import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename } from 'node:path';
import {
  descendantsOf,
  identify,
  killIdentity,
  markVariable,
  type ProcessIdentity,
} from '../control/process-identity.ts';
import type { RunOptions } from './server.ts';
import { buildProgramEnv } from './find-program.ts';

export function buildServerEnv(mark: string): Readonly<Record<string, string>> {
  return { ...buildProgramEnv(), [markVariable]: mark };
}

/** Sends SIGKILL to a process and its descendants, and returns them. A stopped process cannot start one more meanwhile. */
export function killTree(root: ProcessIdentity): readonly ProcessIdentity[] {
  killIdentity(root, 'SIGSTOP');
  const tree = [root, ...descendantsOf(root)];
  for (const one of tree) killIdentity(one, 'SIGKILL');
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
  signal.throwIfAborted();
  const [program, ...args] = [...prefix, ...command];
  const child = spawn(program!, args, { cwd: '/', env: { ...env } });
  const identity = child.pid === undefined ? null : identify(child.pid);
  const kill = (): void => void (identity !== null && killTree(identity));
  signal.addEventListener('abort', kill);
  let [output, messages] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (messages += text));
  // A program that fails does not read its input.
  child.stdin.on('error', () => {}).end(input);
  await once(child, 'close').finally(() => signal.removeEventListener('abort', kill));
  const code = child.exitCode;
  if (code === 0) return output;
  const last = (messages.trim() || output.trim()).split('\n').slice(-3).join(' ');
  throw new Error(`${basename(command[0]!)} failed: ${last || `exit code ${code}`}`);
}
