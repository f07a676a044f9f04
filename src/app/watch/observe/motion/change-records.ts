/**
 * Finds out when exactly a node or an injected fault has changed. The animated picture of a cluster polls snapshots,
 * which show a change only later. Two recorded logs have the times: the events of the cluster, and the journal of the
 * proxy between the nodes, which lists the active faults on its links after each change.
 *
 *     log      at       entry               result
 *     proxy    100 ms   active: f1          f1 on at 100
 *     proxy    900 ms   active: none        f1 off at 900
 *     events   905 ms   healed f1           none: only the proxy gives the end of a fault
 *     events   950 ms   promoted n2         n2 leader at 950
 */
import { findJournals } from '../../../../cluster/recording/files.ts';
import { readRecordedEvents } from '../../../../cluster/recording/read-events.ts';
import { readProxyFaults } from '../../../../cluster/recording/read-messages.ts';
import { isFaultStart } from '../../../../model/event.ts';
import type { EventName } from '../../../../replication/events/event.ts';

export interface ChangeRecord {
  readonly atMs: number;
  /** The id of the node or the fault. */
  readonly subject: string;
  /** `on`: the process runs, or the fault is active. */
  readonly to: 'on' | 'off' | 'leader' | 'follower';
}

const stateAfterEvent: Readonly<Partial<Record<EventName, ChangeRecord['to']>>> = {
  started: 'on',
  resumed: 'on',
  killed: 'off',
  stopped: 'off',
  exited: 'off',
  paused: 'off',
  'node-removed': 'off',
  promoted: 'leader',
  'stepped-down': 'follower',
};

/** All changes in the proxy's journal, followed by those of the events whose number is above `afterEvent`. */
export function readChangeRecords(dir: string, afterEvent: number): readonly ChangeRecord[] {
  const proxyChanges = readProxyChanges(dir);

  const changes = [...proxyChanges];
  for (const event of readRecordedEvents(dir, [])) {
    const { seq, tMs, node, name, fields } = event;
    if (seq <= afterEvent) continue;
    if ('shard' in fields && fields.shard !== 0) continue;

    const to = isFaultStart(event) ? 'on' : stateAfterEvent[name];
    // The event that starts a fault has the id of the fault. Any other event is about its node.
    const subject = 'id' in fields ? String(fields.id) : node;
    if (to === undefined || subject === null) continue;

    // The proxy's time wins, because it applies a fault before the event is recorded.
    const isTimedByProxy = proxyChanges.some((change) => change.subject === subject && change.to === to);
    if (!isTimedByProxy) changes.push({ atMs: tMs, subject, to });
  }
  return changes;
}

/** Compares each list of active faults with the one before: a new fault went on, and a missing one went off. */
function readProxyChanges(dir: string): readonly ChangeRecord[] {
  const changes: ChangeRecord[] = [];
  let activeBefore = new Set<string>();
  for (const [atUs, faults] of readProxyFaults(findJournals(dir))) {
    const active = new Set(faults.map(({ id }) => id));
    for (const subject of active.symmetricDifference(activeBefore))
      changes.push({ atMs: atUs / 1000, subject, to: active.has(subject) ? 'on' : 'off' });
    activeBefore = active;
  }
  return changes;
}
