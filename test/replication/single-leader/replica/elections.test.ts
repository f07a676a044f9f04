import { describe, expect, test } from 'vitest';
import type { Polled } from '../../../../src/replication/single-leader/message.ts';
import { at, codes, epoch, put, Replicas, sql } from './replicas.ts';

const failoverEvents = ['failover-detected', 'voted', 'failover-chosen', 'promoted', 'failover-reconfigured'];

/** n2 is alone, has just missed its leader for a timeout, and polls the others. */
function polling(failover: string, count = 3): Replicas {
  const cluster = new Replicas({ failover, 'election-timeout': '500ms' }, count);
  cluster.stop('n1', 'n3', 'n4', 'n5');
  cluster.run(500);
  return cluster;
}

/** Answers the newest poll of n2, by default as a follower with the same log that has missed the leader too. */
function answerPoll(cluster: Replicas, from: string, answer: Partial<Polled> = {}): void {
  const { round, last } = cluster.last('n2', 'n3', 'poll');
  const usual = { round, last, wouldVote: true, mayStand: true, leads: false, voted: epoch('1@n1') };
  cluster.deliver(from, 'n2', { class: 'polled', ...usual, ...answer });
}

describe('a follower that hears no leader', () => {
  test.for([
    { failover: 'manual', events: [] },
    {
      failover: 'naive',
      events: [
        '500 n2 failover-detected leader=n1 epoch=1@n1 ms=500',
        '500 n3 failover-detected leader=n1 epoch=1@n1 ms=500',
        '900 n2 failover-chosen epoch=2@n2 from=1@n1 by=naive votes=null ms=400',
        '900 n2 promoted epoch=2@n2 at=2@n2/3 after=1@n1/2',
        '900 n2 failover-reconfigured epoch=2@n2 followers=n3 ms=0',
      ],
    },
    {
      failover: 'quorum',
      events: [
        '500 n2 failover-detected leader=n1 epoch=1@n1 ms=500',
        '500 n3 voted for=n2 epoch=2@n2',
        '500 n2 failover-chosen epoch=2@n2 from=1@n1 by=quorum votes=2 ms=0',
        '500 n2 promoted epoch=2@n2 at=2@n2/3 after=1@n1/2',
        '500 n2 failover-reconfigured epoch=2@n2 followers=n3 ms=0',
      ],
    },
  ])('acts by failover=$failover', ({ failover, events }) => {
    const cluster = new Replicas({ failover, 'election-timeout': '500ms' });
    cluster.stop('n1');
    cluster.forget();
    cluster.run(1000);
    expect(cluster.events(...failoverEvents)).toEqual(events);
    expect(['n2', 'n3'].map((node) => cluster.status(node).candidate)).toEqual([false, false]);
  });

  test('repeats its poll with each heartbeat interval, and begins a new round with each timeout', () => {
    const cluster = polling('quorum');
    cluster.run(500);
    const polls = cluster.sent('n2', 'n3', 'poll');
    expect(polls.map(({ atMs }) => atMs)).toEqual([500, 600, 700, 800, 900, 1000, 1000]);
    expect(new Set(polls.map(({ round }) => round)).size).toBe(2);
    expect(cluster.events('failover-detected')).toHaveLength(1);
    expect(cluster.status('n2')).toMatchObject({ candidate: true, voted: epoch('1@n1') });
  });

  test('does not stand with an empty log', () => {
    const cluster = new Replicas({ failover: 'naive', 'election-timeout': '300ms' }, 2);
    cluster.stop('n1');
    cluster.wipe('n2');
    cluster.run(300);
    expect(cluster.status('n2')).toMatchObject({ candidate: false, takeover: null });
  });

  test('finishes its naive wait, even if that is longer than a timeout', () => {
    const cluster = new Replicas({ failover: 'naive', 'election-timeout': '300ms' }, 2);
    cluster.stop('n1');
    cluster.run(700);
    const takeover = {
      from: epoch('1@n1'),
      by: 'naive',
      detectionMs: 300,
      choiceMs: 400,
      reconfigurationMs: 0,
    };
    expect(cluster.status('n2').takeover).toEqual(takeover);
  });

  test.for([
    ['a heartbeat', (cluster: Replicas) => cluster.run(100)],
    ['other settings', (cluster: Replicas) => cluster.set({ failover: 'manual' })],
    [
      'a later epoch',
      (cluster: Replicas) => cluster.command('n2', { kind: 'promise', epoch: epoch('2@n3'), at: null }),
    ],
  ] as const)('withdraws after %s', ([, overtake]) => {
    const cluster = new Replicas({ failover: 'quorum', 'election-timeout': '300ms' });
    cluster.cut('n1', 'n2', 'heartbeat');
    cluster.run(300);
    cluster.heal();
    expect(cluster.status('n2').candidate).toBe(true);
    overtake(cluster);
    cluster.turn('n2', { type: 'timer', name: 'campaign' });
    expect(cluster.status('n2').candidate).toBe(false);
  });

  test.for(['naive', 'quorum'])('under failover=%s does not lead if it cannot apply its log', (failover) => {
    const cluster = new Replicas({ failover, sync: 'all', apply: 'committed', 'election-timeout': '300ms' });
    cluster.cut('n1', 'n3', 'append');
    cluster.request('n1', sql());
    cluster.stop('n1');
    cluster.run(700);
    expect(cluster.status('n2')).toMatchObject({ role: 'follower', halt: { cause: 'misfit' } });
  });
});

