import { expect, test } from 'vitest';
import type { OkAnswer } from '../../../src/cluster/client/node-connection.ts';
import type { FaultParams } from '../../../src/faults/fault.ts';
import { parseFault } from '../../../src/faults/faults.ts';
import { nodeOfActor } from '../../../src/replication/causality/actor.ts';
import { editVerbs, formatEdit, parseEdit } from '../../../src/replication/requests/edit.ts';
import {
  changesIn,
  isDeliverable,
  type Change,
  type ValueType,
} from '../../../src/replication/multi-leader/data/change.ts';
import type { ConflictRules } from '../../../src/replication/multi-leader/data/policies.ts';
import { readAfter, readStoredKey } from '../../../src/replication/multi-leader/data/rows.ts';
import {
  applyToKey,
  mergeKeys,
  serializeVersions,
  type KeyAtReplica,
} from '../../../src/replication/multi-leader/data/stored-key.ts';
import type { NodeId } from '../../../src/replication/node-id.ts';
import type { WriteOp } from '../../../src/replication/requests/request.ts';
import { covers, joinClocks, withDot } from '../../../src/replication/causality/version-vector.ts';
import { fc } from '../../support/property.ts';
import { QuietWorld } from './quiet-world.ts';

const ids = ['n1', 'n2', 'n3'];
const key = 'k';
const name = fc.constantFrom('a', 'b', '__proto__');

function editOf(...words: readonly (string | number)[]): WriteOp {
  return { kind: 'edit', key, edit: parseEdit(words.map(String))! };
}

const writesByType = {
  register: fc.oneof(
    fc.nat(99).map((n): WriteOp => ({ kind: 'put', key, value: String(n) })),
    fc.constant<WriteOp>({ kind: 'del', keys: [key] }),
  ),
  counter: fc.integer({ min: -9, max: 9 }).map((by): WriteOp => ({ kind: 'incr', key, by: String(by) })),
  set: fc.tuple(fc.constantFrom('add', 'remove'), name).map((words) => editOf(...words)),
  map: fc.oneof(
    fc.tuple(name, fc.nat(9)).map((words) => editOf('set', ...words)),
    name.map((one) => editOf('unset', one)),
  ),
  text: fc.oneof(
    fc
      .tuple(fc.constantFrom(0, 1, 'end'), fc.constantFrom('x', 'yz', '😀'))
      .map((words) => editOf('insert', ...words)),
    fc.nat(2).map((at) => editOf('erase', at, 1)),
  ),
} satisfies Record<ValueType | 'register', unknown>;

test.for(Object.entries(editVerbs))('%s: an edit reaches a node with all its words', ([verb, { words }]) => {
  const typed = [verb, ...words.split(' ').map((_, i) => String(i + 1))];
  expect(formatEdit(parseEdit(typed)!)).toEqual(typed);
});

/** Real replicas make the changes. The pauses decide which of them are concurrent. */
function makeChanges(steps: readonly (readonly [NodeId, WriteOp, number])[]) {
  const cluster = new QuietWorld(3);
  for (const [node, op, pauseMs] of steps) {
    cluster.ask(node, op);
    cluster.pass(pauseMs);
  }
  cluster.pass(100);
  const { log, state } = cluster.world.node('n1').store;
  return {
    cluster,
    changes: readAfter(log, 0, Infinity).flatMap(changesIn),
    final: readStoredKey(state, key),
  };
}

/** Applies one change for each pick. Only the order within each origin is kept. */
function deliver(changes: readonly Change[], picks: readonly number[], rules: ConflictRules): KeyAtReplica {
  return picks.reduce<KeyAtReplica>(
    (at, pick) => {
      const ready = changes.filter((one) => isDeliverable(one, at.have, false));
      const change = ready[pick % ready.length];
      if (change === undefined) return at;
      const have = withDot(at.have, change.version);
      return { have, stored: applyToKey({ stored: at.stored, have }, change, rules) };
    },
    { stored: { versions: [] }, have: [] },
  );
}

