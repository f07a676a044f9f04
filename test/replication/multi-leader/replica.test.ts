import { expect, test } from 'vitest';
import type { FaultParams } from '../../../src/faults/fault.ts';
import { parseFault } from '../../../src/faults/faults.ts';
import { actorOf } from '../../../src/replication/causality/actor.ts';
import { formatContext } from '../../../src/replication/causality/context.ts';
import type { ConflictRecord } from '../../../src/replication/multi-leader/data/conflicts.ts';
import { rowNames, scanRows } from '../../../src/replication/multi-leader/data/rows.ts';
import { maxVersionBytes } from '../../../src/replication/requests/limits.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import { QuietWorld } from './quiet-world.ts';

test.for([
  ['all-to-all', 1],
  ['circular', 2.5],
  ['star', 1.6],
] as const)('I20: in %s, each write is sent once to each other leader', ([topology, meanHops]) => {
  const cluster = new QuietWorld(5, { topology });
  for (const id of cluster.world.ids) cluster.put(id, id, 'v');
  cluster.pass(3000);
  expect([cluster.sum('sent'), cluster.sum('applied'), cluster.sum('hops') / 20]).toEqual([20, 20, meanHops]);
});

test('I22: in a ring with a dead node, each leader gets only the writes from between the gap and itself', () => {
  const cluster = new QuietWorld(5, { topology: 'circular' });
  const ids = ['n3', 'n4', 'n5', 'n1'];
  cluster.world.kill('n2');
  for (const id of ids) cluster.put(id, id, 'v');
  cluster.pass(3000);
  expect(ids.map((id) => ids.filter((key) => cluster.get(id, key) !== null))).toEqual(
    ids.map((_, i) => ids.slice(0, i + 1)),
  );
});

test('M2: one third leader bridges a cut link, until the link works again', () => {
  const cluster = new QuietWorld(5);
  cluster.world.fault({ kind: 'cut', from: ['n1'], to: ['n2'] });
  cluster.put('n1', 'x', '1');
  cluster.pass(2000);
  expect([cluster.get('n2', 'x'), cluster.sum('sent')]).toEqual(['1', 5]);
  cluster.world.heal();
  cluster.pass();
  cluster.put('n1', 'x', '2');
  cluster.pass();
  expect(cluster.sum('sent')).toBe(9);
});

test.for([1, 2])('M2: a leader that was forgotten after %i messages gets a state', (messages) => {
  const cluster = new QuietWorld('eu:n1,n2/us:n3', { 'log-keep': '1KB' });
  for (let i = 0; i < messages; i += 1) {
    cluster.put('n3', 'early', String(i));
    cluster.pass();
  }
  // n1 does not learn that n2 replaces it, and n3 forgets it while it is silent.
  cluster.world.fault({ kind: 'cut', from: ['n2'], to: ['n1'] });
  const silence = cluster.world.fault({ kind: 'cut', from: ['n1'], to: ['n3'] });
  cluster.operator.promote('n2');
  cluster.pass(3000);
  cluster.put('n3', 'late', 'v');
  cluster.put('n3', 'trims the log', 'v'.repeat(2000));
  cluster.pass();
  cluster.world.heal(silence);
  cluster.pass(3000);
  expect([cluster.status('n1').traffic.merges, cluster.get('n1', 'late')]).toEqual([1, 'v']);
});

test.for([
  { causes: 1, held: 25 },
  { causes: 25, held: 1 },
])('M2: a new topology brings $causes large causes of $held held changes', ({ causes, held }) => {
  const cluster = new QuietWorld(3, { 'forward-after': 'off' });
  const write = (node: NodeId, count: number): void => {
    for (let i = 0; i < count; i += 1) cluster.put(node, `${node}/${i}`, 'v'.repeat(50_000));
    cluster.pass();
  };
  cluster.world.fault({ kind: 'cut', from: ['n1'], to: ['n3'] });
  write('n1', causes);
  write('n2', held);
  cluster.operator.set({ topology: 'circular' });
  cluster.pass(3000);
  expect(cluster.status('n3').totals.keys).toBe(causes + held);
});

test.for([
  ['lww-hlc', 'b'],
  ['lww-wall', null],
])('M6: under %s, a write and a later concurrent deletion leave %s', ([conflict, value]) => {
  const cluster = new QuietWorld(2, { conflict: conflict! });
  cluster.put('n1', 'x', 'a');
  cluster.pass();
  cluster.apart(() => {
    cluster.put('n2', 'x', 'b');
    cluster.pass();
    cluster.ask('n1', { kind: 'del', keys: ['x'] });
  });
  expect([cluster.get('n1', 'x'), cluster.get('n2', 'x')]).toEqual([value, value]);
});

test('M5: a context from the future replaces no later write', () => {
  const cluster = new QuietWorld(2, { conflict: 'record', causal: 'off' });
  const context = formatContext('x', { clusterId: '', seen: [[actorOf(diskOf('n2'), 1), 99]], hidden: [] });
  cluster.ask('n1', { kind: 'put', key: 'x', value: 'a' }, { context });
  cluster.pass();
  cluster.put('n2', 'x', 'b');
  cluster.pass();
  expect(cluster.get('n1', 'x')).toBe('b');
});

