import { existsSync } from 'node:fs';
import { markOf, readRecord, writeRecord, type ClusterRecord } from './cluster-record.ts';
import { lockDir, type DirLock } from './dir-lock.ts';
import { entryFile } from '../os/entries.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { isAlive, killIdentity, listMarked, waitGone, type ProcessIdentity } from '../os/process-identity.ts';
import { clusterDir, noSuchCluster, removeClusterDir } from './state-dir.ts';
import { loadExeca } from '../os/load-execa.ts';
import { pollUntil } from '../os/poll.ts';
import { hasProc } from '../os/proc.ts';
import { fetchProcessTable, type ProcessRow } from '../os/process-table.ts';
import { withProcesses } from '../os/process-view.ts';

export interface EndedProcesses {
  /** The number of processes that were found and have ended. */
  readonly ended: number;
}

/**
 * Kills all processes that a cluster left running, except the caller's own. It finds them by the mark in
 * their environment and by their recorded identity, and looks again after each round. Throws `leftovers` with the pids
 * when a process does not end.
 */
export async function endProcesses(
  name: string,
  record: Pick<ClusterRecord, 'token' | 'mark' | 'nodes' | 'loads' | 'reaper'>,
): Promise<EndedProcesses> {
  // The reaper needs the files of the servers to find their shared memory, so it must finish before they are removed.
  if (record.reaper !== undefined) await waitGone([record.reaper], cleanUpMs);
  const seen = new Map<number, ProcessIdentity>();
  const end = performance.now() + endMs;
  for (;;) {
    const table = hasProc() ? undefined : await fetchProcessTable();
    const left = await withProcesses(() => processesOf(record, table));
    if (left.length === 0) return { ended: seen.size };
    if (performance.now() > end) {
      throw new ReplabError('leftovers', { cluster: name, pids: left.map(({ pid }) => pid).join(', ') });
    }
    for (const identity of left) seen.set(identity.pid, identity);
    await withProcesses(() => left.map((identity) => killIdentity(identity, 'SIGKILL')));
    await waitGone(left, 500);
  }
}

const endMs = 3000;
const cleanUpMs = 10_000;

/** The running processes of a cluster, without the caller's own. */
export function processesOf(
  record: Pick<ClusterRecord, 'token' | 'mark' | 'nodes' | 'loads'>,
  table?: readonly ProcessRow[],
): readonly ProcessIdentity[] {
  const nodes = record.nodes.flatMap((node) => node.process ?? []);
  const recorded = [...nodes, ...(record.loads ?? [])].filter(isAlive);
  const all = [...listMarked(markOf(record), table), ...recorded];
  return [...new Map(all.map((identity) => [identity.pid, identity])).values()];
}

/**
 * Removes a cluster without a supervisor (kept, gone or damaged) with its data, and kills the processes that are left.
 * Throws `unresponsive` if the directory is locked: then there is a supervisor, which must do it.
 */
export async function removeCluster(root: string, name: string): Promise<EndedProcesses> {
  return await withLock(root, name, async (dir) => {
    const read = readRecord(dir);
    if (read.type === 'newer')
      throw new ReplabError('state-newer', { cluster: name, schema: read.schema, version: read.version });
    if (read.type !== 'record') {
      await removeClusterDir(dir, null);
      return { ended: 0 };
    }
    const ended = await endProcesses(name, read.record);
    await cleanUpAgain(dir, read.record);
    await removeClusterDir(dir, read.record.socket);
    return ended;
  });
}

/** Like `removeCluster`, but keeps the data, as `down --keep` does. */
export async function keepCluster(root: string, name: string): Promise<EndedProcesses> {
  return await withLock(root, name, async (dir) => {
    const read = readRecord(dir);
    if (read.type !== 'record') return { ended: 0 };
    const ended = await endProcesses(name, read.record);
    await cleanUpAgain(dir, read.record);
    try {
      if (read.record.phase !== 'kept') writeRecord(dir, { ...read.record, phase: 'kept', faults: [] });
    } catch {
      // The disk is full. The record then still says that the supervisor is gone, and the data stay as well.
    }
    return ended;
  });
}

/**
 * The reaper may have died with its supervisor, and then the shared memory of the servers is still there. Only an engine
 * knows how to free it, so a new reaper does that.
 */
async function cleanUpAgain(dir: string, { reaper, phase }: ClusterRecord): Promise<void> {
  if (reaper === undefined || phase === 'kept') return;
  const args = [entryFile('reaper'), dir, 'now'];
  const execa = await loadExeca();
  // The data must be removable even if no process can start.
  await execa(process.execPath, args, {
    stdio: 'ignore',
    timeout: cleanUpMs,
    killSignal: 'SIGKILL',
    reject: false,
  });
}

async function withLock<T>(root: string, name: string, act: (dir: string) => Promise<T>): Promise<T> {
  const dir = clusterDir(root, name);
  if (!existsSync(dir)) throw noSuchCluster(root, name);
  const lock = await lockCluster(dir);
  if (lock === null) throw new ReplabError('unresponsive', { cluster: name, pid: null });
  try {
    return await act(dir);
  } finally {
    lock.release();
  }
}

/** A killed process holds its locks until its last thread has ended, which is shortly after the process is gone. */
const endingMs = 2000;

/**
 * Locks the directory of a cluster, which must exist. Waits for a supervisor that is ending. Null when a running
 * supervisor holds the lock.
 */
export async function lockCluster(dir: string): Promise<DirLock | null> {
  const isHeld = (): boolean => {
    const read = readRecord(dir);
    return read.type === 'record' && read.record.phase !== 'kept' && isAlive(read.record.supervisor);
  };
  let lock: DirLock | null = null;
  const isDecided = async (): Promise<boolean> =>
    (lock = lockDir(dir)) !== null || (await withProcesses(isHeld));
  await pollUntil(isDecided, { pauseMs: 10, withinMs: endingMs });
  return lock;
}
