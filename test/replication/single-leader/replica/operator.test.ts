import { describe, expect, test } from 'vitest';
import { at, codes, copies, epoch, get, put, Replicas, sql } from './replicas.ts';

const refusal = (detail: string) => ({
  type: 'refused',
  code: 'unsupported',
  detail: expect.stringContaining(detail),
});
const ok = (position: string) => ({ type: 'ok', at: at(position) });

test('only a leader changes settings or holds writes back, and it checks the settings', () => {
  const cluster = new Replicas();
  cluster.forget();
  const notLeader = { type: 'refused', code: 'not-leader', leader: 'n1' };
  expect(cluster.set({ sync: '1' }, 'n2')).toEqual(notLeader);
  expect(cluster.command('n2', { kind: 'hold-writes', forMs: 100 })).toEqual(notLeader);
  expect(cluster.set({ sync: '3' })).toEqual(refusal('sync: expected at most 2'));
  expect(cluster.set({ sync: '1' })).toMatchObject(ok('1@n1/3'));
  expect(cluster.status('n2')).toMatchObject({ settings: { sync: '1' }, settingsAt: 3 });
  expect(cluster.events('config')).toEqual([expect.stringContaining('0 n1 config sync=1 ')]);
});

describe('a promotion', () => {
  test.for([
    { epoch: '4@n3', answer: refusal('the epoch 4@n3 belongs to another disk') },
    { epoch: '2@n2', answer: refusal('it already knows the epoch 3@n2') },
    { epoch: '3@n2', answer: ok('3@n2/3') },
  ])('of a node that has voted for 3@n2 under the epoch $epoch is $answer.type', (row) => {
    const cluster = new Replicas();
    cluster.request('n2', { ...get(), epochSeen: epoch('3@n2') });
    expect(cluster.command('n2', { kind: 'promote', epoch: epoch(row.epoch) })).toMatchObject(row.answer);
  });

  test('does not begin an epoch twice', () => {
    expect(new Replicas().promote('n1', 1)).toEqual(refusal('it already knows the epoch 1@n1'));
  });

  test.for([
    { settings: {}, answer: ok('2@n2/3'), status: { settingsAt: 2, settings: { sync: 'none' } } },
    { settings: { sync: '1' }, answer: ok('2@n2/3'), status: { settingsAt: 4, settings: { sync: '1' } } },
    { settings: { sync: '3' }, answer: refusal('sync: expected at most 2'), status: { role: 'follower' } },
  ])('logs the settings $settings only if they are new and valid', ({ settings, answer, status }) => {
    const cluster = new Replicas();
    expect(cluster.command('n2', { kind: 'promote', epoch: epoch('2@n2'), settings })).toMatchObject(answer);
    expect(cluster.status('n2')).toMatchObject(status);
  });

  test('under quorum failover logs no members', () => {
    const cluster = new Replicas({ failover: 'quorum' });
    cluster.promote('n2', 2);
    expect(cluster.end('n2')).toBe('2@n2/3');
  });

  test('is not stopped by a sync that names a node that is gone', () => {
    const cluster = new Replicas({ failover: 'quorum', sync: 'n1' });
    cluster.stop('n1');
    cluster.setMembers('n2', 'n3');
    expect(cluster.command('n2', { kind: 'promote', epoch: epoch('2@n2'), imposedVoters: [] })?.type).toBe(
      'ok',
    );
  });

  test('is refused by a disk that does not vote yet', () => {
    const cluster = new Replicas({ failover: 'quorum' });
    cluster.wipe('n3');
    expect(cluster.promote('n3', 2)).toEqual(refusal('its disk does not vote yet'));
  });

  test('is refused by a halted node before it asks for votes', () => {
    const cluster = new Replicas({ failover: 'quorum' });
    cluster.request('n1', sql());
    expect(cluster.promote('n2', 2)).toEqual(refusal('it has halted at 1@n1/3'));
  });

  test.for([
    { failover: 'manual', answer: refusal('it has halted at 1@n1/3') },
    { failover: 'quorum', answer: { code: 'no-quorum' } },
  ])('under failover=$failover fails if the rest of the log does not fit', ({ failover, answer }) => {
    const cluster = new Replicas({ failover, sync: 'all', apply: 'committed' });
    cluster.stop('n3');
    cluster.request('n1', sql());
    expect(cluster.promote('n2', 2)).toMatchObject(answer);
  });
});

