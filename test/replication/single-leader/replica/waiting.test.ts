import { describe, expect, test } from 'vitest';
import type { Request } from '../../../../src/replication/requests/request.ts';
import { at, codes, copies, get, put, Replicas } from './replicas.ts';

const after = (request: Request, position: string, waitMs = 500): Request => ({
  ...request,
  after: [at(position)],
  waitMs,
});

describe('a request that names a position', () => {
  test('waits until its own deadline, in whichever order the deadlines come', () => {
    const cluster = new Replicas();
    const reads = [30, 10, 20].map((waitMs) => cluster.request('n2', after(get(), '1@n1/3', waitMs)));
    cluster.run(10);
    expect(codes(...reads)).toBe('waiting behind waiting');
    cluster.run(10);
    cluster.request('n1', put());
    expect(codes(...reads)).toBe('ok behind behind');
  });

  test.for([
    { node: 'n1', request: put(), answer: 'behind' },
    { node: 'n1', request: get(), answer: 'waiting' },
    { node: 'n1', request: copies('1@n1/2', 1), answer: 'ok' },
    { node: 'n2', request: put(), answer: 'not-leader' },
  ])('is $answer if it is a $request.op.kind and $node lacks the entry', ({ node, request, answer }) => {
    expect(new Replicas().ask(node, after(request, '1@n1/3'))).toBe(answer);
  });

  test('is told at once that the entry is lost', () => {
    const cluster = new Replicas();
    cluster.promote('n2', 2);
    expect(cluster.request('n3', after(get(), '1@n1/3'))()).toEqual({
      type: 'refused',
      code: 'write-lost',
      lost: { token: at('1@n1/3'), forkedAt: at('1@n1/2') },
    });
  });

  test('waits at an empty disk until the snapshot is installed', () => {
    const cluster = new Replicas();
    cluster.request('n1', put());
    cluster.wipe('n3');
    const read = cluster.request('n3', after(get(), '1@n1/3'));
    cluster.run(100);
    expect(read()).toMatchObject({ type: 'ok', result: { value: '1' } });
  });
});

describe('while a transaction is open', () => {
  const hold: Request = { op: { kind: 'sql', sql: 'A', holdMs: 50 } };
  const size: Request = { op: { kind: 'size' } };

  test.for([
    { request: get('x'), answer: 'waiting' },
    { request: get('y'), answer: 'ok' },
    { request: size, answer: 'waiting' },
    { request: { ...get('x'), local: true } as const, answer: 'ok' },
    { request: copies('1@n1/2', 1), answer: 'ok' },
  ])(
    'a read waits only behind a write that it could see: a $request.op.kind is $answer (%#)',
    ({ request, answer }) => {
      const cluster = new Replicas();
      cluster.request('n1', hold);
      expect([cluster.ask('n1', request), cluster.status('n1').openTransactions]).toEqual(['ok', 1]);
      cluster.request('n1', put('x'));
      expect(cluster.ask('n1', request)).toBe(answer);
      expect(cluster.events('transaction-open')).toEqual([
        '0 n1 transaction-open forMs=50 order=execution sql=A',
      ]);
    },
  );

  test.for([{ client: 'alice' }, { seq: 1 }, { client: 'alice', seq: 1 }])(
    'with %j, it is not yet in the log',
    (key) => {
      expect(new Replicas().ask('n1', { ...hold, ...key })).toBe('waiting');
    },
  );

  test('a follower opens none', () => {
    const cluster = new Replicas();
    expect([cluster.ask('n2', hold), cluster.events('transaction-open')]).toEqual(['not-leader', []]);
  });

  test('COMMIT is a statement like any other once it has ended', () => {
    const cluster = new Replicas();
    cluster.request('n1', hold);
    cluster.run(50);
    cluster.request('n1', { op: { kind: 'sql', sql: 'COMMIT' } });
    expect(cluster.ran).toEqual(['sql A', 'sql COMMIT']);
  });

  test('a copy under snapshot=locking delays its commit, which still goes first', () => {
    const cluster = new Replicas({ snapshot: 'locking' });
    cluster.request('n1', put());
    cluster.run(90);
    cluster.request('n1', hold, put());
    cluster.delay('n1', 'n3', 50, 'snapshot');
    cluster.wipe('n3');
    cluster.runTo(149);
    expect(cluster.ran).toEqual(['put']);
    cluster.runTo(150);
    expect(cluster.ran).toEqual(['put', 'sql A', 'put']);
  });
});