describe('a naive candidate', () => {
  test.for([
    ['a leader of its epoch', 'n1', { leads: true, mayStand: false }, null],
    ['a leader of an older epoch', 'n3', { leads: true, voted: epoch('0@n3'), last: at('1@n1/9') }, '2@n2'],
    ['a longer log', 'n3', { last: at('1@n1/3') }, null],
    ['a longer log that may not stand', 'n3', { last: at('1@n1/3'), mayStand: false }, '2@n2'],
    ['a longer log in another round', 'n3', { last: at('1@n1/3'), round: -1 }, '2@n2'],
    ['an equal log and a lower number', 'n1', {}, null],
    ['an equal log and a higher number', 'n3', {}, '2@n2'],
    ['a shorter log and a lower number', 'n1', { last: at('1@n1/1') }, '2@n2'],
    ['a higher vote', 'n3', { voted: epoch('7@n3') }, '8@n2'],
  ] as const)('gives way only to a better node: %s', ([, from, answer, led]) => {
    const cluster = polling('naive');
    answerPoll(cluster, from, answer);
    cluster.run(400);
    const expected = led === null ? { role: 'follower' } : { role: 'leader', epoch: epoch(led) };
    expect(cluster.status('n2')).toMatchObject(expected);
    expect(cluster.sent('n2', 'n3', 'ask-vote')).toEqual([]);
  });

  test('does not count itself as a majority, even if it is one', () => {
    const cluster = new Replicas({ failover: 'naive', 'election-timeout': '300ms' }, 1);
    cluster.request('n1', { ...put(), epochSeen: epoch('2@n2') });
    cluster.run(699);
    expect(cluster.status('n1')).toMatchObject({ candidate: true, voted: epoch('2@n2') });
  });

  test.for([
    { n3: 'follows', event: '1000 n2 failover-reconfigured epoch=2@n2 followers=n3 ms=100' },
    { n3: 'is suspected', event: '1500 n2 failover-reconfigured epoch=2@n2 followers= ms=600' },
  ])('has reconfigured the cluster when each node that answered its poll $n3', ({ n3, event }) => {
    const cluster = polling('naive');
    answerPoll(cluster, 'n3');
    cluster.run(400);
    expect(cluster.status('n2').takeover).toMatchObject({ reconfigurationMs: null });
    if (n3 === 'follows') cluster.start('n3');
    cluster.run(700);
    expect(cluster.events('failover-reconfigured')).toEqual([event]);
  });
});

describe('a candidate under quorum failover', () => {
  test('asks for votes once a majority of the voting disks would vote, and leads once they have', () => {
    const cluster = polling('quorum', 5);
    const ballot = epoch('2@n2');
    const vote = (from: string, given = ballot): void =>
      cluster.deliver(from, 'n2', { class: 'vote', ballot: given });
    answerPoll(cluster, 'n3');
    answerPoll(cluster, 'n4.2');
    answerPoll(cluster, 'n5', { wouldVote: false, last: at('1@n1/3') });
    vote('n1', epoch('1@n1'));
    expect(cluster.sent('n2', 'n3', 'ask-vote')).toEqual([]);

    answerPoll(cluster, 'n4');
    const asked = cluster.last('n2', 'n3', 'ask-vote');
    expect(asked).toEqual({ class: 'ask-vote', ballot, last: at('1@n1/2'), ordered: false });
    vote('n3');
    vote('n4.2');
    vote('n5', epoch('1@n2'));
    expect(cluster.status('n2')).toMatchObject({ role: 'follower', voted: ballot, epoch: epoch('1@n1') });

    vote('n4');
    vote('n5');
    answerPoll(cluster, 'n5');
    expect(cluster.status('n2')).toMatchObject({ role: 'leader', epoch: ballot });
  });

  test('does not vote for itself before the timeout that it promised for the lease is over', () => {
    const cluster = new Replicas({ failover: 'quorum' });
    cluster.set({ 'election-timeout': '300ms' });
    cluster.stop('n1', 'n3');
    cluster.command('n2', { kind: 'promise', epoch: epoch('2@n3'), at: null });
    for (const ms of [300, 999, 1000]) {
      cluster.runTo(ms);
      answerPoll(cluster, 'n3');
    }
    expect(cluster.sentAt('n2', 'n3', 'ask-vote')).toEqual([1000]);
  });

  test('that an operator has named gets its votes while the leader is alive', () => {
    const cluster = new Replicas({ failover: 'quorum' });
    cluster.forget();
    expect(cluster.promote('n2', 2)).toMatchObject({ type: 'ok', at: at('2@n2/3') });
    expect(cluster.events('failover-chosen', 'promoted')).toEqual([
      '0 n2 promoted epoch=2@n2 at=2@n2/3 after=1@n1/2',
    ]);
    expect(cluster.status('n2').takeover).toBeNull();
  });

  test('that an operator has named gives up after two seconds without a majority', () => {
    const cluster = new Replicas({ failover: 'quorum' });
    cluster.stop('n1', 'n3');
    const promotion = cluster.order('n2', { kind: 'promote', epoch: epoch('2@n2') });
    cluster.run(1999);
    expect(codes(promotion)).toBe('waiting');
    cluster.run(1);
    expect([codes(promotion), cluster.status('n2').role]).toEqual(['no-quorum', 'follower']);
  });
});

