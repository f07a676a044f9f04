/**
 * `replab down`: takes a cluster down, whatever its state. Normally it asks the cluster's supervisor to do that, and then checks
 * the process table itself. If a process is left, it throws `leftovers` with the pids (exit code 6).
 *
 * Without a working supervisor, it does the work itself. For example, the time limit is 30 s, and the supervisor is paused.
 * After a sixth of the limit without a reply, or two thirds without a result, it kills the supervisor and all nodes. That
 * loses no data.
 */
import { existsSync } from 'node:fs';
import { attach, helloMs, recordOrThrow } from './attach.ts';
import { readRecord, type ClusterRecord } from './cluster-record.ts';
import { waitable } from '../../lib/duration.ts';
import { ReplabError, hasErrorCode } from '../control/errors/errors.ts';
import { killIdentity, waitGone } from '../os/process-identity.ts';
import { endProcesses, keepCluster, processesOf, removeCluster } from './leftovers.ts';
import { clusterDir, finishRemoval } from './state-dir.ts';

export interface TakenDown {
  /** The state before. `gone`: the supervisor had died. `silent`: the supervisor did not answer, and was killed. */
  readonly was: 'up' | 'silent' | 'kept' | 'gone' | 'unreadable';
  /** The number of processes that ended, including the supervisor. */
  readonly ended: number;
  /** The number of the event; null when there was no supervisor to write one. */
  readonly event: number | null;
}

export interface TakeDownOptions {
  /** Keeps the data. */
  readonly keep: boolean;
  readonly signal?: AbortSignal;
  /** The time limit for everything. A supervisor that does not answer gets only a part of it. */
  readonly withinMs?: number;
  onProgress?(line: string): void;
}

const defaultMs = 30_000;
/** The time for a supervisor to end after its answer. */
const endMs = 5000;

export async function takeDownCluster(
  root: string,
  name: string,
  options: TakeDownOptions,
): Promise<TakenDown> {
  let ended = (await endEarlyStart(root, name, options)) ? 1 : 0;
  try {
    return { was: 'up', ...(await askSupervisor(root, name, options)) };
  } catch (error) {
    // The error says in which state the cluster is, unless it is a real failure.
    const was = error instanceof ReplabError ? stateFromError(error) : null;
    const dir = clusterDir(root, name);
    // An earlier removal was killed halfway.
    if (!existsSync(dir) && finishRemoval(dir)) return { was: was ?? 'gone', ended: 0, event: null };
    if (was === null) throw withEndingAdvice(error);

    if (hasErrorCode(error, 'supervisor-gone')) ended += error.facts.reaped ?? 0;
    if (was === 'silent') {
      options.onProgress?.('its supervisor does not answer: ending everything by identity');
      ended += await killSupervisor(root, name);
    }

    if (options.keep && was === 'unreadable') return { was, ended, event: null };
    const settled = options.keep ? await keepCluster(root, name) : await removeCluster(root, name);
    return { was, ended: ended + settled.ended, event: null };
  }
}

/** A supervisor does not listen while it migrates data, so only a signal reaches it. Returns whether one has ended. */
async function endEarlyStart(
  root: string,
  name: string,
  { withinMs = defaultMs }: TakeDownOptions,
): Promise<boolean> {
  const read = readRecord(clusterDir(root, name));
  if (read.type !== 'record') return false;
  const { phase, socket, supervisor } = read.record;
  if (phase !== 'starting' || existsSync(socket) || !killIdentity(supervisor, 'SIGTERM')) return false;
  return (await waitGone([supervisor], Math.min(endMs, withinMs / 6))).length === 0;
}

/** Marks the error, so that its advice does not say how to start a cluster. The user wanted to end one. */
function withEndingAdvice(error: unknown): unknown {
  if (!(error instanceof ReplabError) || error.code !== 'no-such-cluster') return error;
  return new ReplabError(error.code, { ...error.given, ending: true }, { cause: error });
}

/** Asks the supervisor to take the cluster down, and checks the result. Throws `unresponsive` when it takes too long. */
async function askSupervisor(
  root: string,
  name: string,
  options: TakeDownOptions,
): Promise<Pick<TakenDown, 'ended' | 'event'>> {
  const { keep, signal, withinMs = defaultMs, onProgress } = options;
  const read = readRecord(clusterDir(root, name));
  const { client } = await attach(root, name, Math.min(helloMs, withinMs / 6));
  const timeout = AbortSignal.timeout(waitable((withinMs * 2) / 3));
  const onItem = ({ progress }: { readonly progress: string }): void => onProgress?.(progress);
  try {
    const until = AbortSignal.any(signal === undefined ? [timeout] : [timeout, signal]);
    const { ended, event } = await client.request('down', { keep }, { onItem, signal: until });
    await client.closed;
    if (read.type === 'record') await checkAllGone(name, read.record);
    return { ended: ended + 1, event };
  } catch (error) {
    if (error !== timeout.reason) throw error;
    throw new ReplabError('unresponsive', { cluster: name, pid: null });
  } finally {
    client.close();
  }
}

/** Kills a supervisor, even a paused one, and all processes that it started. Returns how many there were. */
async function killSupervisor(root: string, cluster: string): Promise<number> {
  const record = recordOrThrow(readRecord(clusterDir(root, cluster)), cluster, root);
  const { supervisor } = record;
  const nodes = processesOf(record).filter(({ pid }) => pid !== supervisor.pid);
  const wasThere = killIdentity(supervisor, 'SIGKILL');
  const [left] = await waitGone([supervisor], endMs);
  if (left !== undefined) throw new ReplabError('leftovers', { cluster, pids: String(left.pid) });
  await endProcesses(cluster, record);
  return nodes.length + (wasThere ? 1 : 0);
}

/** Throws `leftovers` if the supervisor or any other process of the cluster still runs. */
async function checkAllGone(cluster: string, record: ClusterRecord): Promise<void> {
  await waitGone([record.supervisor], endMs);
  const left = await waitGone([...processesOf(record), record.supervisor], endMs);
  if (left.length === 0) return;
  throw new ReplabError('leftovers', { cluster, pids: left.map(({ pid }) => pid).join(', ') });
}

const statesByError: Readonly<Record<string, Exclude<TakenDown['was'], 'up'>>> = {
  'cluster-kept': 'kept',
  'supervisor-gone': 'gone',
  unresponsive: 'silent',
  'state-corrupt': 'unreadable',
};

function stateFromError({ code }: ReplabError): Exclude<TakenDown['was'], 'up'> | null {
  return statesByError[code] ?? null;
}
