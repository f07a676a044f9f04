import { describe, expect, test } from 'vitest';
import { hash48 } from '../../../../src/lib/hash.ts';
import type { Request } from '../../../../src/replication/requests/request.ts';
import { at, codes, copies, get, put, Replicas, sql } from './replicas.ts';

const identified: Request = { ...put(), client: 'alice', seq: 1 };
const failedSwap: Request = { op: { kind: 'cas', key: 'x', expected: 'other', value: '2' } };

describe('a write', () => {
  test.for([
    { sync: 'none', answer: { type: 'ok', copies: 1 } },
    { sync: '1', answer: { type: 'ok', copies: 2 } },
    { sync: 'majority', answer: { type: 'ok', copies: 2 } },
    { sync: 'n3', answer: { type: 'unknown', code: 'not-replicated', copies: 2 } },
    { sync: 'all', answer: { type: 'unknown', code: 'not-replicated', copies: 2 } },
  ])('under sync=$sync is $answer.type while n3 is down', ({ sync, answer }) => {
    const cluster = new Replicas({ sync, 'write-timeout': '50ms' });
    cluster.stop('n3');
    const write = cluster.request('n1', put());
    cluster.run(50);
    expect(write()).toMatchObject({ ...answer, at: at('1@n1/3') });
  });

  test('has its own write-timeout, and so has its repetition', () => {
    const cluster = new Replicas({ sync: '1', 'write-timeout': '250ms' });
    cluster.isolate('n1');
    const writes = [identified, put(), put()].map((request, i) => {
      cluster.runTo(30 * i);
      return cluster.request('n1', request);
    });
    cluster.runTo(260);
    writes.push(cluster.request('n1', identified));
    const pendingAt = (ms: number): number => {
      cluster.runTo(ms);
      return cluster.status('n1').pending;
    };
    expect([279, 280, 309, 310, 509, 510].map(pendingAt)).toEqual([3, 2, 2, 1, 1, 0]);
    expect(writes.map((write) => write())).toMatchObject([3, 4, 5, 3].map((index) => ({ at: { index } })));
    expect(cluster.events('write-unknown')[0]).toBe(
      '250 n1 write-unknown at=1@n1/3 code=not-replicated copies=1',
    );
  });

  test('that is repeated waits for its first entry, and not for later ones', () => {
    const cluster = new Replicas({ sync: '1' }, 2);
    cluster.cut('n2', 'n1');
    const first = cluster.request('n1', identified);
    const ack = cluster.last('n2', 'n1', 'ack');
    const [later, repeated] = [cluster.request('n1', put('y')), cluster.request('n1', identified)];
    expect(codes(first, later, repeated)).toBe('waiting waiting waiting');
    cluster.deliver('n2', 'n1', ack);
    expect(codes(first, later, repeated)).toBe('ok waiting ok');
    expect(cluster.request('n1', identified)()).toEqual(first());
  });

  test.for([{ client: 'alice' }, { seq: 1 }])('with only %j has no idempotency key', (part) => {
    const cluster = new Replicas();
    cluster.request('n1', { ...put(), ...part }, { ...put(), ...part });
    expect(cluster.last('n1', 'n2', 'append').entries.map(({ writes }) => writes)).toEqual([
      undefined,
      undefined,
    ]);
  });

  test('that changes nothing still waits for the rule to cover what it saw', () => {
    const cluster = new Replicas({ sync: '1', 'write-timeout': '50ms' });
    cluster.isolate('n1');
    const swap = cluster.request('n1', put(), failedSwap);
    cluster.run(50);
    expect(swap()).toEqual({ type: 'unknown', code: 'not-replicated', at: at('1@n1/3'), copies: 1 });
  });

  test('that the store refuses makes no entry, and waits for no follower', () => {
    const cluster = new Replicas({ sync: '1' });
    cluster.request('n1', put('x', 'text'));
    cluster.isolate('n1');
    const refused = cluster.request('n1', { op: { kind: 'incr', key: 'x', by: '1' } });
    expect(refused()).toStrictEqual({ type: 'refused', code: 'not-an-integer' });
    expect(cluster.end('n1')).toBe('1@n1/3');
  });

  test.for([
    {
      publish: 'all',
      logged: [
        { rows: [['secret']], more: false, changed: 1 },
        { rows: [], more: false },
      ],
    },
    {
      publish: 'users.id',
      logged: [
        { rows: [], more: true, changed: 1 },
        { rows: [], more: false },
      ],
    },
  ])('under publish=$publish logs no rows that followers must not get', ({ publish, logged }) => {
    const cluster = new Replicas({ log: 'trigger', publish });
    const statements = [[['secret']], []].map((rows) => ({ columns: ['a'], rows, more: false, changed: 1 }));
    cluster.sqlResult = { kind: 'sql', statements, warnings: [] };
    const answer = cluster.request('n1', identified, { ...sql(), client: 'alice', seq: 2 });
    expect(answer()).toMatchObject({ result: { statements } });
    expect(cluster.last('n1', 'n2', 'append').entries).toMatchObject([
      { writes: [{ result: { kind: 'written' } }] },
      { writes: [{ result: { statements: logged } }] },
    ]);
  });
});

