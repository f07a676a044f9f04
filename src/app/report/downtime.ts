/**
 * Finds the downtime of a run: the times in which no write could be acknowledged.
 *
 * Example: under `--sync all`, n1 is killed at 1 s, and n2 takes over at 3 s. Events give those two seconds without a leader.
 * From then on each snapshot says that n2 waits for n1. The two join into one downtime, which lasts to the end of the run.
 */
import type { Recording } from '../../cluster/recording/recording.ts';
import { isFaultStart, type ClusterEvent } from '../../model/event.ts';
import { endsProcess } from '../../model/node-states.ts';
import { isNamed, isOneOf } from '../../replication/events/event.ts';
import { shardsOf } from '../../replication/shard.ts';
import { noLeader } from '../../replication/status/observer.ts';
import type { TimeRange } from './page/page-data.ts';
import { sayElapsed } from './plain-words.ts';
import type { NamedRange, Outage } from './spans.ts';

export interface Downtime extends NamedRange {
  /** Null in a cluster with one shard. */
  readonly shard: number | null;
  /** In the order of time, each in a few words. */
  readonly causes: readonly string[];
  /** The node whose promotion ended it. */
  readonly next: string | null;
  /** `cut-short`: by a `reset` or by `down --keep`. `never`: it lasted until the cluster or its records ended. */
  readonly recovery: 'recovered' | 'cut-short' | 'never';
}

type Stop = TimeRange & Pick<Downtime, 'next'> & { readonly why: string };
type Past = Pick<Recording, 'spec' | 'events' | 'snapshots' | 'endMs'>;

/** `outages` are the times without a leader. They come from events, so they are more exact than snapshots. */
export function listDowntime(past: Past, outages: readonly Outage[]): readonly Downtime[] {
  return shardsOf(past.spec.shards).flatMap((index) => {
    const shard = past.spec.shards > 1 ? index : null;
    const vacant = outages.filter((one) => one.shard === shard).map((one) => ({ ...one, why: noLeader }));
    const isKnown = (stop: Stop): boolean =>
      stop.why === noLeader && vacant.some(({ fromMs, toMs }) => fromMs <= stop.toMs && stop.fromMs <= toMs);
    const stops = [...vacant, ...listSeenStops(past, index).filter((stop) => !isKnown(stop))];
    return joinStops(stops).map((joined) => describeDowntime(joined, shard, past));
  });
}

/** A stop begins with the event that caused it, and ends with the first snapshot that does not show it. */
function listSeenStops({ snapshots, events, endMs }: Past, shard: number): readonly Stop[] {
  const resets = events.filter(({ name }) => name === 'reset');
  const savings = events.filter(isNamed('baseline-saved'));
  const causes = events.filter(mayStopWrites);
  const stops: Stop[] = [];
  let isPlanned = false;
  for (const [i, { tMs, phase, health }] of snapshots.entries()) {
    const isNew = (event: ClusterEvent): boolean =>
      event.tMs > (snapshots[i - 1]?.tMs ?? 0) && event.tMs <= tMs;
    const why = health.shards[shard]?.findings.find(({ outage }) => outage !== undefined)?.outage;
    // A reset stops the nodes on purpose, as does the saving of a baseline, whose event comes at its end.
    const isSaving = savings.some((end) => end.tMs - (end.fields.tookMs ?? 0) <= tMs && tMs <= end.tMs);
    isPlanned = why !== undefined && (isPlanned || resets.some(isNew) || isSaving);
    if (why === undefined || isPlanned || phase !== 'ready') continue;

    const last = stops.at(-1);
    const goesOn = last?.why === why && last.toMs === tMs;
    const fromMs = goesOn ? stops.pop()!.fromMs : (causes.findLast(isNew)?.tMs ?? tMs);
    stops.push({ why, fromMs, toMs: snapshots[i + 1]?.tMs ?? endMs, next: null });
  }
  return stops.map((stop) => ({ ...stop, toMs: findBreak(events, stop)?.tMs ?? stop.toMs }));
}

function mayStopWrites(event: ClusterEvent): boolean {
  return isFaultStart(event) || endsProcess(event) || isOneOf(event.name, 'paused', 'promoted', 'set');
}

/** The `reset` or `down` that falls into a time. */
function findBreak(events: readonly ClusterEvent[], { fromMs, toMs }: TimeRange): ClusterEvent | undefined {
  return events.find(({ name, tMs }) => isOneOf(name, 'reset', 'down') && tMs >= fromMs && tMs <= toMs);
}

/** Groups the stops that touch or overlap. */
function joinStops(stops: readonly Stop[]): readonly (readonly Stop[])[] {
  const groups: Stop[][] = [];
  let reachedMs = -Infinity;
  for (const stop of stops.toSorted((a, b) => a.fromMs - b.fromMs)) {
    if (stop.fromMs > reachedMs) groups.push([]);
    groups.at(-1)!.push(stop);
    reachedMs = Math.max(reachedMs, stop.toMs);
  }
  return groups;
}

function describeDowntime(stops: readonly Stop[], shard: number | null, { events, endMs }: Past): Downtime {
  const { toMs, next } = stops.toSorted((a, b) => a.toMs - b.toMs).at(-1)!;
  const range = { fromMs: stops[0]!.fromMs, toMs };
  const causes = [...new Set(stops.map(({ why }) => why))];
  const end = findBreak(events, range);
  const startsAgain = events.some(({ name, tMs }) => isOneOf(name, 'reset', 'up') && tMs >= toMs);
  const isOpen = end !== undefined || toMs >= endMs;
  const openEnd = startsAgain ? 'cut-short' : 'never';
  const what = causes.join() === noLeader ? noLeader : 'no writes';
  return {
    ...range,
    text: `${what}${shard === null ? '' : ` of shard ${shard}`} for ${sayElapsed(toMs - range.fromMs)}`,
    shard,
    causes,
    next,
    recovery: isOpen ? openEnd : 'recovered',
  };
}
