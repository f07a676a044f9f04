import { openRecordingClock } from '../../../cluster/client/recording-clock.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { snapshotJournal } from '../../../cluster/state/recording-facts.ts';
import { findJournals } from '../../../cluster/recording/files.ts';
import { readRecordedEvents } from '../../../cluster/recording/read-events.ts';
import { readRecordedSnapshots } from '../../../cluster/recording/read-snapshots.ts';
import {
  defaultAddressBehaviour,
  noAddressConnections,
  type AddressConnections,
} from '../../../model/address.ts';
import { hasSingleLeader } from '../../../modes/single-leader/client/view.ts';
import type { FailoverDrop } from '../../../model/dropped-rows.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { findWriteStops, sumRanges, type WriteStop } from './write-stops.ts';
import { countFaults, type FaultCount } from './count-faults.ts';
import { isReaderFailure, listTrapOutcomes, type TrapOutcome } from '../../../model/trap-outcomes.ts';

/** The faults that a program went through, and their effects. */
export interface ProgramSummary {
  /** In the order in which each first happened. */
  readonly faults: readonly FaultCount[];
  readonly traps: readonly TrapOutcome[];
  /** The reasons why the proxy could not look for commits in some traffic. */
  readonly unreadTraffic: readonly string[];
  /** The program had traps, and a reader of the proxy has failed. Its result then proves nothing. */
  readonly isUndecided?: true;
  readonly resets: number;
  /** The time in which no write could be acknowledged. */
  readonly noWrites: {
    readonly totalMs: number;
    readonly times: number;
    readonly longestMs: number;
    readonly causes: readonly { readonly why: string; readonly ms: number }[];
  };
  /** The time in which `--address stale` sent new connections to an old leader. */
  readonly staleAddressMs: number;
  /** The time in which writes needed the confirmation of a node that lags. */
  readonly lateWritesMs: number;
  readonly connections: AddressConnections;
  /** `REPLICA_URL` then leads to nodes that need not be followers. */
  readonly hasNoSingleLeader?: true;
  /** The value of `--address` at the end. */
  readonly address: string;
  /** Null: the leader never changed. */
  readonly dropped: readonly FailoverDrop[] | null;
  /** Sentences about events that could not be read. */
  readonly gaps: readonly string[];
}

/** `before` is a snapshot from just before the program began. */
export async function summarizeRun(cluster: ClusterConnection, before: Snapshot): Promise<ProgramSummary> {
  const { dir, spec, kind } = cluster;
  const after = await cluster.recentSnapshot();
  const toMs = openRecordingClock(dir)();
  const gaps: string[] = [];
  const events = readRecordedEvents(dir, gaps);
  if ((events.at(-1)?.seq ?? 0) < after.events) gaps.push('The last events are missing.');
  const own = events.filter(({ seq }) => seq > before.events);
  const { faults, hasNewLeader } = countFaults(before.faults, own);
  const journal = faults.length === 0 ? [] : (findJournals(dir).get(snapshotJournal) ?? []);
  const address = before.addressBehaviour ?? defaultAddressBehaviour;
  const past = { spec, events, snapshots: readRecordedSnapshots(journal, []), address };
  const { stops, staleAddressMs, lateWritesMs } = findWriteStops(past, kind, {
    fromMs: toMs - (after.tMs - before.tMs),
    toMs,
  });
  const isRewritten = hasSingleLeader(after) && after.branches?.some((one) => one.isRewritten) === true;
  const traps = listTrapOutcomes(before.faults, own);
  return {
    faults,
    traps,
    unreadTraffic: [
      ...new Set(own.flatMap(({ name, fields }) => (name === 'unread-traffic' ? fields.reason : []))),
    ],
    ...(traps.length > 0 && own.some(isReaderFailure) && { isUndecided: true }),
    resets: own.filter(({ name }) => name === 'reset').length,
    noWrites: sumStops(stops),
    staleAddressMs,
    lateWritesMs,
    connections: countConnections(before, after),
    ...(kind.rules.leader === null && { hasNoSingleLeader: true }),
    address: after.addressBehaviour ?? address,
    dropped: hasNewLeader || isRewritten ? await findDrops(cluster, before.events) : null,
    gaps,
  };
}

function sumStops(stops: readonly WriteStop[]): ProgramSummary['noWrites'] {
  const lengths: number[] = [];
  for (const [i, { fromMs, toMs }] of stops.entries())
    lengths.push(toMs - fromMs + (stops[i - 1]?.toMs === fromMs ? lengths.pop()! : 0));
  const causes = [...Map.groupBy(stops, ({ why }) => why)].map(([why, own]) => ({ why, ms: sumRanges(own) }));
  return {
    totalMs: sumRanges(stops),
    times: lengths.length,
    longestMs: Math.round(Math.max(0, ...lengths)),
    causes: causes.toSorted((a, b) => b.ms - a.ms),
  };
}

function countConnections(before: Snapshot, after: Snapshot): AddressConnections {
  const counts = { ...noAddressConnections, ...after.addressConnections };
  for (const name of Object.keys(counts) as (keyof AddressConnections)[])
    if (!['atOldLeader', 'readersAtLeader'].includes(name))
      counts[name] -= before.addressConnections?.[name] ?? 0;
  return counts;
}

/** Few runs have a failover, so the others do not load this code. */
async function findDrops(cluster: ClusterConnection, afterEvent: number): Promise<readonly FailoverDrop[]> {
  return (await import('../../commands/status/lost/drops.ts')).findDrops(cluster, afterEvent);
}
