/**
 * Identifies a process by its pid and its start time, so that a signal never hits a stranger. The system reuses pids: for
 * example, a record names pid 4711, that node has died, and the user's editor now has 4711. Its start time differs, so
 * `isAlive` is false, and `killIdentity` sends nothing.
 *
 * On Linux, /proc gives the start time at once. Other systems need a slow run of `ps`, and the supervisor must not
 * block. So there, a child of this process gets its start time later, and its state from the most recent `ps`.
 */
import type { ChildProcess } from 'node:child_process';
import { pollUntil } from './poll.ts';
import { hasProc, listPids, readProcWords } from './proc.ts';
import { readProcessTable, type ProcessRow } from './process-table.ts';
import { exists, listChildren, observe, recall, withProcesses } from './process-view.ts';

export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque. No two processes with the same pid have the same start time, even after a restart of the machine. */
  readonly startTime: string;
}

/** Every process of a cluster has the cluster's *mark* in this variable, so that leftover processes can be found. */
export const markVariable = 'REPLAB_TOKEN';

/** `unknown`: the process exists, but its state cannot be read, for example because we have no free file descriptor. */
export type ProcessState = 'alive' | 'paused' | 'unknown';

/** The identity of the running process with this pid; null when there is none, or it cannot be read. */
export function identify(pid: number): ProcessIdentity | null {
  const observed = observe(pid);
  return observed?.state ? { pid, startTime: observed.startTime } : null;
}

interface OwnChild {
  readonly child: ChildProcess;
  /** Resolves when `ps` has given the start time. */
  readonly identified: Promise<void>;
  /** After `stopBeforeKill`: the state from before, which is reported in place of `paused`. */
  heldState: ProcessState | null;
}

/** Only without /proc. A child keeps its pid until Node.js has seen its exit, so a signal to it needs no `ps`. */
const ownChildren = new WeakMap<ProcessIdentity, OwnChild>();

/** Null if the child could not start. Never blocks, so the start time may come later: store it only after `whenIdentified`. */
export function identifyChild(child: ChildProcess): ProcessIdentity | null {
  if (child.pid === undefined) return null;
  if (hasProc()) return identify(child.pid);
  const identity = { pid: child.pid, startTime: pendingStart };
  const identified = withProcesses(() => {
    if (!hasExited(child)) Object.assign(identity, identify(identity.pid));
  });
  ownChildren.set(identity, { child, identified, heldState: null });
  return identity;
}

const pendingStart = 'pending';

/** False if `ps` has failed, so that no later command could find the process by this identity. */
export async function whenIdentified(identity: ProcessIdentity): Promise<boolean> {
  await ownChildren.get(identity)?.identified;
  // A child that has exited early stays pending although `ps` has worked. In that case `ps` has listed our own pid.
  return identity.startTime !== pendingStart || recall(process.pid) !== undefined;
}

/**
 * Sends SIGSTOP to a process that is about to be killed. Without /proc, a run of `ps` comes before the SIGKILL. For
 * that time a child keeps its earlier state, so that it is not reported as paused.
 */
export function stopBeforeKill(identity: ProcessIdentity): void {
  const ownChild = ownChildren.get(identity);
  if (ownChild !== undefined) ownChild.heldState = processStateOf(identity);
  killIdentity(identity, 'SIGSTOP');
}

export function hasExited({ exitCode, signalCode }: Pick<ChildProcess, 'exitCode' | 'signalCode'>): boolean {
  return (exitCode ?? signalCode) !== null;
}

/** Null: the process has ended (or is a zombie), or its pid belongs to another process now. */
export function processStateOf(identity: ProcessIdentity): ProcessState | null {
  const ownChild = ownChildren.get(identity);
  if (ownChild !== undefined && hasExited(ownChild.child)) return null;
  if (ownChild?.heldState) return ownChild.heldState;
  if (ownChild !== undefined && identity.startTime === pendingStart) return 'alive';

  const observed = ownChild === undefined ? observe(identity.pid) : recall(identity.pid);
  if (observed === undefined) return exists(identity.pid) ? 'unknown' : null;
  return observed.startTime === identity.startTime ? observed.state : null;
}

/** Also true when the state is unknown, so that no data are removed while a process may still use them. */
export function isAlive(identity: ProcessIdentity): boolean {
  return processStateOf(identity) !== null;
}

/** Sends a signal, unless the process has ended or its pid may belong to another one. Returns whether it did. */
export function killIdentity(identity: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (!isConfirmed(identity)) return false;
  try {
    return process.kill(identity.pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

/** Whether the pid certainly still belongs to this process. */
function isConfirmed(identity: ProcessIdentity): boolean {
  const state = processStateOf(identity);
  return state !== null && (state !== 'unknown' || ownChildren.has(identity));
}

/** Waits until all processes have ended. Returns those that still run after `deadlineMs`. */
export async function waitGone(
  identities: readonly ProcessIdentity[],
  deadlineMs: number,
): Promise<readonly ProcessIdentity[]> {
  let left = identities;
  const areGone = async (): Promise<boolean> => {
    left = left.some(({ pid }) => exists(pid)) ? await withProcesses(() => left.filter(isAlive)) : [];
    return left.length === 0;
  };
  await pollUntil(areGone, { pauseMs: 5, withinMs: deadlineMs });
  return left;
}

/** All processes with `mark` in their environment, without this one. Without /proc, `table` spares a blocking `ps`. */
export function listMarked(mark: string, table?: readonly ProcessRow[]): readonly ProcessIdentity[] {
  const entry = `${markVariable}=${mark}`;
  if (!hasProc())
    return (table ?? readProcessTable())
      .filter(({ pid, readVariables }) => pid !== process.pid && readVariables().includes(entry))
      .map(({ pid, started }) => ({ pid, startTime: started }));
  return listPids()
    .filter((pid) => pid !== process.pid && readProcWords(pid, 'environ').includes(entry))
    .flatMap((pid) => identify(pid) ?? []);
}

/** All descendants of `root`, parents first; empty when `root` has ended. */
export function descendantsOf(root: ProcessIdentity): readonly ProcessIdentity[] {
  return descendantsByDepth(root).flat();
}

/** The children of a process, then its grandchildren, and so on. */
export function descendantsByDepth(root: ProcessIdentity): readonly (readonly ProcessIdentity[])[] {
  if (!isConfirmed(root)) return [];
  const children = listChildren();
  const levels: ProcessIdentity[][] = [];
  for (let pids = [root.pid]; pids.length > 0;) {
    pids = pids.flatMap((pid) => children.get(pid) ?? []);
    levels.push(pids.flatMap((pid) => identify(pid) ?? []));
  }
  return levels;
}
