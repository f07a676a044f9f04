import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../../src/replication/node-id.ts';
import { Pump } from './pump.ts';
import { contextIn, del, get, put, siblings } from './requests.ts';

const unsupported = (detail: RegExp) => ({
  type: 'refused',
  code: 'unsupported',
  detail: expect.stringMatching(detail),
});

/** Long enough for every node to suspect those that are silent. */
const suspicionMs = 2500;

describe('a replica that was down', () => {
  test('misses a write, which a read of all replicas brings to it', () => {
    const pump = new Pump(3);
    pump.down.add('n3');
    expect(pump.run('n1', put('x', '1'))).toMatchObject({ ...siblings('1'), copies: 2 });
    expect(pump.run('n2', get('x'))).toMatchObject(siblings('1'));
    pump.restart('n3');
    pump.pass(200);
    const sharedWith = (a: NodeId, b: NodeId) => pump.status(a).shared[b];
    expect(sharedWith('n1', 'n3')).not.toBe(sharedWith('n3', 'n1'));
    expect(pump.run('n2', { ...get('x'), level: 'one', replicas: ['n3'] })).toMatchObject(siblings());
    expect(pump.run('n3', { ...get('x'), level: 'all' })).toMatchObject(siblings('1'));
    pump.pass(10);
    expect(pump.run('n2', { ...get('x'), replicas: ['n3'] })).toMatchObject(siblings('1'));
    expect(sharedWith('n1', 'n3')).toBe(sharedWith('n3', 'n1'));
    expect(sharedWith('n2', 'n3')).toBe(sharedWith('n3', 'n2'));
  });

  test('does not get the write from a queue', () => {
    const pump = new Pump(3);
    pump.pass(10);
    pump.down.add('n3');
    pump.copies = ({ to, message }) => (to === 'n3' && message.class === 'store' ? 50 : 1);
    expect(pump.run('n1', put('x', '1'))).toMatchObject(siblings('1'));
    pump.restart('n3');
    pump.pass(100);
    expect(pump.run('n3', { ...get('x'), level: 'one', replicas: ['n3'] })).toMatchObject(siblings());
  });

  test('is suspected, and named where it is missing', () => {
    const pump = new Pump(3);
    pump.pass(10);
    expect(pump.status('n1')).toMatchObject({ heard: ['n2', 'n3'], suspects: [], pending: 0 });
    pump.down.add('n2').add('n3');
    pump.pass(suspicionMs);
    expect(pump.status('n1').suspects).toEqual(['n2', 'n3']);
    const unavailable = { type: 'refused', code: 'unavailable' };
    const why = 'needs 2 of the replicas';
    for (const request of [put('x', '1'), get('x'), del('x')]) {
      const answer = pump.ask('n1', request)();
      expect(answer).toMatchObject({ ...unavailable, detail: expect.stringContaining(why) });
      expect(answer).toMatchObject({ detail: expect.stringContaining('n1 suspects n2 and n3') });
    }
    expect(pump.run('n1', { ...put('x', '1'), client: 'ann', level: 'one' })).toMatchObject({
      type: 'ok',
      copies: 1,
    });
    const seen = pump.run('n1', { op: { kind: 'versions', key: 'x' } });
    const at = { epoch: { number: 0, disk: 1 }, index: 1 };
    expect(seen).toMatchObject({
      result: {
        replicas: expect.arrayContaining([
          { node: 'n1', versions: [{ at, value: '1' }] },
          { node: 'n2', versions: null },
        ]),
      },
    });
    pump.restart('n2');
    pump.pass(200);
    expect(pump.status('n1').suspects).toEqual(['n3']);
    expect(pump.status('n2')).toMatchObject({ suspects: [], heard: ['n1'] });
  });
});

test('a write that reaches too few replicas is unknown, names its holders, and stays', () => {
  const pump = new Pump(3);
  pump.run('n1', put('x', '1'));
  pump.pass(10);
  pump.copies = ({ message }) => (message.class === 'store' ? 0 : 1);
  const lost = pump.run('n1', { ...put('x', '2'), client: 'ann', seq: 1 });
  expect(lost).toMatchObject({
    type: 'unknown',
    code: 'not-replicated',
    holders: ['n1'],
    result: { values: ['1', '2'] },
  });
  expect(pump.run('n2', { ...get('x'), replicas: ['n2', 'n3'] })).toMatchObject(siblings('1'));
  pump.copies = () => 1;
  // The answer named what the write left, so the next one replaces all of it.
  const next = pump.run('n1', { ...put('x', '3'), client: 'ann', seq: 2, ...contextIn(lost) });
  expect(next).toMatchObject(siblings('3'));
});

