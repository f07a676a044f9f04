import { faultKinds } from '../../faults/faults.ts';
import { describeEventFields } from '../../model/event-words.ts';
import type { ClusterEvent } from '../../model/event.ts';
import type { PageEvent, TimeRange, Timeline } from '../page/page-data.ts';

const namesByKind: Readonly<Record<Exclude<PageEvent['kind'], 'detail'>, readonly string[]>> = {
  election: ['promoted', 'stepped-down', 'failover-detected'],
  crash: ['killed', 'exited', 'stopped', 'shut-down', 'halted', 'wiped'],
  loss: ['discarded', 'hints-expired', 'conflict'],
  command: [
    ...Object.keys(faultKinds),
    ...['healed', 'expired', 'reset', 'set', 'paused', 'resumed', 'repair', 'node-added', 'node-removed'],
    ...['load-started', 'load-stopped', 'disk-restored'],
  ],
};

const kindByName = new Map(
  Object.entries(namesByKind).flatMap(([kind, names]) =>
    names.map((name) => [name, kind as PageEvent['kind']]),
  ),
);

export function describePageEvent(event: ClusterEvent): Omit<PageEvent, 'lane'> {
  const { name, tMs, fields } = event;
  const { key, text } = fields;
  return {
    atMs: tMs,
    kind: kindByName.get(name) ?? 'detail',
    name,
    text: typeof text === 'string' ? text : describeEventFields(event),
    key: typeof key === 'string' ? key : null,
  };
}

/** The times between resets; none if there was no reset. */
export function listScenes(events: readonly ClusterEvent[], { fromMs, toMs }: TimeRange): Timeline['scenes'] {
  const resets = events.filter(({ name }) => name === 'reset').map(({ tMs }) => tMs);
  if (resets.length === 0) return [];
  return [fromMs, ...resets].map((beganMs, i) => ({
    title: i === 0 ? 'Before the first reset' : `After reset ${i}`,
    fromMs: beganMs,
    toMs: resets[i] ?? toMs,
  }));
}