test('M8: a stamp from far in the future is accepted, but does not move the clock', () => {
  const cluster = new QuietWorld(2);
  cluster.world.fault(parseFault('skew', ['n1', '--offset', '1h'], ['n1', 'n2']) as FaultParams);
  cluster.put('n1', 'x', 'a');
  cluster.pass();
  expect([cluster.get('n2', 'x'), cluster.status('n2').totals.stamp]).toEqual(['a', 0]);
});

test('M12: a deleted key leaves no row, even if the deletion overtook the insert', () => {
  const cluster = new QuietWorld(3, { causal: 'off', 'forward-after': 'off' });
  const listRows = () =>
    [rowNames.key, rowNames.unfinished].flatMap((prefix) =>
      [...scanRows(cluster.world.node('n3').store.state, prefix)].map(([key]) => key),
    );
  cluster.world.fault({ kind: 'cut', from: ['n1'], to: ['n3'] });
  cluster.put('n1', 'x', 'a');
  cluster.put('n1', 'y', 'a');
  cluster.pass();
  cluster.ask('n2', { kind: 'del', keys: ['x'] });
  cluster.pass();
  expect(listRows()).toEqual(['x', 'x']);
  cluster.world.heal();
  cluster.pass();
  expect(listRows()).toEqual(['y']);
});

test('M12: a state that needs several messages and entries reaches the followers too', () => {
  const cluster = new QuietWorld('eu:n1,n2/us:n3', { 'log-keep': '1KB' });
  cluster.apart(() => {
    cluster.put('n1', 'own', 'a');
    for (let i = 0; i < 12; i += 1) cluster.put('n3', `k${i}`, 'v'.repeat(500_000));
  });
  expect(cluster.status('n1').traffic.merges).toBe(1);
  expect(cluster.status('n2').totals).toMatchObject({ keys: 13, digest: cluster.status('n3').totals.digest });
});

test('M13: the writes of a turn share an entry, and each request sees the earlier ones', () => {
  const cluster = new QuietWorld('eu:n1,n2/us:n3');
  const before = cluster.status('n1').applied.index;
  const increment = { op: { kind: 'incr', key: 'n', by: '1' }, client: 'ann', seq: 1 } as const;
  const answers = cluster.askAtOnce('n1', [
    increment,
    increment,
    { op: { kind: 'put', key: 'x', value: 'v' } },
    { op: { kind: 'get', key: 'x' } },
    { op: { kind: 'del', keys: ['x'] } },
    { op: { kind: 'size' } },
  ]);
  const results = [
    { value: '1' },
    { value: '1' },
    { kind: 'written' },
    { value: 'v' },
    { count: 1 },
    { count: 1 },
  ];
  expect(answers).toMatchObject(results.map((result) => ({ result })));
  cluster.pass();
  expect(cluster.status('n2').applied.index).toBe(before + 1);
  for (const id of cluster.world.ids)
    expect([cluster.get(id, 'n'), cluster.get(id, 'x')]).toEqual(['1', null]);
});

test('M13: small changes of large rows do not share an entry, which could outgrow a message', () => {
  const cluster = new QuietWorld('eu:n1,n2');
  const keys = ['a', 'b', 'c'];
  for (const key of keys) cluster.put('n1', key, 'v'.repeat(100_000));
  const before = cluster.status('n1').applied.index;
  cluster.ask('n1', { kind: 'del', keys });
  expect(cluster.status('n1').applied.index).toBe(before + keys.length);
});

test('a region recognises a repeated write, also after a promotion', () => {
  const cluster = new QuietWorld('eu:n1,n2');
  const increment = (node: NodeId) =>
    cluster.ask(node, { kind: 'incr', key: 'c', by: '1' }, { client: 'a', seq: 1 });
  increment('n1');
  cluster.pass();
  cluster.operator.promote('n2');
  cluster.pass();
  expect(increment('n2')).toMatchObject({ result: { value: '1' } });
});

test('values and sets that would outgrow a message are refused', () => {
  const cluster = new QuietWorld(1);
  expect(cluster.put('n1', 'x', 'v'.repeat(maxVersionBytes + 1))).toMatchObject({ code: 'too-large' });
  const added = ['あ', 'い', 'う'].map(
    (one) =>
      cluster.ask('n1', { kind: 'edit', key: 's', edit: { verb: 'add', name: one.repeat(300_000) } }).type,
  );
  expect(added).toEqual(['ok', 'ok', 'refused']);
});

test('M12: a merge of states lists a write that loses against a deletion', () => {
  const cluster = new QuietWorld(2, { conflict: 'lww-wall', 'log-keep': '1KB' });
  cluster.put('n1', 'x', 'old');
  cluster.pass();
  cluster.apart(() => {
    cluster.put('n1', 'x', 'precious');
    cluster.pass();
    cluster.ask('n2', { kind: 'del', keys: ['x'] });
    for (const id of ['n1', 'n2']) cluster.put(id, id, 'v'.repeat(2000));
  });
  const records = [...scanRows(cluster.world.node('n1').store.state, rowNames.conflict)];
  expect(cluster.sum('merges')).toBe(2);
  expect(records.map(([, text]) => (JSON.parse(text) as ConflictRecord).losers)).toEqual([['1@n1/2']]);
});

test('a restarted leader suspects a dead one that it has never heard, but no offline one', () => {
  const cluster = new QuietWorld(3, { offline: 'n3' });
  for (const id of ['n1', 'n2']) cluster.world.kill(id);
  cluster.world.start('n1');
  cluster.pass(2000);
  expect(cluster.status('n1').suspects).toEqual(['n2']);
});
