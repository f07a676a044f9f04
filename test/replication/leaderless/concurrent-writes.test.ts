import { describe, expect, test } from 'vitest';
import { formatContext } from '../../../src/replication/causality/context.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { Pump } from './pump.ts';
import { contextIn, del, get, put, siblings } from './requests.ts';

describe('concurrent writes', () => {
  const ann = { client: 'ann' };
  const bob = { client: 'bob' };

  test('leave siblings until a client writes what it has read', () => {
    const pump = new Pump(3);
    pump.run('n1', { ...put('cart', 'milk'), ...ann });
    expect(pump.run('n1', { ...put('cart', 'eggs'), ...bob })).toMatchObject(siblings('milk', 'eggs'));
    const read = contextIn(pump.run('n2', get('cart')));
    pump.run('n3', { ...put('cart', 'flour'), ...bob });
    const merged = pump.run('n2', { ...put('cart', 'milk, eggs'), ...ann, ...read });
    expect(merged).toMatchObject(siblings('flour', 'milk, eggs'));
    expect(pump.run('n1', { ...del('cart'), ...read })).toMatchObject({ result: { count: 0 } });
    expect(pump.run('n1', get('cart'))).toMatchObject(siblings('flour', 'milk, eggs'));
  });

  test('of ordinary Redis clients through one node leave one value', () => {
    const pump = new Pump(3);
    const answers = Array.from({ length: 100 }, (_, i) => pump.ask('n1', put('x', String(i))));
    pump.pass(100);
    expect(answers.map((answer) => answer()?.type)).toEqual(answers.map(() => 'ok'));
    expect(pump.run('n2', { ...get('x'), level: 'all' })).toMatchObject(siblings('99'));
  });

  test('have a limit, and a write that has read them all is still possible', () => {
    const pump = new Pump(3);
    const blind = (i: number) => pump.run('n1', { ...put('x', String(i)), client: `c${i}`, seq: 1 });
    for (let i = 0; i < 64; i += 1) expect(blind(i).type).toBe('ok');
    expect(blind(64)).toEqual({ type: 'refused', code: 'too-many-siblings' });
    const read = contextIn(pump.run('n1', get('x')));
    expect(pump.run('n1', { ...put('x', 'all'), ...ann, ...read })).toMatchObject(siblings('all'));
  });

  test('are not covered by a context that names versions which do not exist yet', () => {
    const pump = new Pump(3);
    pump.pass(10);
    const old = { context: formatContext('x', { clusterId: '', seen: [[diskOf('n1'), 6]], hidden: [] }) };
    expect(pump.run('n2', { ...put('x', 'old client'), ...old })).toMatchObject(siblings('old client'));
    pump.pass(10);
    for (const value of ['1', '2']) {
      expect(pump.run('n1', put('x', value))).toMatchObject(siblings(value));
      expect(pump.run('n3', { ...get('x'), level: 'all' })).toMatchObject(siblings(value));
    }
  });

  test('that follow each other under lww leave the last one, although clocks differ a little', () => {
    const pump = new Pump(3, { versions: 'lww' });
    pump.ahead.set('n3', 5);
    pump.run('n3', put('x', 'first'));
    expect(pump.run('n1', put('x', 'second'))).toMatchObject(siblings('second'));
    expect(pump.run('n3', { ...get('x'), level: 'all' })).toMatchObject(siblings('second'));
  });

  test('that follow each other under lww leave the last one, however many come in a millisecond', () => {
    const pump = new Pump(3, { versions: 'lww', w: '1' });
    for (let i = 0; i < 100; i += 1) pump.run('n1', put('x', String(i)));
    expect(pump.run('n3', { ...get('x'), level: 'all' })).toMatchObject(siblings('99'));
  });

  test('keep the value with the newest time under lww, and lose one of a slow clock', () => {
    const pump = new Pump(3, { versions: 'lww' });
    pump.ahead.set('n2', 60_000);
    pump.run('n2', put('x', 'fast clock'));
    expect(pump.run('n1', put('x', 'slow clock'))).toMatchObject(siblings('fast clock'));
    expect(pump.run('n3', { ...get('x'), level: 'all' })).toMatchObject(siblings('fast clock'));
  });
});

describe('a write that reads first', () => {
  test.for([put('x', '2'), del('x')])('needs one home with the level one: $op.kind', (write) => {
    const pump = new Pump(3);
    pump.run('n1', put('x', '1'));
    pump.down.add('n2').add('n3');
    expect(pump.run('n1', { ...write, level: 'one' })).toMatchObject({ type: 'ok', copies: 1 });
  });

  test('finds every value with the level all', () => {
    const pump = new Pump(3, { w: '1', r: '1' });
    pump.down.add('n3');
    pump.run('n1', put('x', '1'));
    pump.pass(10);
    pump.restart('n3');
    expect(pump.run('n3', { ...del('x'), level: 'all' })).toMatchObject({ copies: 3, result: { count: 1 } });
    expect(pump.run('n1', get('x'))).toMatchObject(siblings());
  });

  test('adds no tombstone if the values that its client has seen are gone', () => {
    const pump = new Pump(3);
    const read = contextIn(pump.run('n1', { ...put('x', '1'), client: 'ann' }));
    pump.run('n1', { ...put('x', '2'), client: 'bob' });
    for (const count of [1, 0, 0])
      expect(pump.run('n1', { ...del('x'), ...read })).toMatchObject({ result: { count } });
    expect(pump.status('n1').written).toBe(3);
  });
});

test('a context with the highest counter leaves the partition usable', () => {
  const pump = new Pump(3);
  const context = formatContext('x', { clusterId: '', seen: [[diskOf('n1'), 10 ** 15 - 1]], hidden: [] });
  const answer = pump.run('n1', { ...put('x', '1'), context });
  expect(answer).toMatchObject({ at: { index: expect.toSatisfy((index: number) => index < 10 ** 13) } });
});

test('a large value is sent again only after a slow link would have delivered it', () => {
  const pump = new Pump(3);
  pump.pass(10);
  pump.copies = ({ message }) => (message.class === 'store' ? 0 : 1);
  const answer = pump.ask('n1', put('x', 'v'.repeat(60_000)));
  pump.pass(2500);
  expect(pump.sent.filter(({ message }) => message.class === 'store')).toHaveLength(2);
  pump.copies = () => 1;
  pump.pass(1500);
  expect(answer()).toMatchObject({ type: 'ok' });
});

test('under lww, a deletion that loses counts no key', () => {
  const pump = new Pump(3, { versions: 'lww' });
  pump.ahead.set('n2', 60_000);
  pump.run('n2', put('x', '1'));
  expect(pump.run('n1', del('x'))).toMatchObject({ result: { count: 0 } });
});
