import { sayEpoch } from '../../model/event-sentences/sentence.ts';
import { faultKinds } from '../../faults/faults.ts';
import { describeEvent } from '../../model/event-sentences/describe-event.ts';
import { processEndings, type ClusterEvent } from '../../model/event.ts';
import type { PageEvent, TimeRange, Timeline } from '../page/page-data.ts';
import type { TrapEffect } from '../../model/commit.ts';
import { shortenStatement } from '../../model/trap-words.ts';

const namesByKind: Readonly<Record<Exclude<PageEvent['kind'], 'detail'>, readonly string[]>> = {
  election: ['promoted', 'stepped-down', 'failover-detected'],
  crash: [...Object.keys(processEndings), 'shut-down', 'halted', 'wiped'],
  loss: ['discarded', 'hints-expired', 'conflict', 'trap-fired'],
  command: [
    ...Object.keys(faultKinds),
    ...['healed', 'expired', 'reset', 'set', 'paused', 'resumed', 'repair', 'node-added', 'node-removed'],
    ...['load-started', 'load-stopped', 'disk-restored', 'unread-traffic'],
  ],
};

const kindByName = new Map(
  Object.entries(namesByKind).flatMap(([kind, names]) =>
    names.map((name) => [name, kind as PageEvent['kind']]),
  ),
);

/** A label in the diagram has little room. Other events get their whole sentence. */
const labels: Readonly<Record<string, (fields: ClusterEvent['fields']) => string>> = {
  promoted: ({ epoch }) => `takes over in ${sayEpoch(epoch)}`,
  'stepped-down': ({ why }) => (why === undefined ? 'steps down' : `steps down: ${why}`),
  'failover-detected': () => 'hears no leader',
  killed: () => 'killed',
  stopped: () => 'stopped',
  paused: () => 'paused',
  discarded: ({ key, at }) => `discards ${key ?? at}`,
  conflict: ({ key, resolution }) => `conflict on ${key}: ${resolution}`,
  healed: () => 'heal',
  expired: () => 'a fault ends',
  'load-started': ({ id, workload }) => `load ${id} (${workload}) begins`,
  'load-stopped': ({ id }) => `load ${id} ends`,
};

const trapLosses: Readonly<Record<TrapEffect, string>> = {
  'lose-request': 'request lost',
  'lose-reply': 'reply lost',
  hang: 'no reply',
};

/** The flag of a loss says what was lost. */
const lossLabels: typeof labels = {
  discarded: labels['discarded']!,
  conflict: ({ key }) => `conflict on ${key}`,
  'trap-fired': ({ effect, statement }) =>
    `${trapLosses[effect as TrapEffect]}: ${shortenStatement(String(statement))}`,
};

/** The words on a flag, for names that are no plain English even without their hyphens. */
const titles = new Map(
  Object.entries({
    config: 'new settings',
    set: 'settings changed',
    designated: 'new synchronous follower',
    expired: 'fault ended',
    'failover-chosen': 'chosen as leader',
    'failover-detected': 'hears no leader',
    'failover-reconfigured': 'failover done',
    layout: 'keys move',
    members: 'members changed',
    'split-brain-seen': 'sees another leader',
    'stamp-ignored': 'distrusts a clock',
    subscribed: 'follower connected',
    suspected: 'suspects a node',
    trap: 'trap armed',
    unsuspected: 'hears a node again',
    'write-unknown': 'outcome unknown',
  }),
);

export function describePageEvent(event: ClusterEvent): Omit<PageEvent, 'lane'> {
  const { name, tMs, fields } = event;
  const { key, text } = fields;
  const kind = kindByName.get(name) ?? 'detail';
  const label = Object.hasOwn(labels, name) ? labels[name]!(fields) : describeEvent(event);
  const title = titles.get(name) ?? name.replaceAll('-', ' ');
  return {
    atMs: tMs,
    kind,
    name,
    title,
    text: typeof text === 'string' ? text : label,
    short: Object.hasOwn(lossLabels, name) ? lossLabels[name]!(fields) : title,
    key: typeof key === 'string' ? key : null,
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
