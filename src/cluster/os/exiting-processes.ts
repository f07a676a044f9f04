/**
 * A process that exits does not close all its sockets at once. For example, a client sees the connection to a killed
 * server close, and the server's port still accepts connections for some milliseconds. A check of that port would miss
 * the crash.
 */
import { pollUntil } from './poll.ts';
import { hasProc, listPids, readProcStat } from './proc.ts';

/** Waits until the processes of a group that are exiting now have closed their files. Does nothing without /proc. */
export async function awaitExiting(group: number, withinMs: number): Promise<void> {
  if (!hasProc()) return;
  const pids = listPids().filter((pid) => isExiting(pid, group));
  await pollUntil(() => !pids.some((pid) => isExiting(pid, group)), { pauseMs: 2, withinMs });
}

/**
 * A process is exiting from when the kernel has freed its memory until its last thread has ended. That thread closes the
 * files, and the main thread can be a zombie by then. A server that still runs its own shutdown code does not count.
 */
function isExiting(pid: number, group: number): boolean {
  const stat = readProcStat(pid);
  if (stat === null || stat.group !== group || stat.hasMemory) return false;
  return stat.state !== 'Z' || stat.threads > 1;
}
