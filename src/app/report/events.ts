import { labelEvent } from '../../model/event-sentences/describe-event.ts';
import { isFaultStart, type ClusterEvent } from '../../model/event.ts';
import { endsProcess } from '../../model/node-states.ts';
import type { EventName } from '../../replication/events/event.ts';
import type { PageEvent, TimeRange, Timeline } from './page/page-data.ts';

const namesByKind: readonly (readonly [PageEvent['kind'], readonly EventName[]])[] = [
  ['election', ['promoted', 'stepped-down', 'failover-detected']],
  ['crash', ['shut-down', 'halted', 'wiped']],
  ['loss', ['discarded', 'hints-expired', 'conflict', 'trap-fired', 'diverged']],
  [
    'command',
    ['healed', 'expired', 'reset', 'set', 'paused', 'resumed', 'repair', 'node-added', 'node-removed'],
  ],
  ['command', ['load-started', 'load-stopped', 'disk-restored', 'unread-traffic']],
];

function findKind(event: ClusterEvent): PageEvent['kind'] {
  if (isFaultStart(event)) return 'command';
  if (endsProcess(event)) return 'crash';
  return namesByKind.find(([, names]) => names.includes(event.name))?.[0] ?? 'detail';
}

export function describePageEvent(event: ClusterEvent): Omit<PageEvent, 'lane'> {
  const { name, tMs, fields } = event;
  const key = 'key' in fields && typeof fields.key === 'string' ? fields.key : null;
  return {
    atMs: tMs,
    kind: findKind(event),
    name: name === 'unknown' ? fields.event : name,
    ...labelEvent(event),
    key,
  };
}

/** The times between resets; none if there was no reset. */
export function listResetScenes(
  events: readonly ClusterEvent[],
  { fromMs, toMs }: TimeRange,
): Timeline['scenes'] {
  const resets = events.filter(({ name }) => name === 'reset').map(({ tMs }) => tMs);
  if (resets.length === 0) return [];
  return [fromMs, ...resets].map((beganMs, i) => ({
    title: i === 0 ? 'Before the first reset' : `After reset ${i}`,
    fromMs: beganMs,
    toMs: resets[i] ?? toMs,
  }));
}
