/**
 * Waits until the clients of a running load can write again, in each of their regions. It follows the load's history:
 *
 *     {"type":"invoke","process":0,"session":"c1","f":"write",…}    began before the wait, so its `ok` proves nothing
 *     {"type":"invoke","process":1,"session":"c2","f":"write",…}    began after it
 *     {"type":"ok","process":1,"session":"c2","f":"write",…}        the region of c2 has recovered
 */
import { statSync } from 'node:fs';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { regionOfClient, type LoadPlan } from '../control/load-plan.ts';
import { readFileEnd, readFilePart } from '../os/file-part.ts';
import { pollUntil } from '../os/poll.ts';
import { openRecordingClock } from '../client/recording-clock.ts';
import { paths } from '../state/state-dir.ts';

export interface WritesResult {
  /** The id of the load. */
  readonly load: string;
  readonly recovered: boolean;
  /** The regions without an acknowledged write. Always empty if the clients are not spread over regions. */
  readonly regions: readonly string[];
  readonly waitedMs: number;
}

interface HistoryLine {
  readonly type?: string;
  readonly process: number;
  readonly session?: string;
  readonly f: string;
  /** Nanoseconds since the load began. */
  readonly time: number;
}

const pollMs = 20;
/** The supervisor is asked whether the load still runs only once in this many polls. */
const pollsPerRequest = 10;
const maxHeaderBytes = 1_000_000;
/** Reading starts this far before the end, because writes may have begun since the wait did. */
const recentBytes = 65_536;

/** Follows the newest load that writes. Throws `no-writing-load` if there is none, or if it ends first. */
export async function waitForWrites(
  cluster: ClusterConnection,
  withinMs: number,
  signal: AbortSignal,
): Promise<WritesResult> {
  const recordingMs = openRecordingClock(cluster.dir);
  const sinceMs = recordingMs();
  const { loads } = await cluster.request('loads', {});
  const load = loads.findLast(({ plan }) => plan.reads < 1);
  if (load === undefined)
    throw new ReplabError('no-writing-load', { cluster: cluster.name, id: loads.at(-1)?.id ?? null });

  const { id, plan } = load;
  const path = paths.history(cluster.dir, id);
  const listWaiting = followWrites(path, plan, sinceMs);
  const requireRunning = async (): Promise<void> => {
    const isListed = (await cluster.request('loads', {})).loads.some((running) => running.id === id);
    // After `--for`, a load writes no more, but is still listed while it waits to make its final reads.
    const isOver =
      plan.forMs !== null &&
      recordingMs() > (openHistory(path)?.beganMs ?? Infinity) + plan.forMs + plan.withinMs;
    if ((!isListed || isOver) && listWaiting().length > 0)
      throw new ReplabError('no-writing-load', { cluster: cluster.name, id, isEnded: true });
  };
  const poll = async (round: number): Promise<boolean> => {
    if (round % pollsPerRequest === 0) await requireRunning();
    return listWaiting().length === 0;
  };
  if (!(await pollUntil(poll, { pauseMs: pollMs, withinMs, signal }))) await requireRunning();

  const waiting = listWaiting();
  return {
    load: id,
    recovered: waiting.length === 0,
    regions: waiting.filter((region) => region !== null),
    waitedMs: Math.round(recordingMs() - sinceMs),
  };
}

/**
 * Returns a function that reads the new lines of a history, and lists the regions in which no write that began after
 * `sinceMs` (on the recording's clock) is acknowledged. Without `plan.regions`, all clients are in the region `null`.
 */
export function followWrites(
  path: string,
  { regions, asPrefix }: Pick<LoadPlan, 'regions' | 'asPrefix'>,
  sinceMs: number,
): () => readonly (string | null)[] {
  const waiting = new Set<string | null>(regions ?? [null]);
  /** The processes whose newest operation is a write that counts. */
  const writers = new Set<number>();
  let cursor: { readonly beganMs: number; offset: number } | null = null;

  return () => {
    cursor ??= openHistory(path);
    if (cursor === null) return [...waiting];

    const { bytes } = readFileEnd(path, cursor.offset, Infinity);
    const end = bytes.lastIndexOf('\n') + 1;
    cursor.offset += end;
    for (const text of bytes.toString('utf8', 0, end).split('\n').slice(0, -1)) {
      const { type, process, session = String(process), f, time } = JSON.parse(text) as HistoryLine;
      if (type === 'invoke') {
        // The load buffers its lines, so a new line can be older than the wait.
        if (f !== 'read' && cursor.beganMs + time / 1e6 >= sinceMs) writers.add(process);
      } else if (writers.delete(process) && type === 'ok') {
        const client = Number(session.slice(asPrefix.length)) - 1;
        waiting.delete(regionOfClient({ regions, region: null }, client));
      }
    }
    return [...waiting];
  };
}

/** When the load began, and where the recent lines of its history begin. Null until the load has written the header. */
function openHistory(path: string): { readonly beganMs: number; offset: number } | null {
  if (!statSync(path, { throwIfNoEntry: false })?.size) return null;
  const head = readFilePart(path, maxHeaderBytes, () => 0).bytes;
  const { beganMs } = JSON.parse(head.toString('utf8', 0, head.indexOf('\n'))) as { beganMs: number };
  const { bytes, start } = readFileEnd(path, 0, recentBytes);
  return { beganMs, offset: start + bytes.indexOf('\n') + 1 };
}
