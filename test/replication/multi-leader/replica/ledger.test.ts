import { expect, test } from 'vitest';
import { rowNames, scanRows } from '../../../../src/replication/multi-leader/data/rows.ts';
import type { ConflictHandler, HandlerAnswer } from '../../../../src/replication/multi-leader/data/tools.ts';
import { changeOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const custom = { conflict: 'custom=handler.js' };
const postponed = { error: 'not started', isPostponed: true } as const;

/** n2 and n3 write these keys concurrently. */
function clash(n1: ScriptedReplica, keys = ['x'], firstCounter = 1): void {
  for (const [origin, value] of [
    ['n2', 'a'],
    ['n3', 'b'],
  ] as const)
    n1.deliver(
      ...keys.map((key, i) => changeOf(versionOf(`${origin}/${firstCounter + i}`, value), '', { key })),
    );
}

function listRows(n1: ScriptedReplica, prefix: string): readonly string[] {
  return [...scanRows(n1.store.state, prefix)].map(([key]) => key);
}

test.for([
  [
    'lww-wall',
    { resolution: 'the last write by the wall clock wins', losers: '1@n2/1', timestamps: '0 0' },
    0,
  ],
  ['record', { resolution: 'reads show all values, until a write replaces them', losers: '' }, 1],
] as const)('M5: under %s, a conflict is counted and reported', ([conflict, fields, open]) => {
  const n1 = new ScriptedReplica({ conflict });
  clash(n1);
  expect(n1.takeEvents('conflict')).toEqual([{ key: 'x', versions: '1@n2/1 1@n3/1', ...fields }]);
  expect(n1.status.totals).toMatchObject({ keys: 1, open, conflicts: 1, postponed: 0, answers: 0 });
});

test('at most ten conflicts are reported in a second', () => {
  const n1 = new ScriptedReplica();
  const reported = [0, 999, 1000].map((ms, round) => {
    n1.tickAt(ms);
    clash(
      n1,
      Array.from({ length: 11 }, (_, i) => `k${round}.${i}`),
      11 * round + 1,
    );
    return n1.takeEvents('conflict').length;
  });
  expect([reported, n1.status.totals.conflicts]).toEqual([[10, 0, 10], 33]);
});

test.for([
  [500, 500_000, []],
  [501, 0, [{ origin: '1@n2', aheadMs: 501 }]],
] as const)(
  'M8: with max-skew=500ms, a stamp that is %i ms ahead leaves the clock at %i',
  ([aheadMs, stamp, events]) => {
    const n1 = new ScriptedReplica({ 'max-skew': '500ms' });
    n1.deliver(changeOf(versionOf('n2/1', 'v', { stamp: aheadMs * 1000 })));
    expect([n1.status.totals.stamp, n1.takeEvents('stamp-ignored')]).toEqual([stamp, events]);
  },
);

test('M8: a clock that is ahead already follows its own writes, and ignores no stamp that it has reached', () => {
  const n1 = new ScriptedReplica();
  n1.deliver(changeOf(versionOf('n2/1', 'v', { stamp: 900_000 })));
  n1.set({ 'max-skew': '1ms' });
  n1.put('y');
  n1.deliver(changeOf(versionOf('n2/2', 'v', { stamp: 900_001 })));
  expect([n1.status.totals.stamp, n1.takeEvents('stamp-ignored')]).toEqual([900_001, []]);
});

test('M6: the handler runs once for each set of concurrent values', () => {
  const handler: ConflictHandler = (versions, key) => ({
    value: `${key}: ${versions.map(({ node, value }) => `${node}=${value}`).join()}`,
  });
  const n1 = new ScriptedReplica(custom, { handler });
  clash(n1);
  n1.deliver(changeOf(versionOf('n2/2', null), '', { context: [] }));
  n1.tickAt(100);
  expect([n1.read(), n1.status.traffic.handlerCalls]).toEqual([['x: n2=a,n3=b'], 1]);
  expect([n1.takeEvents('handler-failed'), listRows(n1, rowNames.unfinished)]).toEqual([[], []]);
  expect(n1.status.totals.answers).not.toBe(0);
  n1.deliver(changeOf(versionOf('n3/2', 'c'), 'n3/1'));
  expect(n1.read()).toEqual(['x: n2=a,n3=c']);
  n1.put('x', 'own');
  expect([n1.read(), n1.status.totals.answers]).toEqual([['own'], 0]);
});

test('M6: a postponed handler is asked at each tick, and a failed one only by the next process', () => {
  const answers: Record<string, HandlerAnswer> = { x: postponed, y: { error: 'boom' } };
  const handler: ConflictHandler = (_, key) => answers[key]!;
  const n1 = new ScriptedReplica(custom, { handler });
  clash(n1, ['x', 'y']);
  const { index } = n1.status.received;
  n1.tickAt(100);
  expect(n1.status).toMatchObject({
    received: { index },
    totals: { postponed: 1, open: 2 },
    traffic: { handlerCalls: 1 },
  });
  expect(n1.takeEvents('handler-failed')).toEqual([{ key: 'y', error: 'boom' }]);

  answers['x'] = answers['y'] = { value: 'merged' };
  n1.fillDisk();
  n1.tickAt(200);
  expect(n1.status.totals.postponed).toBe(1);
  n1.fillDisk(false);
  n1.tickAt(300);
  expect([n1.read('x'), n1.read('y'), n1.status.totals.postponed]).toEqual([['merged'], ['a', 'b'], 0]);

  expect(new ScriptedReplica(custom, { handler, store: n1.store }).read('y')).toEqual(['merged']);
});

test('M6: a new process retries 256 failed keys at each tick', () => {
  const before = new ScriptedReplica(custom, { handler: () => ({ error: 'boom' }) });
  clash(
    before,
    Array.from({ length: 257 }, (_, i) => `k${i}`),
  );
  const n1 = new ScriptedReplica(custom, { handler: () => ({ error: 'boom' }), store: before.store });
  const callsAt = (ms: number): number => {
    n1.tickAt(ms);
    return n1.status.traffic.handlerCalls;
  };
  expect([100, 200].map(callsAt)).toEqual([257, 257]);
});

test('M4: a key remembers an early change until its causes have arrived, also across a restart', () => {
  const options = { ...custom, causal: 'off' };
  const before = new ScriptedReplica(options, { handler: () => ({ value: 'merged' }) });
  before.put('x');
  before.deliver(changeOf(versionOf('n2/1', 'early'), 'n3/1'));
  const n1 = new ScriptedReplica(options, { handler: () => ({ value: 'again' }), store: before.store });
  expect([listRows(n1, rowNames.unfinished), n1.status.traffic.handlerCalls]).toEqual([['x'], 0]);
  n1.deliver(changeOf(versionOf('n3/1', 'v'), '', { key: 'y' }));
  n1.tickAt(100);
  expect([listRows(n1, rowNames.unfinished), n1.read()]).toEqual([[], ['merged']]);
});

test('M12: a merge counts the keys that it changes, and a conflict for each pair of concurrent values', () => {
  const n1 = new ScriptedReplica();
  const same = versionOf('n2/1', 'v');
  n1.deliver(changeOf(same, '', { key: 'same' }));
  for (const key of ['deleted', 'own', 'both']) n1.put(key);
  n1.hear('n2');
  const { index } = n1.status.received;
  n1.streamState('n2', 'n1/1 n2/4', { same, new: versionOf('n2/2', 'v'), both: versionOf('n2/3', 'w') });
  expect(n1.takeEvents('state-merged')).toEqual([{ from: 'n2', keys: 3, changed: 3 }]);
  expect(n1.takeEvents('conflict')).toMatchObject([{ key: 'both' }]);
  expect([listRows(n1, rowNames.key), n1.status.received.index]).toEqual([
    ['both', 'new', 'own', 'same'],
    index + 1,
  ]);
});

test('M12: a merge takes over an early deletion', () => {
  const n2 = new ScriptedReplica({ causal: 'off' });
  n2.deliver(changeOf(versionOf('n2/1', null), 'n3/1'));
  const n1 = new ScriptedReplica({ causal: 'off' });
  n1.hear('n2');
  n1.streamState('n2', 'n2/1', {}, { rows: [...scanRows(n2.store.state, rowNames.key)] });
  n1.deliver(changeOf(versionOf('n3/1', 'deleted')));
  expect([n1.read(), n1.status.totals.digest]).toEqual([[], 0]);
});

test.for([
  ['the only node of a region leaves out', {}, [rowNames.totals]],
  ['a leader with followers logs', { n1: 'eu', n2: 'eu' }, ['k/x', rowNames.totals]],
] as const)('M14: %s the rows of keys', ([, regions, rows]) => {
  const n1 = new ScriptedReplica({}, { regions });
  n1.operate({ kind: 'promote', epoch: { number: 2, disk: 1 } });
  n1.askAtOnce({ op: { kind: 'get', key: 'y' } }, { op: { kind: 'put', key: 'x', value: 'v' } });
  expect(n1.store.log.newest('rows')!.body).toMatchObject({
    changes: rows.map((key) => ({ new: { key } })),
    source: { key: 'x' },
  });
});
