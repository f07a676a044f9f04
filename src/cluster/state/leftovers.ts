/**
 * Cleans up after a cluster whose supervisor, its background process, has died. For example, after `kill -9` of the
 * supervisor, `replab down` finds a node that still runs, kills it, and removes the cluster's directory.
 *
 * Leftover processes are found in two ways: by the pids and start times in the cluster's record, and by the cluster's *mark*,
 * a value that each of its processes inherits in the environment variable `REPLAB_TOKEN`.
 *
 * The *reaper* is a helper process that outlives the supervisor. It kills the servers of a real engine, and frees their shared
 * memory. This file waits for it, and runs a new one, because the first may have died too.
 */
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

/** How long killed processes have to end. */
const endMs = 3000;
/** How long a reaper has for its work. */
const cleanUpMs = 10_000;

/** Kills all processes of a cluster, except the caller's own. Throws `leftovers` with the pids of those that do not end. */
export async function endProcesses(
  name: string,
  record: Pick<ClusterRecord, 'token' | 'mark' | 'nodes' | 'loads' | 'reaper'>,
): Promise<EndedProcesses> {
  // The reaper needs the files of the servers to find their shared memory, so it must finish before they are removed.
  if (record.reaper !== undefined) await waitGone([record.reaper], cleanUpMs);

  // A process may start another before it dies, so the search repeats until it finds none.
  const found = new Map<number, ProcessIdentity>();
  const end = performance.now() + endMs;
  for (;;) {
    const table = hasProc() ? undefined : await fetchProcessTable();
    const left = await withProcesses(() => processesOf(record, table));
    if (left.length === 0) return { ended: found.size };
    if (performance.now() > end) {
      throw new ReplabError('leftovers', { cluster: name, pids: left.map(({ pid }) => pid).join(', ') });
    }
    for (const identity of left) found.set(identity.pid, identity);
    await withProcesses(() => left.map((identity) => killIdentity(identity, 'SIGKILL')));
    await waitGone(left, 500);
  }
}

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
  using lock = await lockCluster(dir);
  if (lock === null) throw new ReplabError('unresponsive', { cluster: name, pid: null });
  return await act(dir);
}

/** A killed process holds its locks until its last thread has ended, which is shortly after the process is gone. */
const endingMs = 2000;

/**
 * Locks the directory of a cluster, which must exist. Waits for a supervisor that is ending. Null when a running
 * supervisor holds the lock.
 */
export async function lockCluster(dir: string): Promise<DirLock | null> {
  const hasLiveSupervisor = (): boolean => {
    const read = readRecord(dir);
    return read.type === 'record' && read.record.phase !== 'kept' && isAlive(read.record.supervisor);
  };
  let lock: DirLock | null = null;
  const isDecided = async (): Promise<boolean> => {
    lock = lockDir(dir);
    return lock !== null || (await withProcesses(hasLiveSupervisor));
  };
  await pollUntil(isDecided, { pauseMs: 10, withinMs: endingMs });
  return lock;
}