describe('a voter', () => {
  /** n3 has last heard its leader at the time 0, and has voted for 2@n2. */
  function voter(silentMs: number, isFull: boolean): Replicas {
    const cluster = new Replicas({ 'election-timeout': '300ms' });
    cluster.stop('n1', 'n2');
    cluster.request('n3', { ...put(), epochSeen: epoch('2@n2') });
    cluster.run(silentMs);
    cluster.setDiskFull('n3', isFull);
    return cluster;
  }

  test.for([
    { wouldVote: true },
    { wouldVote: false, silentMs: 299 },
    { wouldVote: false, last: '1@n1/1' },
    { wouldVote: false, isFull: true },
  ])(
    'answers a poll with %j, and changes nothing',
    ({ wouldVote, silentMs = 300, last = '1@n1/2', isFull = false }) => {
      const cluster = voter(silentMs, isFull);
      cluster.deliver('n2', 'n3', { class: 'poll', round: 7, last: at(last) });
      const facts = { round: 7, leads: false, last: at('1@n1/2'), voted: epoch('2@n2') };
      expect(cluster.last('n3', 'n2', 'polled')).toMatchObject({ wouldVote, ...facts });
    },
  );

  test.for([
    { vote: 'new' },
    { vote: 'none', silentMs: 299 },
    { vote: 'new', silentMs: 0, ordered: true },
    { vote: 'none', last: '1@n1/1', ordered: true },
    { vote: 'none', ballot: '1@n2' },
    { vote: 'repeated', ballot: '2@n2' },
    { vote: 'none', isFull: true },
    { vote: 'repeated', ballot: '2@n2', isFull: true },
  ])('answers a request for its vote with %j', (row) => {
    const { vote, silentMs = 300, last = '1@n1/2', ballot = '3@n2', ordered = false, isFull = false } = row;
    const cluster = voter(silentMs, isFull);
    cluster.deliver('n2', 'n3', { class: 'ask-vote', ballot: epoch(ballot), last: at(last), ordered });
    expect(cluster.sent('n3', 'n2', 'vote')).toMatchObject(
      vote === 'none' ? [] : [{ ballot: epoch(ballot) }],
    );
    expect(cluster.events('voted')).toHaveLength(vote === 'new' ? 1 : 0);
    expect(cluster.status('n3').voted).toEqual(epoch(vote === 'new' ? ballot : '2@n2'));
  });

  test('that leads would vote for nobody', () => {
    const cluster = new Replicas({ 'election-timeout': '300ms' }, 2);
    cluster.run(400);
    cluster.deliver('n2', 'n1', { class: 'poll', round: 7, last: at('1@n1/2') });
    expect(cluster.last('n1', 'n2', 'polled')).toMatchObject({
      wouldVote: false,
      mayStand: false,
      leads: true,
    });
  });
});

describe('whether a follower may stand', () => {
  const states = {
    follows: () => undefined,
    'has halted': (cluster: Replicas) => cluster.request('n1', sql()),
    'has a full disk': (cluster: Replicas) => cluster.setDiskFull('n3'),
    'has an empty log': (cluster: Replicas) => cluster.wipe('n3'),
    'is no longer wanted': (cluster: Replicas) =>
      cluster.command('n3', { kind: 'members', nodes: ['n1', 'n2'] }),
    'has a disk that does not vote yet': (cluster: Replicas) => {
      cluster.wipe('n3');
      cluster.run(100);
    },
    'is kept out': (cluster: Replicas) => {
      cluster.cut('n1', 'n2', 'append');
      cluster.request('n1', put());
      cluster.command('n2', { kind: 'promote', epoch: epoch('2@n2'), imposedVoters: [] });
    },
  };

  test.for([
    ['follows', 'naive', true],
    ['has halted', 'naive', false],
    ['has a full disk', 'naive', false],
    ['has an empty log', 'naive', false],
    ['is no longer wanted', 'naive', false],
    ['is no longer wanted', 'quorum', true],
    ['has a disk that does not vote yet', 'quorum', false],
    ['is kept out', 'naive', false],
    ['is kept out', 'quorum', true],
  ] as const)('if it %s, under failover=%s: %s', ([state, failover, mayStand]) => {
    const cluster = new Replicas({ failover, rejoin: 'refuse' });
    states[state](cluster);
    cluster.deliver('n2', 'n3', { class: 'poll', round: 7, last: at('1@n1/2') });
    expect(cluster.last('n3', 'n2', 'polled')).toMatchObject({ mayStand });
  });
});
