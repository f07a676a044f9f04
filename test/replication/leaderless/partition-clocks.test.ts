import { expect, test } from 'vitest';
import { formatCounters, labelDot } from '../../../src/replication/causality/version-vector.ts';
import { PartitionClocks } from '../../../src/replication/leaderless/partition-clocks.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';

function openClocks() {
  const store = createMemoryStore(diskOf('n1'));
  store.begin();
  return { store, clocks: new PartitionClocks(store) };
}

const nextDot = (clocks: PartitionClocks, role: string) =>
  labelDot(clocks.nextDot(0, role === 'home', () => 0));

test.for([
  ['home', 'nothing', 'home', 'n1:2', 'n1:2'],
  ['home', 'a hint goes', 'home', 'n1:2', 'n1:2'],
  ['home', 'the partition goes', 'home', '1@n1:1', '1@n1:1'],
  ['home', 'nothing', 'stand-in', '1@n1:1', 'n1:1'],
  ['stand-in', 'nothing', 'stand-in', '1@n1:2', ''],
  ['stand-in', 'a hint goes', 'stand-in', '2@n1:1', ''],
] as const)(
  'a term ends when its disk may lack its writes: as %s, then %s, then as %s, the dot is %s',
  ([first, between, second, dot, applied]) => {
    const { clocks } = openClocks();
    nextDot(clocks, first);
    if (between === 'a hint goes') clocks.noteHintRemoved(0);
    if (between === 'the partition goes') clocks.noteDropped(0);
    expect(nextDot(clocks, second)).toBe(dot);
    expect(formatCounters(clocks.get(0).applied)).toBe(applied);
  },
);

test('a disk goes on counting after a restart, and its copy begins under its own name', () => {
  const { store, clocks } = openClocks();
  nextDot(clocks, 'home');
  expect(nextDot(new PartitionClocks(store), 'home')).toBe('n1:2');
  store.commit();
  const copy = createMemoryStore(diskOf('n1', 2));
  copy.load(store.copy());
  copy.begin();
  expect(nextDot(new PartitionClocks(copy), 'home')).toBe('n1.2:1');
});

test('the clock counts dots that arrive in order, and stops at a gap', () => {
  const { clocks } = openClocks();
  const dots = [1, 2, 4].map((counter) => ({ actor: diskOf('n2'), counter }));
  clocks.noteApplied(0, dots);
  expect(formatCounters(clocks.get(0).applied)).toBe('n2:2');
});

test('a merge that brings nothing new writes nothing', () => {
  const { store, clocks } = openClocks();
  nextDot(clocks, 'home');
  store.commit();
  store.begin();
  clocks.merge(0, clocks.get(0));
  store.commit();
  expect(store.wrote()).toBe(false);
});
