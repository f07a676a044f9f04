import { describe, expect, test } from 'vitest';
import { Pump } from './pump.ts';
import { get, put, siblings } from './requests.ts';

const unavailable = { type: 'refused', code: 'unavailable' };

describe('sloppy quorums', () => {
  test('stand-ins count for a write, but not for a strict read', () => {
    const pump = new Pump(5, { w: 'all' });
    const [a, b, c] = pump.placesOf('x').homes;
    pump.stop(b!, c!);
    expect(pump.run(a!, put('x', '1'))).toMatchObject({ ...unavailable, suspects: [b, c] });
    pump.configure({ sloppy: 'on' });
    expect(pump.run(a!, put('x', '1'))).toMatchObject({
      type: 'ok',
      holders: [a],
      standIns: [{ home: b }, { home: c }],
    });
    expect(pump.run(a!, get('x'))).toMatchObject(unavailable);
    pump.configure({ 'sloppy-reads': 'on' });
    expect(pump.run(a!, get('x'))).toMatchObject({ ...siblings('1'), copies: 1 });
  });

  test('a stand-in that has handed a write over does not hide it with its next one', () => {
    const pump = new Pump(5, { sloppy: 'on' });
    const { homes, others } = pump.placesOf('x');
    for (const client of ['ann', 'bob']) {
      pump.stop(...homes);
      expect(pump.run(others[0]!, { ...put('x', client), client })).toMatchObject({ type: 'ok', copies: 0 });
      for (const home of homes) pump.restart(home);
      pump.pass(500);
    }
    for (const home of homes)
      expect(pump.run(home, { ...get('x'), replicas: [home] })).toMatchObject(siblings('ann', 'bob'));
  });

  test.for([
    ['3h', { delivered: 1, expired: 0 }, 1],
    ['1s', { delivered: 0, expired: 1 }, 0],
  ] as const)('a hint for a home that was not yet suspected, kept for %s', ([ttl, counts, keys]) => {
    const pump = new Pump(3, { sloppy: 'on', 'hint-ttl': ttl });
    pump.down.add('n3');
    pump.run('n1', put('x', '1'));
    pump.pass(700);
    pump.restart('n1');
    expect(pump.status('n1').hints.held).toEqual({ n3: 1 });
    pump.pass(2000);
    pump.restart('n3');
    pump.pass(500);
    expect(pump.status('n1').hints).toEqual({ held: {}, created: 1, moved: 0, ...counts });
    expect(pump.status('n3').keys).toBe(keys);
  });
});

test('without a region, a local quorum goes on at every node of the other one', () => {
  const regions = { n1: 'eu', n2: 'eu', n3: 'eu', n4: 'us', n5: 'us' };
  const pump = new Pump(5, { n: 'eu:2,us:2', w: 'local-quorum', r: 'local-quorum' }, { regions });
  pump.pass(10);
  expect(pump.run('n1', { ...put('x', '0'), level: 'each-quorum' })).toMatchObject({ type: 'ok', copies: 4 });
  pump.stop('n4', 'n5');
  for (const node of ['n1', 'n2', 'n3']) {
    expect(pump.run(node, put('x', node))).toMatchObject({ ...siblings(node), copies: 2 });
    for (const level of ['each-quorum', 'quorum'])
      expect(pump.run(node, { ...get('x'), level })).toMatchObject(unavailable);
  }
});

test('a write that is open when the nodes begin to change waits for the new homes too', () => {
  const pump = new Pump(3, { n: '2', w: 'all' });
  const { homes, others } = pump.placesOf('x');
  const outcome = pump.ask(homes[0]!, { ...put('x', '1'), client: 'ann' });
  pump.configure({}, { change: { to: [homes[1]!, ...others], phase: 'copying' } });
  pump.pass(10);
  expect(outcome()).toMatchObject({ type: 'ok', copies: 3 });
});

test.for([
  ['dotted', 2, 2],
  ['vectors', 1, 2],
  ['single', 2, 1],
  ['lww', 1, 1],
] as const)(
  '%s keeps %d of two concurrent writes through one node, and %d through two',
  ([versions, ...kept]) => {
    const counts = ['n1', 'n2'].map((second) => {
      const pump = new Pump(3, { versions });
      pump.ask('n1', { ...put('x', 'a'), client: 'ann' });
      pump.run(second, { ...put('x', 'b'), client: 'bob' });
      return pump.run('n3', get('x'));
    });
    expect(counts).toMatchObject(kept.map((count) => siblings(...['a', 'b'].slice(-count))));
  },
);