describe('a promise', () => {
  test.for([
    { promise: '1@n3', answer: refusal('it already knows the epoch 2@n3'), promised: '1@n1' },
    { promise: '2@n3', answer: ok('1@n1/2'), promised: '2@n3' },
  ])('of $promise is $answer.type at a follower that has voted for 2@n3', ({ promise, answer, promised }) => {
    const cluster = new Replicas();
    cluster.request('n2', { ...get(), epochSeen: epoch('2@n3') });
    expect(cluster.command('n2', { kind: 'promise', epoch: epoch(promise), at: null })).toMatchObject(answer);
    expect(cluster.status('n2').epoch).toEqual(epoch(promised));
  });

  test('of its own epoch leaves a follower with its leader', () => {
    const cluster = new Replicas();
    cluster.command('n2', { kind: 'promise', epoch: epoch('1@n1'), at: null });
    expect(cluster.status('n2').leader).toBe('n1');
  });

  test.for([
    { holds: [100], afterMs: 99, end: '1@n1/2', role: 'follower' },
    { holds: [100], afterMs: 100, end: '1@n1/2', role: 'leader' },
    { holds: [100], afterMs: 0, end: '1@n1/1', role: 'leader' },
    { holds: [100], afterMs: 0, end: null, role: 'leader' },
    { holds: [100, 0], afterMs: 0, end: '1@n1/2', role: 'leader' },
  ])('ends a leadership only while writes are held and the log ends where it did: %j', (row) => {
    const cluster = new Replicas();
    for (const forMs of row.holds) cluster.command('n1', { kind: 'hold-writes', forMs });
    cluster.pause(row.afterMs);
    const answer = cluster.command('n1', {
      kind: 'promise',
      epoch: epoch('2@n2'),
      at: row.end === null ? null : at(row.end),
    });
    expect([answer?.type, cluster.status('n1').role]).toEqual([
      row.role === 'leader' ? 'refused' : 'ok',
      row.role,
    ]);
  });
});

describe('during a switchover', () => {
  const heldEvents = ['writes-held', 'writes-resumed'];

  function hold(): Replicas {
    const cluster = new Replicas();
    cluster.command('n1', { kind: 'hold-writes', forMs: 200 });
    return cluster;
  }

  function stepDown(cluster: Replicas): void {
    cluster.command('n1', { kind: 'promise', epoch: epoch('2@n2'), at: at('1@n1/2') });
  }

  test.for([
    { forMs: 250, resumedAtMs: 300 },
    { forMs: 0, resumedAtMs: 50 },
  ])(
    'writes wait, and what follows them, until a second hold of $forMs ms is over',
    ({ forMs, resumedAtMs }) => {
      const cluster = hold();
      const answers = [get(), put(), get()].map((request) => cluster.request('n1', request));
      cluster.run(50);
      expect([codes(...answers), cluster.status('n1').holding]).toEqual(['ok waiting waiting', true]);
      cluster.command('n1', { kind: 'hold-writes', forMs });
      cluster.runTo(300);
      expect(answers[2]!()).toMatchObject({ result: { value: '1' } });
      cluster.command('n1', { kind: 'hold-writes', forMs: 0 });
      expect(cluster.status('n1').holding).toBe(false);
      expect(cluster.events(...heldEvents)).toEqual([
        '0 n1 writes-held at=1@n1/2 forMs=200',
        `${resumedAtMs} n1 writes-resumed waited=2`,
      ]);
    },
  );

  test.for([
    { request: put(), answer: 'not-leader' },
    { request: copies('1@n1/2', 1), answer: 'not-leader' },
    { request: get(), answer: 'ok' },
  ])('the old leader holds a $request.op.kind until it follows the next one', ({ request, answer }) => {
    const cluster = hold();
    stepDown(cluster);
    const held = cluster.request('n1', request);
    cluster.delay('n2', 'n1', 10, 'append');
    cluster.promote('n2', 2);
    expect(codes(held)).toBe('waiting');
    cluster.run(10);
    expect([codes(held), cluster.events('writes-resumed')]).toEqual([answer, []]);
  });

  test('the old leader refuses a write as soon as it knows the next one', () => {
    const cluster = hold();
    stepDown(cluster);
    cluster.cut('n2', 'n1', 'append');
    cluster.promote('n2', 2);
    expect([put(), copies('1@n1/2', 1), get()].map((one) => cluster.ask('n1', one))).toEqual([
      'not-leader',
      'not-leader',
      'waiting',
    ]);
  });

  test('a leader that has only voted serves reads, and holds the rest until its time is over', () => {
    const cluster = hold();
    cluster.request('n1', { ...get(), epochSeen: epoch('2@n2') });
    const answers = [get(), copies('1@n1/2', 1), put()].map((request) => cluster.request('n1', request));
    expect(codes(...answers)).toBe('ok waiting waiting');
    cluster.run(200);
    expect([codes(...answers), cluster.events('writes-resumed')]).toEqual(['ok fenced fenced', []]);
  });

  test('the old leader carries the writes out itself if it leads the next epoch', () => {
    const cluster = hold();
    const write = cluster.request('n1', put());
    stepDown(cluster);
    cluster.promote('n1', 3);
    expect(write()).toMatchObject(ok('3@n1/4'));
    expect(cluster.events('writes-resumed')).toEqual([]);
  });
});
