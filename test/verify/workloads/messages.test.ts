import { describe, expect, test } from 'vitest';
import { createRng } from '../../../src/lib/rng.ts';
import { parseExactJson } from '../../../src/lib/exact-json.ts';
import type { PlannedMessage } from '../../../src/verify/workloads/messages/message-workload.ts';
import {
  findMessageWorkload,
  maelstromWorkloads,
} from '../../../src/verify/workloads/messages/message-workloads.ts';
import { listNeighbours, topologyNames } from '../../../src/verify/workloads/messages/topologies.ts';

function plan(name: string, seed = 1): readonly PlannedMessage[] {
  const workload = findMessageWorkload(name)!;
  const setup = { firstKey: 100, keys: 3, clients: 4, nodes: 3, reads: workload.reads };
  const generator = workload.create({ ...setup, rng: createRng(seed) });
  return Array.from({ length: 1000 }, (_, i) => generator.next(i % 4) as PlannedMessage);
}

const listBodies = (name: string, seed?: number) => plan(name, seed).map(({ call }) => call.body);
const findCall = (name: string, type: string) => plan(name).find(({ call }) => call.body.type === type)!.call;

describe('requests', () => {
  const fields = {
    echo: ['echo echo'],
    'unique-ids': ['generate'],
    broadcast: ['broadcast message', 'read'],
    'g-set': ['add element', 'read'],
    'g-counter': ['add delta', 'read'],
    'pn-counter': ['add delta', 'read'],
    'lin-kv': ['cas key from to', 'read key', 'write key value'],
    'txn-rw-register': ['txn txn'],
    'txn-list-append': ['txn txn'],
  };

  test('have the types and the fields of Maelstrom', () => {
    const listShapes = (name: string) =>
      new Set(listBodies(name).map(({ type, ...rest }) => [type, ...Object.keys(rest)].join(' ')));
    const found = maelstromWorkloads.map(({ name }) => [name, [...listShapes(name)].toSorted()]);
    expect(Object.fromEntries(found)).toEqual(fields);
  });

  test.for([
    'broadcast',
    'g-set',
    'lin-kv',
    'txn-rw-register',
    'txn-list-append',
    'kv',
    'leader-kv',
    'session-kv',
  ])('of %s follow from the seed, and write each value once', (name) => {
    expect(listBodies(name)).toEqual(listBodies(name));
    expect(listBodies(name)).not.toEqual(listBodies(name, 2));
    const written = listBodies(name)
      .flatMap(({ txn, message, element, to, value }) =>
        Array.isArray(txn)
          ? (txn as unknown[][]).map((step) => step[2])
          : (message ?? element ?? to ?? value),
      )
      .filter((value) => typeof value === 'number');
    expect(written.length).toBeGreaterThan(200);
    expect(new Set(written).size).toBe(written.length);
    if (!['broadcast', 'g-set'].includes(name)) expect(written).not.toContain(0);
  });

  test('of lin-kv include a cas of a missing key', () => {
    const changes = Map.groupBy(
      plan('lin-kv').filter(({ f }) => f !== 'read'),
      ({ key }) => key,
    );
    expect(new Set(changes.values().map(([first]) => first!.f))).toEqual(new Set(['write', 'cas']));
  });

  test('of lin-kv have numbers as keys, which the history names, and leave a full key', () => {
    const writes = plan('lin-kv').filter(({ f }) => f !== 'read');
    expect(writes.map(({ key }) => key)).toEqual(writes.map(({ call }) => `k${call.body.key as number}`));
    const byKey = Map.groupBy(writes, ({ call }) => call.body.key as number);
    expect(Math.min(...byKey.keys())).toBe(100);
    expect(Math.max(...byKey.values().map(({ length }) => length))).toBe(60);
  });

  test('subtract only in pn-counter', () => {
    const findLeast = (name: string) => Math.min(...listBodies(name).map(({ delta = 1 }) => delta as number));
    expect([findLeast('g-counter'), findLeast('pn-counter')]).toEqual([0, -5]);
  });
});

describe('replies', () => {
  test.for([
    ['broadcast', { messages: [10, 2, 2] }, [2, 10]],
    ['broadcast', { messages: null }, []],
    ['broadcast', { value: [1] }, undefined],
    ['g-set', { value: ['1'] }, undefined],
    ['g-counter', { value: 0 }, 0],
    ['g-counter', { value: null }, undefined],
    ['lin-kv', { value: null }, null],
    ['lin-kv', { value: '1' }, undefined],
    ['lin-kv', {}, undefined],
  ] as const)('to a read of %s: %j gives %j', ([name, reply, value]) => {
    expect(findCall(name, 'read').take(reply)).toEqual(value);
  });

  test('only a read of a key may answer that the key is missing', () => {
    const calls = [findCall('lin-kv', 'read'), findCall('lin-kv', 'write'), findCall('g-set', 'read')];
    expect(calls.map(({ mayMissKey }) => mayMissKey)).toEqual([true, undefined, undefined]);
  });

  test('an echo must have the text of its own request', () => {
    const [first, second] = plan('echo');
    expect(first!.call.take(first!.call.body)).toBe(first!.value);
    expect(first!.call.take(second!.call.body)).toBeUndefined();
  });

  test('ids keep all their digits, and the order of fields does not count', () => {
    const take = (json: string) => findCall('unique-ids', 'generate').take({ id: parseExactJson(json) });
    expect(take('9007199254740993')).not.toBe(take('9007199254740992'));
    expect(take('1')).not.toBe(take('"1"'));
    expect(take('{"a":1,"b":2}')).toBe(take('{"b":2,"a":1}'));
    expect(take('null')).toBeUndefined();
  });

  test('a transaction must come back with its steps, and its reads filled in', () => {
    const { take, body } = plan('txn-list-append').find(
      ({ value }) => (value as string[][]).map(([f]) => f).join() === 'r,append',
    )!.call;
    const [[, key], append] = body.txn as [unknown[], unknown[]];
    const named = ['append', `k${append[1] as number}`, append[2]];
    expect(take({ txn: [['r', key, [7]], append] })).toEqual([['r', `k${key as number}`, [7]], named]);
    for (const txn of [
      [['r', key, [7]]],
      [append, ['r', key, [7]]],
      [['r', key, 7], append],
      [['r', 0, [7]], append],
      [['r', key, [7]], append.with(2, -1)],
    ])
      expect(take({ txn })).toBeUndefined();
  });
});

describe('topologies', () => {
  const nameNodes = (length: number) => Array.from({ length }, (_, i) => String(i));

  test.for([
    ['grid', '13 024 15 04 135 24'],
    ['line', '1 02 13 24 35 4'],
    ['tree', '12 034 05 1 1 2'],
    ['tree4', '1234 05 0 0 0 1'],
    ['total', '12345 02345 01345 01245 01235 01234'],
  ] as const)('%s of six nodes', ([name, neighbours]) => {
    const lists = Object.values(listNeighbours(name, nameNodes(6)));
    expect(lists.map((list) => list.join('')).join(' ')).toBe(neighbours);
  });

  test.for(topologyNames)('%s connects any number of nodes', (name) => {
    for (let size = 1; size <= 26; size += 1) {
      const neighbours = listNeighbours(name, nameNodes(size));
      const reached = new Set(['0']);
      for (const node of reached) for (const next of neighbours[node]!) reached.add(next);
      expect(reached.size).toBe(size);
    }
  });
});
