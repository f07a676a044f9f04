import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import { hasErrorCode } from '../../cluster/control/errors/errors.ts';
import { readRecord, type ReadRecord } from '../../cluster/state/cluster-record.ts';
import { readEvent, type ClusterEvent } from '../../model/event.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { isOneOf } from '../../replication/events/event.ts';
import { findMark } from './event-marks.ts';

export interface FeedListener {
  event(event: ClusterEvent): void;
  snapshot(snapshot: Snapshot): void;
  /** For how long the supervisor has not answered; null when it answers again. */
  silent(ms: number | null): void;
}

/** The number of earlier events that are shown. */
const pastEvents = 500;
/** How often the supervisor is asked whether it still answers, and when its silence is reported. */
const aliveEveryMs = 1000;
const silentAfterMs = 3000;

/**
 * Passes on the snapshots and events of a cluster until it is down. Rejects if a stream breaks before that. A
 * supervisor that has no news also sends nothing, so separate requests check whether it still answers.
 */
export async function follow(
  cluster: ClusterConnection,
  from: Snapshot,
  everyMs: number,
  heard: FeedListener,
): Promise<void> {
  const recordAtStart = readRecord(cluster.dir);
  let isGoingDown = false;
  let newestMs = from.tMs;
  const onSnapshot = (snapshot: Snapshot): void => {
    isGoingDown ||= snapshot.phase === 'stopping';
    // The answer to a request can be overtaken by the stream.
    if (snapshot.tMs < newestMs) return;
    newestMs = snapshot.tMs;
    heard.snapshot(snapshot);
  };
  // The stream has its pace, but a fault or a new role must not wait for it. Processes and faults are known at once, and
  // roles after a round of probes, which a silent node can hold up.
  const fetchRecent = createFetcher(() => cluster.recentSnapshot(), onSnapshot);
  const fetchFresh = createFetcher(() => cluster.freshSnapshot(), onSnapshot);
  const onEvent = (event: ClusterEvent): void => {
    heard.event(event);
    if (event.seq <= from.events || !changesRoles(event)) return;
    fetchRecent();
    fetchFresh();
  };
  const alive = watchAlive(cluster, (ms) => heard.silent(ms));
  try {
    await Promise.all([
      cluster.request(
        'events',
        { after: Math.max(0, from.events - pastEvents), follow: true },
        { onItem: (event) => onEvent(readEvent(event)) },
      ),
      cluster.request('watch', { everyMs }, { onItem: onSnapshot }),
    ]);
  } catch (error) {
    if (isGoingDown) return;
    if (hasErrorCode(error, 'supervisor-gone') && wasTakenDown(recordAtStart, readRecord(cluster.dir)))
      return;
    throw error;
  } finally {
    clearInterval(alive);
  }
}

/**
 * Tells `down` from a crash of the supervisor, which the connection cannot always do. For example, the user presses
 * Ctrl-Z, runs `replab down`, and returns with `fg`. The next request then fails with EPIPE, and Node.js discards the
 * unread replies that end the streams. A crash leaves the cluster's record unchanged, and `down` does not. If `down` or
 * `up` has also run since a crash, the record no longer shows the crash, and the cluster counts as taken down.
 */
function wasTakenDown(before: ReadRecord, now: ReadRecord): boolean {
  if (now.type !== 'record') return now.type === 'missing';
  const { phase, supervisor } = now.record;
  const isUpAgain = before.type === 'record' && before.record.supervisor.pid !== supervisor.pid;
  return phase === 'stopping' || phase === 'kept' || isUpAgain;
}

function changesRoles(event: ClusterEvent): boolean {
  return findMark(event).length > 0 || isOneOf(event.name, 'started', 'following', 'stepped-down');
}

/** Returns a function that fetches a snapshot. Calls during a fetch share the next one. */
function createFetcher(fetch: () => Promise<Snapshot>, onSnapshot: (snapshot: Snapshot) => void): () => void {
  let queue = Promise.resolve();
  let isQueued = false;
  const run = (): Promise<void> => {
    isQueued = false;
    // The two streams report all errors.
    return fetch().then(onSnapshot, () => {});
  };
  return () => {
    if (!isQueued) queue = queue.then(run);
    isQueued = true;
  };
}

function watchAlive(cluster: ClusterConnection, onSilent: (ms: number | null) => void): NodeJS.Timeout {
  let askedAt: number | null = null;
  let wasSilent = false;
  const ask = async (): Promise<void> => {
    askedAt = performance.now();
    // The two streams report all errors.
    await cluster.request('hello', {}).catch(() => {});
    askedAt = null;
    if (wasSilent) onSilent(null);
    wasSilent = false;
  };
  const poll = (): void => {
    if (askedAt === null) return void ask();
    const ms = performance.now() - askedAt;
    if (ms < silentAfterMs) return;
    wasSilent = true;
    onSilent(ms);
  };
  return setInterval(poll, aliveEveryMs).unref();
}
