import { expect, test } from 'vitest';
import { findAnomalies } from '../../../src/cluster/load/anomalies.ts';
import { claimsOf } from '../../../src/cluster/load/claims.ts';
import { createRng } from '../../../src/lib/rng.ts';
import { shop } from '../../../src/verify/workloads/shop.ts';
import type { Planned } from '../../../src/verify/workloads/workload.ts';

/** Operations one after another: `['write', 'o1', '1']`, and `['final', 'o1', value, node]`. */
function count(steps: readonly (readonly unknown[])[], isComplete = true) {
  const operations = steps.map(([f, key, value, node = 'n1'], id) => ({
    id,
    process: id,
    session: `u${id}`,
    f: f === 'write' ? f : 'read',
    key: `l1/${String(key)}`,
    input: f === 'write' ? value : null,
    output: value,
    outcome: 'ok',
    start: 2 * id,
    end: 2 * id + 1,
    startMs: 2 * id,
    endMs: 2 * id + 1,
    node,
    final: f === 'final',
    line: id + 2,
  }));
  const header = { initial: null, nodes: ['n1', 'n2'], model: 'register', claims: claimsOf(shop) };
  const evidence = { finals: { isComplete }, findLosses: shop.findLosses };
  return findAnomalies({ header, operations, keyed: false }, evidence).anomalies;
}

const orders = [
  ['write', 'o1', '1'],
  ['write', 'o2', '1'],
  ['read', 'o1', null],
  ['read', 'o2', null],
  ['read', 'o2', '1'],
  ['final', 'o1', null],
  ['final', 'o2', null],
  ['final', 'o1', null, 'n2'],
  ['final', 'o2', '1', 'n2'],
];

test('a write is lost if no node has it, and a read that misses it is not stale as well', () => {
  expect(count(orders)).toMatchObject({ lostWrites: 1, lostEdits: 0, staleReads: 1, looks: { stale: 2 } });
});

test('without complete final reads, no loss is 0', () => {
  expect(count(orders, false)).toMatchObject({ lostWrites: null, lostEdits: null });
});

test.for([
  ['the last write wins', 'i1 i3', 'i1 i3', 1],
  ['siblings keep both', { siblings: ['i1 i2', 'i1 i3'] }, { siblings: ['i1 i2', 'i1 i3'] }, 0],
  ['a rule has joined them', 'i1 i2/i1 i3', 'i1 i2/i1 i3', 0],
  ['i1 is not i10', 'i10 i2 i3', 'i10 i2 i3', 1],
  ['the nodes differ, so either may still lose', 'i1 i2', 'i1 i3', null],
] as const)('edits of a cart: %s', ([, atFirst, atSecond, lostEdits]) => {
  const edits = ['i1', 'i1 i2', 'i1 i3'].map((cart) => ['write', 'c0', cart]);
  const finals = [
    ['final', 'c0', atFirst],
    ['final', 'c0', atSecond, 'n2'],
  ];
  expect(count([...edits, ...finals])).toMatchObject({ lostWrites: 0, lostEdits });
});

test('each group writes at every second step, and a cart has one user at a time', () => {
  const generator = shop.create({
    prefix: 'l1',
    keys: 1,
    clients: 3,
    groups: 3,
    reads: 0.5,
    rng: createRng(1),
  });
  const planned = Array.from({ length: 60 }, (_, i) => generator.next(i % 3));
  expect(planned.map(({ f }) => f[0]).join('')).toBe('wwwrrr'.repeat(10));

  const carts = planned.filter(({ f }) => f === 'read').map(({ key }) => key);
  expect(new Set(carts).size).toBe(carts.length);

  const write = planned[3].onAcknowledged({ siblings: ['i7', 'i8 i7'] });
  expect(write.value).toBe('i7 i8 i1');
  write.onAcknowledged(write.value);
  expect([0, 0].map((client) => generator.next(client).key)).toContain(write.key);
});

test('after a stall has added carts, the groups edit one cart again, so their edits can conflict', () => {
  const generator = shop.create({
    prefix: 'l1',
    keys: 1,
    clients: 3,
    groups: 3,
    reads: 1,
    rng: createRng(1),
  });
  const finish = (edit: Planned) => {
    edit.onAcknowledged(null).onAcknowledged(null);
    return edit.key;
  };
  const stalled = [0, 1, 2].map((client) => generator.next(client)).map(finish);
  expect(new Set(stalled).size).toBe(3);
  expect(new Set([0, 1, 2].map((client) => finish(generator.next(client)))).size).toBe(1);
});
