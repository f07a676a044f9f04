import { snapshotJournal } from '../../../cluster/state/recording-facts.ts';
import { findJournals } from '../../../cluster/recording/files.ts';
import { readRecordedEvents } from '../../../cluster/recording/read-events.ts';
import { readFaultTimes } from '../../../cluster/recording/read-messages.ts';
import { readRecordedSnapshots } from '../../../cluster/recording/read-snapshots.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { endsProcess } from '../../../model/node-states.ts';
import { isOneOf } from '../../../replication/events/event.ts';

/** A time in which no fault began or ended, and no node changed its state or role. */
export interface ClusterPhase {
  readonly fromMs: number;
  readonly first: Snapshot;
  readonly last: Snapshot;
}

/**
 * The phase that was in force at `sinceMs`, and the later ones. A snapshot shows a change some time after it has
 * happened, when messages may already have used a healed link. So the time comes from the proxy or from an event.
 */
export function readClusterPhases(dir: string, sinceMs: number): readonly ClusterPhase[] {
  const journals = findJournals(dir);
  const all = readRecordedSnapshots(journals.get(snapshotJournal) ?? [], []);
  const snapshots = all.slice(
    Math.max(
      0,
      all.findLastIndex(({ tMs }) => tMs <= sinceMs),
    ),
  );
  const [events, faultTimes] = [readRecordedEvents(dir, []), readFaultTimes(journals)];
  const phases: ClusterPhase[] = [];
  for (const snapshot of snapshots) {
    const open = phases.at(-1);
    if (open === undefined) phases.push({ fromMs: 0, first: snapshot, last: snapshot });
    else if (isSamePhase(open.last, snapshot)) phases[phases.length - 1] = { ...open, last: snapshot };
    else
      phases.push({
        fromMs: findChangeMs(open, snapshot, events, faultTimes),
        first: snapshot,
        last: snapshot,
      });
  }
  return phases;
}

export function isSamePhase(a: Snapshot, b: Snapshot): boolean {
  return hasSameFaults(a, b) && listChangedNodes(a, b).length === 0;
}

function hasSameFaults(a: Snapshot, b: Snapshot): boolean {
  return a.faults.map(({ id }) => id).join() === b.faults.map(({ id }) => id).join();
}

/** A node that has only missed a probe has not changed. */
export function listChangedNodes(before: Snapshot, now: Snapshot): readonly NodeId[] {
  return now.nodes
    .filter(({ id, state, role }) => {
      const old = before.nodes.find((one) => one.id === id);
      return old?.state !== state || (old.role !== role && old.role !== null && role !== null);
    })
    .map(({ id }) => id);
}

function changesNode(event: ClusterEvent): boolean {
  return (
    endsProcess(event) || isOneOf(event.name, 'started', 'paused', 'resumed', 'promoted', 'stepped-down')
  );
}

function findChangeMs(
  { fromMs, last }: ClusterPhase,
  next: Snapshot,
  events: readonly ClusterEvent[],
  faultTimes: readonly number[],
): number {
  const changed = listChangedNodes(last, next);
  const times = [
    ...(hasSameFaults(last, next) ? [] : faultTimes),
    ...events.filter((one) => changed.includes(one.node ?? '') && changesNode(one)).map(({ tMs }) => tMs),
  ].filter((ms) => ms > fromMs && ms <= next.tMs);
  const between = times.filter((ms) => ms > last.tMs);
  // The snapshot before can have come after the cause, with the answers of an earlier probe.
  return between.length > 0
    ? Math.min(...between)
    : times.length > 0 && changed.length > 0
      ? Math.max(...times)
      : next.tMs;
}