test.for(Object.entries({ ...writesByType, mixed: fc.oneof(...Object.values(writesByType)) }))(
  '%s: deliveries commute, and a merge is commutative, associative and idempotent',
  async ([, write]) => {
    const steps = fc.array(fc.tuple(fc.constantFrom(...ids), write, fc.constantFrom(0, 2, 20)), {
      minLength: 3,
      maxLength: 10,
    });
    const some = fc.array(fc.nat(5), { maxLength: 8 });
    const all = fc.array(fc.nat(5), { minLength: 10 });
    const property = fc.property(steps, all, some, some, some, (made, order, first, second, third) => {
      const { cluster, changes, final } = makeChanges(made);
      const rules = cluster.operator.settings;
      const merge = (x: KeyAtReplica, y: KeyAtReplica): KeyAtReplica => ({
        stored: mergeKeys(x, y, rules),
        have: joinClocks(x.have, y.have),
      });
      const [a, b, c] = [first, second, third].map((picks) => deliver(changes, picks, rules)) as [
        KeyAtReplica,
        KeyAtReplica,
        KeyAtReplica,
      ];
      const ofBoth = changes.filter(({ version }) => covers(a.have, version) || covers(b.have, version));
      expect(new Set(ids.map((id) => cluster.get(id, key))).size).toBe(1);
      expect(serializeVersions(deliver(changes, order, rules).stored)).toBe(serializeVersions(final));
      for (const [left, right] of [
        [merge(a, b), merge(b, a)],
        [merge(merge(a, b), c), merge(a, merge(b, c))],
        [merge(a, a), a],
        [merge(a, b), deliver(ofBoth, order, rules)],
      ])
        expect(serializeVersions(left!.stored)).toBe(serializeVersions(right!.stored));
    });
    await fc.assert(property, { numRuns: 60 });
  },
);

const increment = (by: number): WriteOp => ({ kind: 'incr', key, by: String(by) });

test.for<
  readonly [string, first: WriteOp, atN1: WriteOp, laterAtN2: WriteOp, value: string, conflicts: number]
>([
  ['increments add up', { kind: 'put', key, value: '10' }, increment(2), increment(-5), '7', 0],
  [
    'a put resets the increments that it has seen',
    increment(100),
    increment(1),
    { kind: 'put', key, value: '5' },
    '6',
    1,
  ],
  ['so does a deletion', increment(100), increment(1), { kind: 'del', keys: [key] }, '1', 1],
  ['an addition beats a removal', editOf('add', 'a'), editOf('add', 'a'), editOf('remove', 'a'), '["a"]', 0],
  [
    'fields are independent',
    editOf('set', 'a', 1),
    editOf('unset', 'a'),
    editOf('set', 'b', 2),
    '{"b":"2"}',
    0,
  ],
  [
    'the last value of a field wins',
    editOf('set', 'a', 1),
    editOf('set', 'a', 3),
    editOf('set', 'a', 2),
    '{"a":"2"}',
    1,
  ],
  [
    'an insertion keeps its place',
    editOf('insert', 0, '😀bc'),
    editOf('erase', 0, 1),
    editOf('insert', 2, '!'),
    'b!c',
    0,
  ],
  [
    'a deletion spares unseen elements',
    editOf('add', 'a'),
    editOf('add', 'b'),
    { kind: 'del', keys: [key] },
    '["b"]',
    1,
  ],
])('M7: %s', ([, first, atN1, laterAtN2, value, conflicts]) => {
  const { cluster } = makeChanges([
    ['n1', first, 50],
    ['n1', atN1, 2],
    ['n2', laterAtN2, 0],
  ]);
  expect([cluster.get('n2', key), cluster.status('n1').totals.conflicts]).toEqual([value, conflicts]);
});