test('operations succeed although messages are lost', () => {
  const pump = new Pump(3, { w: 'all', r: 'all' });
  const lost = new Set<string>();
  // The first message of each kind, between any two nodes.
  pump.copies = ({ from, to, message }) => {
    const kind = `${from} ${to} ${message.class}`;
    if (lost.has(kind)) return 1;
    lost.add(kind);
    return 0;
  };
  expect(pump.run('n1', put('x', '1'))).toMatchObject({ ...siblings('1'), copies: 3 });
  expect(pump.run('n2', get('x'))).toMatchObject({ ...siblings('1'), copies: 3 });
});

describe('a write at a node without the key', () => {
  const write = { ...put('x', '1'), client: 'ann', seq: 1 };

  test('is made once by a replica, although its frame comes twice', () => {
    const pump = new Pump(5);
    const { homes, others } = pump.placesOf('x');
    pump.pass(10);
    pump.copies = ({ message }) => (message.class === 'forward' ? 2 : 1);
    const made = pump.run(others[0]!, put('x', '1'));
    expect(made).toMatchObject({
      ...siblings('1'),
      at: { epoch: { disk: Number(homes[0]!.slice(1)) }, index: 1 },
    });
    pump.pass(100);
    expect(pump.run(others[1]!, get('x'))).toMatchObject({ ...siblings('1'), at: { index: 1 } });
    expect(pump.run(others[1]!, get('x'))).toMatchObject({ at: (made as { at: object }).at });
  });

  test('is not carried out again by a replica that was created since', () => {
    const pump = new Pump(5);
    const { homes, others } = pump.placesOf('x');
    pump.pass(10);
    pump.copies = ({ message }) => (message.class === 'forward' ? 50 : 1);
    const made = pump.run(others[0]!, write);
    expect(pump.run(homes[0]!, { ...put('x', '2'), ...contextIn(made) })).toMatchObject(siblings('2'));
    pump.restart(homes[0]!);
    pump.pass(100);
    expect(pump.run(homes[0]!, get('x'))).toMatchObject(siblings('2'));
  });

  test('is refused before its node has heard a replica', () => {
    const pump = new Pump(5);
    const { others } = pump.placesOf('x');
    expect(pump.run(others[0]!, write)).toMatchObject({ type: 'refused', code: 'unavailable' });
  });

  test('is not tried elsewhere after silence', () => {
    const pump = new Pump(5);
    const { homes, others } = pump.placesOf('x');
    pump.pass(10);
    pump.down.add(homes[0]!);
    expect(pump.run(others[0]!, write)).toEqual({ type: 'unknown', code: 'not-replicated' });
    expect(pump.sent.filter(({ message }) => message.class === 'forward')).toHaveLength(1);
  });

  test('is tried elsewhere after a refusal', () => {
    const pump = new Pump(5);
    const { homes, others } = pump.placesOf('x');
    // The first replica hears no other one.
    pump.copies = ({ from, to }) => (to === homes[0] && homes.includes(from) ? 0 : 1);
    pump.pass(suspicionMs);
    expect(pump.run(others[0]!, write)).toMatchObject(siblings('1'));
    const tried = pump.sent.filter(({ message }) => message.class === 'forward').map(({ to }) => to);
    expect(tried).toEqual(homes.slice(0, 2));
  });
});

test('a repeated write answers as before, and makes no second version', () => {
  const pump = new Pump(3);
  const write = { ...put('x', '1'), client: 'ann', seq: 7 };
  const first = pump.run('n1', write);
  expect(pump.run('n1', write)).toEqual(first);
  expect(pump.run('n2', get('x'))).toMatchObject(siblings('1'));
});

test.for(['mget', 'exists'] as const)('%s does not show all values, so its answer has no context', (kind) => {
  const pump = new Pump(3);
  for (const client of ['ann', 'bob']) pump.run('n1', { ...put('x', client), client });
  expect(pump.run('n2', { op: { kind, keys: ['x'] } })).not.toHaveProperty('context');
});

test('a deletion stays, also where a replica still had the value', () => {
  const pump = new Pump(3);
  pump.run('n1', put('x', '1'));
  pump.pass(10);
  pump.down.add('n3');
  expect(pump.run('n1', del('x'))).toMatchObject({ result: { kind: 'count', count: 1 } });
  expect(pump.run('n1', del('x'))).toMatchObject({ result: { kind: 'count', count: 0 } });
  pump.restart('n3');
  expect(pump.run('n3', { op: { kind: 'exists', keys: ['x'] }, level: 'all' })).toMatchObject({
    result: { kind: 'count', count: 0 },
  });
  pump.pass(10);
  expect(pump.members.map((node) => pump.status(node).keys)).toEqual([0, 0, 0]);
});

