/**
 * Connects a command to its cluster. For example, `attach(root, 'demo')` reads `demo/cluster.json`, checks that the recorded
 * supervisor (the cluster's background process) is alive, and greets it on its control socket with the cluster's token.
 * The lists of `ls` and `doctor` are here too.
 *
 * This is not `replab attach`, which watches servers that run elsewhere. The field `isAttached` is about that.
 */
import type { ClusterSpec } from '../../model/spec.ts';
import { unreachable } from '../../lib/assert.ts';
import { waitable } from '../../lib/duration.ts';
import { connectControl, type ControlClient } from '../control/client.ts';
import { readRecord, type ClusterRecord, type ReadRecord } from './cluster-record.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { labRoots } from './lab-cluster.ts';
import { isAlive, processStateOf } from '../os/process-identity.ts';
import { endProcesses } from './leftovers.ts';
import { pollUntil } from '../os/poll.ts';
import { noteProgramCall } from './program-calls.ts';
import {
  clusterDir,
  listClusters,
  noSuchCluster,
  refuseUnsafeClusters,
  type ClusterEntry,
} from './state-dir.ts';

/** A connection to a cluster whose supervisor has answered. */
export interface Attached {
  readonly client: ControlClient;
  /** The cluster's record at the time of attaching. */
  readonly record: ClusterRecord;
  readonly dir: string;
  /** The password of the nodes that replab has started. */
  readonly password: string;
}

/** A supervisor that needs longer to listen, or to answer `hello`, is `unresponsive`. It is not dead, so nothing is changed. */
export const helloMs = 5000;

/**
 * Connects to a cluster by name. If its supervisor has died, this ends the processes that are left, and throws
 * `supervisor-gone` with their number. The data stay until `up` uses them again, or `down`. There are other errors for a
 * cluster that does not exist, was kept, is damaged, or does not answer.
 */
export async function attach(
  root: string,
  name: string,
  deadlineMs = helloMs,
  signal?: AbortSignal,
): Promise<Attached> {
  const dir = clusterDir(root, name);
  const end = performance.now() + deadlineMs;
  const poll = async () => {
    const record = recordOrThrow(readRecord(dir), name, root);
    if (record.phase === 'kept') throw new ReplabError('cluster-kept', { cluster: name });
    if (!isAlive(record.supervisor)) {
      const { ended } = await endProcesses(name, record);
      throw new ReplabError('supervisor-gone', { cluster: name, reaped: ended });
    }
    return { record, greeted: await connect(name, record, Math.max(1, end - performance.now())) };
  };
  // Without a greeting, the supervisor does not listen yet, or no longer.
  const { record, greeted } = await pollUntil(poll, {
    pauseMs: 20,
    withinMs: deadlineMs,
    signal,
    isDone: (seen) => seen.greeted !== null,
  });
  if (greeted === null) throw unresponsiveError(name, record, deadlineMs);
  noteProgramCall(root, name);
  return { ...greeted, record, dir };
}

/** Null when no process listens on the socket. */
async function connect(
  cluster: string,
  record: ClusterRecord,
  withinMs: number,
): Promise<Pick<Attached, 'client' | 'password'> | null> {
  const { socket, token } = record;
  const client = await connectControl({ socketPath: socket, token, cluster }).catch(() => null);
  if (client === null) return null;
  try {
    const { password } = await client.request(
      'hello',
      {},
      { signal: AbortSignal.timeout(waitable(withinMs)) },
    );
    return { client, password };
  } catch (error) {
    client.close();
    if (!(error instanceof ReplabError)) throw unresponsiveError(cluster, record, withinMs);
    if (error.code === 'supervisor-gone') return null;
    throw error;
  }
}

/** Even a healthy supervisor may need this long to answer. */
const shortestFairMs = 100;

function unresponsiveError(cluster: string, record: ClusterRecord, deadlineMs: number): ReplabError {
  return new ReplabError('unresponsive', {
    cluster,
    pid: record.supervisor.pid,
    isHasty: deadlineMs < shortestFairMs,
  });
}

/**
 * - `gone`: the supervisor has died.
 * - `unresponsive`: the supervisor runs, but does not answer.
 * - `unreadable`: the record is damaged, or was written by a newer replab.
 */
export type ClusterState = 'starting' | 'up' | 'stopping' | 'unresponsive' | 'kept' | 'gone' | 'unreadable';

export interface ClusterSummary {
  readonly name: string;
  readonly dir: string;
  readonly state: ClusterState;
  /** Null when unreadable. */
  readonly spec: ClusterSpec | null;
  readonly pid: number | null;
  /** Its servers run elsewhere. */
  readonly isAttached?: true;
}

