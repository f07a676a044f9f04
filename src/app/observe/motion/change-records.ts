import { findJournals } from '../../../cluster/recording/files.ts';
import { readRecordedEvents } from '../../../cluster/recording/read-events.ts';
import { readProxyFaults } from '../../../cluster/recording/read-messages.ts';
import { isFaultStart } from '../../../model/event.ts';
import type { EventName } from '../../../replication/events/event.ts';

/** The recorded time at which a node or a fault has changed. A snapshot shows the change only later. */
export interface ChangeRecord {
  readonly atMs: number;
  /** The id of the node or the fault. */
  readonly subject: string;
  /** `on`: the process runs, or the fault is active. */
  readonly to: 'on' | 'off' | 'leader' | 'follower';
}

const outcomes: Readonly<Partial<Record<EventName, ChangeRecord['to']>>> = {
  started: 'on',
  resumed: 'on',
  killed: 'off',
  stopped: 'off',
  exited: 'off',
  paused: 'off',
  'node-removed': 'off',
  promoted: 'leader',
  'stepped-down': 'follower',
  healed: 'off',
  expired: 'off',
};

/** The proxy's time of a fault replaces that of its event, because messages can use a healed link before the event. */
export function readChangeRecords(dir: string, afterEvent: number): readonly ChangeRecord[] {
  const ofProxy = readProxyFaults(findJournals(dir)).flatMap(([atUs, faults], i, all) => {
    const [now, old] = [faults, all[i - 1]?.[1] ?? []].map((active) => new Set(active.map(({ id }) => id)));
    return [...now!.symmetricDifference(old!)].map((subject): ChangeRecord => ({
      atMs: atUs / 1000,
      subject,
      to: now!.has(subject) ? 'on' : 'off',
    }));
  });
  const ofEvents = readRecordedEvents(dir, [])
    .filter(({ seq }) => seq > afterEvent)
    .flatMap((event): readonly ChangeRecord[] => {
      const { tMs, node, name, fields } = event;
      const to = isFaultStart(event) ? 'on' : outcomes[name];
      const subject = 'id' in fields ? String(fields.id) : node;
      if (to === undefined || subject === null || ('shard' in fields && fields.shard !== 0)) return [];
      return ofProxy.some((one) => one.subject === subject && one.to === to)
        ? []
        : [{ atMs: tMs, subject, to }];
    });
  return [...ofProxy, ...ofEvents];
}