test('a deletion that finds only a tombstone is acknowledged when w homes have this tombstone', () => {
  const pump = new Pump(3);
  pump.run('n1', put('x', '1'));
  pump.pass(10);
  pump.copies = ({ message }) => (message.class === 'store' ? 0 : 1);
  expect(pump.run('n1', del('x'))).toMatchObject({ type: 'unknown', holders: ['n1'] });
  pump.copies = () => 1;
  expect(pump.run('n1', del('x'))).toMatchObject({ type: 'ok', result: { count: 0 } });
  expect(pump.run('n2', { ...get('x'), replicas: ['n2', 'n3'] })).toMatchObject(siblings());
});

test.for([
  ['off', '1'],
  ['sync', '2'],
] as const)('with read repair %s, a later read of other replicas returns %s', ([repair, later]) => {
  const pump = new Pump(3, { 'read-repair': repair });
  pump.run('n1', put('x', '1'));
  pump.pass(10);
  pump.copies = ({ from, message }) => (from === 'n1' && message.class === 'store' ? 0 : 1);
  expect(pump.run('n1', put('x', '2')).type).toBe('unknown');
  expect(pump.run('n2', { ...get('x'), replicas: ['n1', 'n2'] })).toMatchObject(siblings('2'));
  expect(pump.run('n2', { ...get('x'), replicas: ['n2', 'n3'] })).toMatchObject(siblings(later));
});

test('a read that does not wait for its repair is answered before the repair leaves', () => {
  const pump = new Pump(3);
  pump.copies = ({ to, message }) => (to === 'n3' && message.class === 'store' ? 0 : 1);
  pump.run('n1', put('x', '1'));
  pump.pass(10);
  const findOutcome = pump.ask('n1', { ...get('x'), level: 'all' });
  const outcomes = new Set<unknown>();
  pump.copies = ({ message }) => {
    if (message.class === 'store' && message.for === 'read-repair') outcomes.add(findOutcome()?.type);
    return 1;
  };
  pump.pass(10);
  expect([...outcomes]).toEqual(['ok']);
});

test('a node lists its own keys: as clients see them, and as they are stored', () => {
  const pump = new Pump(3);
  for (let i = 100; i < 250; i += 1) pump.run('n1', put(`k${i}`, String(i)));
  pump.run('n1', del('k100'));
  const page = (after: string | null, kind: 'scan' | 'scan-versions') =>
    pump.run('n1', { op: { kind, after, limit: 100 } });
  const pairs = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, i) => [`k${from + i}`, String(from + i)]);
  expect(page(null, 'scan')).toMatchObject({ result: { pairs: pairs(101, 200), more: true } });
  expect(page('k200', 'scan')).toMatchObject({ result: { pairs: pairs(201, 249), more: false } });
  const deleted = ['k100', expect.stringContaining('"value":null')];
  expect(page(null, 'scan-versions')).toMatchObject({ result: { rows: expect.arrayContaining([deleted]) } });
  expect(pump.run('n1', { op: { kind: 'size' } })).toMatchObject({ result: { count: 149 } });
});

test('requests that cannot be carried out as they are meant are refused with the reason', () => {
  const pump = new Pump(5);
  const { others } = pump.placesOf('x');
  const refusals = [
    [del('x', 'y'), /one key/],
    [{ op: { kind: 'mget', keys: ['x', 'y'] } }, /one key/],
    [{ ...put('x', '1'), ...contextIn(pump.run('n1', get('y'))) }, /context/],
    [
      { ...put('x', '1'), context: contextIn(pump.run('n1', get('x'))).context.replace('/', 'c01d9e/') },
      /in this cluster/,
    ],
    [{ op: { kind: 'size' }, level: 'all' }, /`level`/],
    [{ op: { kind: 'incr', key: 'x', by: '1' } }, /incr/],
  ] as const;
  for (const [request, why] of refusals) expect(pump.run('n1', request)).toMatchObject(unsupported(why));
  const quorums = [
    [{ ...get('x'), replicas: [others[0]!] }, /its replicas are/],
    [{ ...get('x'), level: '4' }, /for 4 replicas, because the key has 3/],
    [{ ...put('x', '1'), level: 'most' }, /one, quorum, all/],
  ] as const;
  for (const [request, why] of quorums)
    expect(pump.run('n1', request)).toMatchObject({ ...unsupported(why), code: 'bad-quorum' });
});