test('M7: a counter is the sum of the increments that no deletion has seen', async () => {
  const write = fc.oneof(
    writesByType.counter,
    writesByType.counter,
    fc.constant<WriteOp>({ kind: 'del', keys: [key] }),
  );
  const steps = fc.array(fc.tuple(fc.constantFrom(...ids), write, fc.constantFrom(0, 2, 20)), {
    minLength: 8,
  });
  await fc.assert(
    fc.property(steps, (made) => {
      const { cluster, changes } = makeChanges(made);
      const seen = changes
        .filter(({ version }) => version.value === null)
        .map(({ causes }) => causes)
        .reduce(joinClocks, []);
      const left = ids.flatMap((id) => {
        const own = changes.filter(
          ({ version }) => version.value !== null && nodeOfActor(version.actor) === id,
        );
        return made
          .flatMap(([node, op]) => (node === id && op.kind === 'incr' ? [Number(op.by)] : []))
          .filter((_, i) => !covers(seen, own[i]!.version));
      });
      expect(Number(cluster.get('n3', key))).toBe(left.reduce((sum, by) => sum + by, 0));
    }),
  );
});

test.for(['lww-hlc', 'lww-wall'])('M7: under %s, a put that lost against a set stays lost', (conflict) => {
  const cluster = new QuietWorld(2, { conflict });
  cluster.apart(() => [cluster.ask('n1', editOf('add', 'a')), cluster.put('n2', key, 'plain')]);
  cluster.ask('n1', editOf('remove', 'a'));
  expect(cluster.get('n1', key)).toBeNull();
});

test('M7: under record, increments hide no sibling, and a user replaces its own increment', () => {
  const cluster = new QuietWorld(2, { conflict: 'record' });
  const { context } = cluster.ask('n1', increment(5), { client: 'a', seq: 1 }) as OkAnswer;
  cluster.apart(() => {
    expect(
      cluster.ask('n1', { kind: 'put', key, value: '10' }, { client: 'a', seq: 2, context: context! }),
    ).toMatchObject({
      result: { values: ['10'] },
    });
    cluster.pass();
    cluster.put('n2', key, '20');
    cluster.ask('n2', increment(1));
  });
  expect(cluster.ask('n1', { kind: 'get', key })).toMatchObject({ result: { values: ['11', '21'] } });
});

test.for([
  ['an increment', increment(1), { code: 'conflict' }, ['1']],
  ['an element', editOf('add', 'a'), { type: 'ok' }, ['plain', '["a"]']],
] as const)(
  'M5: under record, a put does not replace %s that it has not read',
  ([, unseen, answer, values]) => {
    const cluster = new QuietWorld(1, { conflict: 'record' });
    const { context } = cluster.ask('n1', { kind: 'get', key }) as OkAnswer;
    cluster.ask('n1', unseen);
    expect(cluster.ask('n1', { kind: 'put', key, value: 'plain' }, { context: context! })).toMatchObject(
      answer,
    );
    expect(cluster.ask('n1', { kind: 'get', key })).toMatchObject({ result: { values } });
  },
);

test.for([
  ['a set', editOf('add', 'a'), editOf('add', 'b'), '["a","b"]'],
  ['a counter', { kind: 'put', key, value: '10' }, increment(5), '15'],
] as const)('M6: under lww-wall, a write that would lose leaves %s as it is', ([, first, second, value]) => {
  const cluster = new QuietWorld(2, { conflict: 'lww-wall' });
  cluster.world.fault(parseFault('skew', ['n2', '--offset', '1h'], ['n1', 'n2']) as FaultParams);
  cluster.ask('n2', first);
  cluster.pass();
  cluster.ask('n1', second);
  for (const op of [
    { kind: 'put', key, value: '100' },
    { kind: 'del', keys: [key] },
  ] as const)
    expect(cluster.ask('n1', op)).toMatchObject({ code: 'clock-behind' });
  cluster.pass();
  expect(cluster.get('n2', key)).toBe(value);
  expect(cluster.put('n2', key, '7').type).toBe('ok');
});