/** All clusters of this user. Uses only their directories and the process table, and connects to no supervisor. */
export function summarizeClusters(root: string): readonly ClusterSummary[] {
  return listClusters(root).map(summarize);
}

function summarize({ name, dir, read }: ClusterEntry): ClusterSummary {
  if (read.type !== 'record') return { name, dir, state: 'unreadable', spec: null, pid: null };
  const { phase, spec, supervisor } = read.record;
  const known = { name, dir, spec, ...(read.record.attached && { isAttached: true as const }) };
  if (phase === 'kept') return { ...known, state: 'kept', pid: null };
  if (!isAlive(supervisor)) return { ...known, state: 'gone', pid: null };
  return { ...known, state: phase === 'ready' ? 'up' : phase, pid: supervisor.pid };
}

/** How long a list waits for a supervisor that may only be busy. */
const listTimeoutMs = 1000;

/**
 * Like `summarizeClusters`, but also sends `hello` to all supervisors at once. Those without an answer are
 * `unresponsive`.
 */
export async function greetClusters(
  root: string,
  withinMs = listTimeoutMs,
): Promise<readonly ClusterSummary[]> {
  const all = await Promise.all(listClusters(root).map((entry) => greetUntilSettled(entry, withinMs)));
  return all.filter((summary) => summary !== null);
}

/** Tries again until the supervisor answers or the cluster has another state. Null when the cluster no longer exists. */
async function greetUntilSettled(first: ClusterEntry, withinMs: number): Promise<ClusterSummary | null> {
  const { name, dir } = first;
  const end = performance.now() + withinMs;
  let entry = first;
  const poll = async (): Promise<ClusterSummary | null | 'unsettled'> => {
    const { read } = entry;
    const before = summarize(entry);
    if (read.type === 'missing') return null;
    if (read.type !== 'record' || before.pid === null) return before;
    const outcome = await greet(name, read.record, end - performance.now());
    if (outcome === 'answered') return before;

    // A new look at the record may explain why there was no reply.
    entry = { name, dir, read: readRecord(dir) };
    const after = summarize(entry);
    if (entry.read.type === 'missing') return null;
    const hasEnded = after.pid === null;
    const isStartingOrStopping = outcome === 'not-listening' && after.state !== 'up';
    if (hasEnded || isStartingOrStopping) return after;
    return outcome === 'silent' ? { ...after, state: 'unresponsive' } : 'unsettled';
  };
  const last = await pollUntil(poll, { pauseMs: 20, withinMs, isDone: (result) => result !== 'unsettled' });
  return last === 'unsettled' ? { ...summarize(entry), state: 'unresponsive' } : last;
}

async function greet(
  name: string,
  record: ClusterRecord,
  withinMs: number,
): Promise<'answered' | 'silent' | 'not-listening'> {
  // A stopped process cannot answer, so do not wait for it.
  if (processStateOf(record.supervisor) === 'paused') return 'silent';
  try {
    const greeted = await connect(name, record, Math.max(1, withinMs));
    greeted?.client.close();
    return greeted === null ? 'not-listening' : 'answered';
  } catch {
    return 'silent';
  }
}

/** The only cluster that is up, for commands without `-c`. Throws `no-cluster` or `several-clusters`. */
export function onlyCluster(root: string): string {
  const all = summarizeClusters(root);
  const up = all.filter(({ state }) => state === 'up' || state === 'starting');
  // If none is up, the user may mean one whose supervisor has died. The command then reports that.
  const meant = up.length > 0 ? up : all.filter(({ state }) => state !== 'unreadable');
  if (meant.length === 0) {
    refuseUnsafeClusters(root);
    const ofLab = labRoots(root)
      .flatMap(summarizeClusters)
      .find(({ state }) => state === 'up');
    throw new ReplabError('no-cluster', ofLab === undefined ? {} : { lab: ofLab.name });
  }
  const first = meant[0]!.name;
  if (meant.length > 1)
    throw new ReplabError('several-clusters', { names: meant.map(({ name }) => name).join(', '), first });
  return first;
}

/** Returns the record, or throws the error that says why there is none. */
export function recordOrThrow(read: ReadRecord, cluster: string, root: string): ClusterRecord {
  switch (read.type) {
    case 'record':
      return read.record;
    case 'missing':
      throw noSuchCluster(root, cluster);
    case 'corrupt':
      throw new ReplabError('state-corrupt', { cluster, detail: read.reason });
    case 'foreign':
      throw new ReplabError('state-foreign', { cluster, detail: read.reason });
    case 'newer':
      throw new ReplabError('state-newer', { cluster, schema: read.schema, version: read.version });
    default:
      return unreachable(read);
  }
}
