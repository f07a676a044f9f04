import { join } from 'node:path';
import { execa } from 'execa';
import { derivePassword } from '../../src/cluster/servers/drivers/login.ts';
import { onlyCluster, recordOrThrow } from '../../src/cluster/state/attach.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { clusterDir } from '../../src/cluster/state/state-dir.ts';
import { longLimitMs } from '../support/limits.ts';
import { root } from '../support/root.ts';
import { atEnd, tempDir } from '../support/until.ts';
import { runHere, type Said, type SayOptions } from './here.ts';

/** The file that `bin/replab` starts: the built package. */
export const bin = join(root, 'bin/replab.js');

export interface Ran {
  readonly exit: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly input?: string | Buffer;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Arguments of Node.js itself. */
  readonly nodeArgs?: readonly string[];
  /** A command that runs it, such as `prlimit --nofile=64`. */
  readonly under?: readonly string[];
}

/** A shell's view of one user's clusters, in a state directory of its own. */
export interface Shell {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Runs a process to its end: for what is about processes, and for the environment, input and limits of one. */
  run(args: readonly string[], options?: RunOptions): Promise<Ran>;
  /** Runs the same command line in the process of the test, which is much faster. */
  say(args: readonly string[], options?: SayOptions): Promise<Said>;
  /** As `say`, and throws unless it exits 0. Answers its standard output. */
  ok(...args: readonly string[]): Promise<string>;
  /** As `ok` with `--json`: the document. */
  json<T = Record<string, unknown>>(name: string, ...args: readonly string[]): Promise<T>;
  start(args: readonly string[], options?: RunOptions): Started;
  /** The password of its only cluster. */
  password(): string;
}

export interface Started {
  readonly child: { readonly pid?: number | undefined; kill(signal?: NodeJS.Signals): boolean };
  readonly seen: { stdout: string; stderr: string };
  readonly ended: Promise<Ran>;
}

/** Its clusters end with the test, or, when it is made outside of a test, with the file. */
export function shell(stateHome = tempDir()): Shell {
  const env = {
    ...process.env,
    // The way that the README shows: replab is a command of the shell.
    PATH: `${join(root, 'bin')}:${process.env['PATH']}`,
    XDG_STATE_HOME: stateHome,
    NO_COLOR: '1',
    REPLAB_CLUSTER: undefined,
  };

  const start = (args: readonly string[], options: RunOptions = {}): Started => {
    const words = [...(options.under ?? []), process.execPath, ...(options.nodeArgs ?? []), bin, ...args];
    const [file, ...rest] = words as [string, ...string[]];
    const child = execa(file, rest, {
      env: { ...env, ...options.env },
      cwd: options.cwd ?? process.cwd(),
      extendEnv: false,
      input: options.input ?? '',
      reject: false,
      buffer: false,
      // By default, SIGKILL follows 5 s after a SIGTERM, and a busy machine can need longer to take a cluster down.
      forceKillAfterDelay: longLimitMs,
    });
    const seen = { stdout: '', stderr: '' };
    child.stdout.on('data', (data: Buffer) => (seen.stdout += data.toString()));
    child.stderr.on('data', (data: Buffer) => (seen.stderr += data.toString()));
    const ended = child.then(({ exitCode }) => ({ exit: exitCode ?? null, ...seen }));
    return { child, seen, ended };
  };
  const run = (args: readonly string[], options?: RunOptions): Promise<Ran> => start(args, options).ended;
  const say = (args: readonly string[], options: SayOptions = {}): Promise<Said> =>
    runHere(args, env, options);
  const ok = async (...args: readonly string[]): Promise<string> => {
    const { exit, stdout, stderr } = await say(args);
    if (exit === 0) return stdout;
    throw new Error(`replab ${args.join(' ')}: exit ${exit}\n${stdout}${stderr}`);
  };
  const json = async <T>(name: string, ...args: readonly string[]): Promise<T> =>
    JSON.parse(await ok(name, '--json', ...args)) as T;
  const password = (): string => {
    const state = join(stateHome, 'replab');
    const name = onlyCluster(state);
    return derivePassword(recordOrThrow(readRecord(clusterDir(state, name)), name, state).token);
  };
  const own = { env, start, run, say, ok, json, password };
  atEnd(() => takeDown(own));
  return own;
}

/** Ends all clusters of a shell. */
export async function takeDown({ ok, json }: Shell): Promise<void> {
  const { clusters } = await json<Listed>('ls');
  for (const { name } of clusters) await ok('down', '-c', name);
}

interface Listed {
  readonly clusters: readonly { readonly name: string; readonly pid: number | null }[];
}

/** A cluster of its own shell; commands run in it need no `-c`. */
export async function cluster(...flags: readonly string[]): Promise<Shell> {
  const own = shell();
  await own.ok('up', '--quiet', ...flags);
  return own;
}

/**
 * As `cluster`, for a whole file: a test gets the cluster of the test before it, emptied by `reset`, which needs a fifth
 * of the processor time of a new one. What counts over the life of a cluster goes on: epochs, events, ids of faults and
 * loads. A test that gives other flags, or comes after one that took the cluster down, gets a new one.
 */
export function reusedCluster(): typeof cluster {
  const own = shell();
  let last = { flags: '', pid: 0 };
  const only = async (): Promise<number | null> => {
    const { clusters } = await own.json<Listed>('ls');
    return clusters.length === 1 ? clusters[0]!.pid : null;
  };
  return async (...flags) => {
    const isSame = last.flags === flags.join(' ') && last.pid === (await only());
    if (!isSame || (await own.say(['reset'])).exit !== 0) {
      await takeDown(own);
      await own.ok('up', '--quiet', ...flags);
      last = { flags: flags.join(' '), pid: (await only())! };
    }
    return own;
  };
}