describe('a read at the leader', () => {
  test.for([
    { level: 'local', covered: 'ok ok ok', uncovered: 'ok ok waiting' },
    { level: 'durable', covered: 'ok ok ok', uncovered: 'waiting ok waiting' },
    { level: 'barrier', covered: 'waiting ok waiting', uncovered: 'waiting ok waiting' },
  ])(
    'under read-level=$level: a read, a local read and a failed swap without followers',
    ({ level, ...expected }) => {
      const cluster = new Replicas({ sync: '1', 'read-level': level });
      cluster.isolate('n1');
      const askAll = (): string =>
        [get(), { ...get(), local: true } as const, failedSwap]
          .map((one) => cluster.ask('n1', one))
          .join(' ');
      const covered = askAll();
      cluster.request('n1', put());
      expect({ covered, uncovered: askAll() }).toEqual(expected);
    },
  );

  test('is answered once the rule covers what it saw, or refused after write-timeout', () => {
    const cluster = new Replicas({ sync: '1', 'read-level': 'durable', 'write-timeout': '50ms' }, 2);
    cluster.cut('n2', 'n1');
    cluster.request('n1', put());
    const ack = cluster.last('n2', 'n1', 'ack');
    const reads = [10, 20].map((ms) => {
      cluster.runTo(ms);
      return cluster.request('n1', get());
    });
    cluster.request('n1', put('x', '2'));
    reads.push(cluster.request('n1', get()));
    cluster.runTo(59);
    expect(codes(...reads)).toBe('waiting waiting waiting');
    cluster.runTo(60);
    cluster.deliver('n2', 'n1', ack);
    expect(codes(...reads)).toBe('no-quorum ok waiting');
    expect(reads[1]!()).toEqual({
      type: 'ok',
      at: at('1@n1/3'),
      copies: 1,
      result: { kind: 'value', value: '1' },
    });
  });

  test('under read-level=durable needs no answer to a heartbeat', () => {
    const cluster = new Replicas({ 'read-level': 'durable' });
    cluster.isolate('n1');
    cluster.start('n1');
    expect(cluster.ask('n1', get())).toBe('ok');
  });

  test('sends a barrier at once, and the reads that come meanwhile share the next one', () => {
    const cluster = new Replicas({ 'read-level': 'barrier' });
    cluster.delay('*', 'n1', 10);
    cluster.forget();
    const reads = [get(), get(), failedSwap].map((request) => {
      cluster.run(2);
      return cluster.request('n1', request);
    });
    cluster.runTo(12);
    expect(codes(...reads)).toBe('ok waiting waiting');
    cluster.runTo(99);
    expect(reads.map((read) => read())).toMatchObject([{ copies: 1 }, { copies: 1 }, { copies: 3 }]);
    expect(cluster.sentAt('n1', 'n2', 'heartbeat')).toEqual([2, 12]);
  });

  test.for(['local', 'barrier'])('under read-level=%s gets the refusal of a query at once', (level) => {
    const cluster = new Replicas({ 'read-level': level });
    cluster.isolate('n1');
    expect(cluster.request('n1', { op: { kind: 'tables' } })()).toEqual({
      type: 'refused',
      code: 'unsupported',
      detail: 'a simulated disk has no tables',
    });
  });

  test('gets the result of a query with the position of the state', () => {
    const cluster = new Replicas();
    const result = cluster.sqlResult;
    Object.assign(cluster.store('n1').state, { query: () => ({ ok: true, result }) });
    const answer = cluster.request('n1', { op: { kind: 'query', sql: 'SELECT 1' } });
    expect(answer()).toEqual({ type: 'ok', at: at('1@n1/2'), copies: 1, result });
  });
});

test.for([
  { position: '1@n1/3', count: 2, early: 'ok', found: 2 },
  { position: '1@n1/3', count: 3, early: 'waiting', found: 2 },
  { position: '1@n2/2', count: 1, early: 'waiting', found: 0 },
])('a wait for $count copies of $position ends with $found, at its timeout at the latest', (row) => {
  const cluster = new Replicas({ sync: 'all' });
  cluster.stop('n3');
  cluster.request('n1', put());
  const wait = cluster.request('n1', copies(row.position, row.count, 50));
  cluster.run(49);
  expect(codes(wait)).toBe(row.early);
  cluster.run(1);
  expect(wait()).toMatchObject({ result: { kind: 'count', count: row.found } });
});

test('a leader that steps down leaves its writes unknown, and refuses what else waits', () => {
  const cluster = new Replicas({ sync: '1', 'read-level': 'durable' });
  cluster.cut('n1', '*');
  const waiting = [put(), get(), copies('1@n1/3', 2)].map((request) => cluster.request('n1', request));
  cluster.promote('n2', 2);
  expect(codes(...waiting)).toBe('stepped-down fenced fenced');
});

describe('the deletion of an absent key', () => {
  const del = (...keys: readonly string[]): Request => ({ op: { kind: 'del', keys } });

  test('is reported once, and only after a failover, which may have lost the key', () => {
    const cluster = new Replicas();
    cluster.request('n1', put('present'), del('early'));
    cluster.promote('n2', 2);
    cluster.request('n2', del('absent'), del('absent', 'present'));
    expect(cluster.events('deleted-absent')).toEqual([
      `0 n2 deleted-absent key=absent hash=${hash48('absent')} after=2@n2/4`,
    ]);
  });

  test('is reported for 200 keys, and one event without a key stands for all others', () => {
    const cluster = new Replicas({}, 1);
    cluster.promote('n1', 2);
    cluster.request('n1', del(...Array.from({ length: 203 }, (_, i) => `k${i + 1}`)));
    expect(cluster.events('deleted-absent').slice(199)).toEqual([
      expect.stringContaining('key=k200 '),
      expect.stringContaining('key=null hash=null'),
    ]);
  });
});
