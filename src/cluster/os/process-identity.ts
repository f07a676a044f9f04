import { tryOr } from '../../lib/try-or.ts';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { pollUntil } from './poll.ts';

/**
 * Identifies a process by its pid and its start time. The pid alone is not enough for a signal, because the system
 * reuses pids (there are only 32768 on many machines).
 */
export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque. No two processes with the same pid have the same start time, even after a restart of the machine. */
  readonly startTime: string;
}

/** Set in the environment of every process of a cluster, so that leftover processes can be found. */
export const markVariable = 'REPLAB_TOKEN';

/** `unknown`: the process exists, but its state cannot be read, for example because we have no free file descriptor. */
export type ProcessState = 'alive' | 'paused' | 'unknown';

interface Observed {
  readonly startTime: string;
  readonly state: Exclude<ProcessState, 'unknown'>;
}

/** The identity of the running process with this pid; null when there is none, or it cannot be read. */
export function identify(pid: number): ProcessIdentity | null {
  const observed = observe(pid);
  return observed === null || observed === 'unknown' ? null : { pid, startTime: observed.startTime };
}

/** Null: the process has ended (or is a zombie), or its pid belongs to another process now. */
export function processStateOf(identity: ProcessIdentity): ProcessState | null {
  const observed = observe(identity.pid);
  if (observed === 'unknown') return observed;
  return observed?.startTime === identity.startTime ? observed.state : null;
}

/** Also true when the state is unknown, so that no data are removed while a process may still use them. */
export function isAlive(identity: ProcessIdentity): boolean {
  return processStateOf(identity) !== null;
}

/** Sends a signal, unless the process has ended or its pid may belong to another one. Returns whether it did. */
export function killIdentity(identity: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (!isSeen(identity)) return false;
  try {
    return process.kill(identity.pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

function isSeen(identity: ProcessIdentity): boolean {
  const state = processStateOf(identity);
  return state !== null && state !== 'unknown';
}

/** Waits until all processes have ended. Returns those that still run after `deadlineMs`. */
export async function waitGone(
  identities: readonly ProcessIdentity[],
  deadlineMs: number,
): Promise<readonly ProcessIdentity[]> {
  let left = identities;
  await pollUntil(() => (left = left.filter(isAlive)).length === 0, { pauseMs: 5, withinMs: deadlineMs });
  return left;
}

/**
 * All processes with `mark` in their environment, without this one. Only Linux shows the environment of processes. On
 * other systems the result is empty, and only the recorded identities are known.
 */
export function listMarked(mark: string): readonly ProcessIdentity[] {
  if (process.platform !== 'linux') return [];
  return listPids()
    .filter((pid) => pid !== process.pid && readProcWords(pid, 'environ').includes(`${markVariable}=${mark}`))
    .flatMap((pid) => identify(pid) ?? []);
}

/** All descendants of `root`, parents first; empty when `root` has ended. */
export function descendantsOf(root: ProcessIdentity): readonly ProcessIdentity[] {
  return descendantsByDepth(root).flat();
}

/** The children of a process, then its grandchildren, and so on. */
export function descendantsByDepth(root: ProcessIdentity): readonly (readonly ProcessIdentity[])[] {
  if (!isSeen(root)) return [];
  const children = Map.groupBy(listParents(), ([, parent]) => parent);
  const levels: ProcessIdentity[][] = [];
  for (let pids = [root.pid]; pids.length > 0;) {
    pids = pids.flatMap((pid) => (children.get(pid) ?? []).map(([child]) => child));
    levels.push(pids.flatMap((pid) => identify(pid) ?? []));
  }
  return levels;
}

/** The pid of every process, with the pid of its parent. */
function listParents(): readonly (readonly [pid: number, parent: number])[] {
  if (process.platform !== 'linux') {
    // Synchronous, so not execa: callers list and kill a tree in one step, also in handlers that cannot wait.
    const lines = execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n');
    return lines.map((line) => line.trim().split(/\s+/).map(Number) as [number, number]);
  }
  return listPids().flatMap((pid) => {
    const stat = readProcStat(pid);
    return stat === null ? [] : [[pid, stat.parent] as const];
  });
}

function observe(pid: number): Observed | 'unknown' | null {
  return process.platform === 'linux' ? observeLinux(pid) : observeByPs(pid);
}

let bootId: string | undefined;

function observeLinux(pid: number): Observed | 'unknown' | null {
  const stat = readProcStat(pid);
  if (stat === null) return exists(pid) ? 'unknown' : null;
  const { state, ticks } = stat;
  if (state === undefined || ticks === undefined || 'ZXx'.includes(state)) return null;
  bootId ??= (readOrNull('/proc/sys/kernel/random/boot_id') ?? '').trim().slice(0, 8);
  return { startTime: `${bootId}:${ticks}`, state: state === 'T' ? 'paused' : 'alive' };
}

function observeByPs(pid: number): Observed | 'unknown' | null {
  try {
    // Synchronous, so not execa: in a turn of the event loop, Node.js could reap a child and free its pid.
    const line = execFileSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], {
      encoding: 'utf8',
      // The time is part of the identity, so neither the user's language nor the time zone may change its text.
      env: { ...process.env, LC_ALL: 'C', TZ: 'UTC' },
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
    const [, stat, started] = /^(\S+)\s+(.+)$/.exec(line) ?? [];
    if (stat === undefined || started === undefined || stat.startsWith('Z')) return null;
    return { startTime: started, state: stat.startsWith('T') ? 'paused' : 'alive' };
  } catch (error) {
    // `ps` exits with 1 when there is no such process. Without an exit code, `ps` did not run.
    return typeof (error as { status?: unknown }).status === 'number' || !exists(pid) ? null : 'unknown';
  }
}

/** Whether any process has this pid. Works without a free file descriptor. */
function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Only for Linux, like the other readers of /proc. */
export function listPids(): readonly number[] {
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? [Number(name)] : []));
}

/** proc(5): after the name in parentheses, state is field 3, parent 4, group 5, session 6 and start (ticks since boot) 22. */
export function readProcStat(pid: number): {
  state: string | undefined;
  parent: number;
  group: number;
  session: number;
  ticks: string | undefined;
} | null {
  const stat = readOrNull(`/proc/${pid}/stat`);
  if (stat === null) return null;
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return {
    state: fields[0],
    parent: Number(fields[1] ?? 0),
    group: Number(fields[2]),
    session: Number(fields[3]),
    ticks: fields[19],
  };
}

export function readProcWords(pid: number, file: 'cmdline' | 'environ'): readonly string[] {
  return (readOrNull(`/proc/${pid}/${file}`) ?? '').split('\0');
}

function readOrNull(path: string): string | null {
  return tryOr(() => readFileSync(path, 'utf8'), null);
}
