import { describe, expect, test } from 'vitest';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { ClusterReport, SeenNode, ShardReport } from '../../../src/replication/status/observer.ts';
import {
  unknownLag,
  type LogReplicaReport,
} from '../../../src/replication/single-leader/observer/replica-view.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import {
  createObserver,
  lookAtNodes,
  lookAfter,
  note,
  playRound,
  seen,
  silent,
  type Replica,
  type Round,
} from './rounds.ts';
import { epochOf, followerOf, leaderOf, statusOf, takenOver } from './statuses.ts';

const e1 = epochOf(1, 'n1');
const e2 = epochOf(2, 'n2');
const leader = statusOf([[e1, 9]], { role: 'leader', leader: 'n1' });
const follower = statusOf([[e1, 9]], { leader: 'n1' });
const newer = statusOf(
  [
    [e1, 5],
    [e2, 6],
  ],
  { role: 'leader' },
);

function lookAt(...replicas: readonly Replica[]): ClusterReport {
  return lookAtNodes(replicas.map((one, i) => seen(`n${i + 1}`, one)));
}

function shardOf(...replicas: readonly Replica[]): ShardReport {
  return lookAt(...replicas).shards[0]!;
}

function replicaOf(report: ShardReport, id: NodeId): LogReplicaReport {
  return report.replicas[id] as LogReplicaReport;
}

describe('leaders and replicas', () => {
  test('of a healthy cluster', () => {
    const { cluster, shards, facts, notes } = lookAt(leader, follower, follower);
    expect(cluster['leaders']).toEqual([
      { id: 'n1', shard: 0, newest: true, epoch: { number: 1, node: 'n1', disk: 1, text: '1@n1' } },
    ]);
    expect(cluster['lost']).toMatchObject({ acknowledged: 0, perhaps: 0, unseen: [] });
    expect([facts, notes]).toEqual([{ epoch: '1@n1' }, []]);
    expect(shards).toMatchObject([
      {
        contents: 'equal',
        difference: '',
        missing: null,
        writers: ['n1'],
        lastWriter: null,
        writes: 9,
        findings: [{ level: 'good', node: null, text: 'n1 leads epoch 1@n1' }],
      },
    ]);
    expect(replicaOf(shards[0]!, 'n2')).toMatchObject({
      role: 'follower',
      behind: 0,
      troubles: [],
      received: { number: 1, node: 'n1', index: 9, text: '1@n1/9' },
      digest: { at: '1@n1/9', value: '00000000002a' },
      lag: { entries: 0, forked: false },
    });
  });

  test('two leaders: the higher epoch is the newest and comes first', () => {
    const { cluster, shards } = lookAt(leader, newer);
    expect(cluster['leaders']).toMatchObject([
      { id: 'n2', newest: true },
      { id: 'n1', newest: false },
    ]);
    expect(replicaOf(shards[0]!, 'n1')).toMatchObject({
      behind: 1,
      troubles: ['forked'],
      lag: { entries: 1, forked: true },
    });
    expect(shards[0]!.writers).toEqual(['n2']);
  });

  test('without a leader that answers, lag is not known, and the furthest log is the measure', () => {
    const { cluster, shards } = lookAt(null, follower, statusOf([[e1, 7]]));
    expect(cluster['leaders']).toEqual([]);
    expect(Object.keys(shards[0]!.replicas)).toEqual(['n2', 'n3']);
    expect(replicaOf(shards[0]!, 'n3')).toMatchObject({ behind: 2, lag: unknownLag });
    expect(replicaOf(shards[0]!, 'n2')).toMatchObject({
      behind: 0,
      lag: unknownLag,
      received: { index: 9 },
    });
    expect(shards[0]).toMatchObject({ writers: [], lastWriter: 'n1', writes: null });
    expect(shardOf(statusOf([])).lastWriter).toBeNull();
  });

  test('selectors: a minority has the leader in it, and majorities are counted by all members', () => {
    const behind = statusOf([[e1, 7]]);
    expect(shardOf(follower, newer, behind, null, follower).roles).toEqual({
      leader: ['n2'],
      'leader.old': [],
      followers: ['n1', 'n3', 'n5'],
      follower: ['n1', 'n3', 'n5'],
      lagging: ['n1', 'n3', 'n5'],
      minority: ['n2', 'n1'],
      majority: ['n3', 'n4', 'n5'],
    });
    expect(shardOf(leader, newer).roles).toMatchObject({ leader: ['n2'], 'leader.old': ['n1'] });
  });
});

test('options are the settings of the newest leader’s log, then of the furthest that answers, and never what `up` was given', () => {
  const settings = { sync: 'all' };
  const old = statusOf([[e1, 9]], { role: 'leader', settings: { sync: 'none' } });
  const { options } = lookAt(old, statusOf([[e2, 3]], { role: 'leader', settings }));
  expect(options).toMatchObject({ sync: 'all' });
  const syncOf = (...replicas: readonly Replica[]) => lookAt(...replicas).options['sync'];
  const further = statusOf([[e1, 10]], { settings });
  expect(syncOf(null, follower, further)).toBe('all');
  expect(syncOf(null, follower)).toBe('1');
  expect(syncOf(null)).toBeNull();
  expect(syncOf(statusOf([]))).toBeNull();
  expect(syncOf(statusOf([[e1, 1]], { settingsAt: 0 }))).toBeNull();
});

describe('divergence and lag are never taken for each other', () => {
  const at = (index: number, value: number, chain = 7) => {
    const last = { epoch: e1, index };
    return statusOf([[e1, index]], { digest: { kind: 'rows', at: last, value }, chain });
  };
  const contentsOf = (...replicas: readonly Replica[]) => shardOf(...replicas).contents;

  test('same place, same contents: equal', () => expect(contentsOf(at(9, 42), at(9, 42))).toBe('equal'));
  test('same place, and one store not yet known to hold what its digest says: unknown', () => {
    const [n1, n2] = [seen('n1', at(9, 42)), { ...seen('n2', at(9, 42)), isAudited: false }];
    const report = lookAtNodes([n1, n2]).shards[0]!;
    expect(report).toMatchObject({ contents: 'unknown', difference: 'n2 has yet to check its data' });
    expect(['n1', 'n2'].map((id) => replicaOf(report, id).digest === null)).toEqual([false, true]);
  });
  test('same place, other contents: diverged', () =>
    expect(contentsOf(at(9, 42), at(9, 43))).toBe('diverged'));
  test('another place, other contents: behind', () =>
    expect(contentsOf(at(9, 42), at(8, 43))).toBe('behind'));
  test('another place, same contents: behind', () => expect(contentsOf(at(9, 42), at(8, 42))).toBe('behind'));
  test('entries the leader has not are a fork, not a lag', () => {
    const log = [
      [e1, 8],
      [e2, 9],
    ] as const;
    const leads = statusOf(log, { role: 'leader', epoch: e2 });
    expect(contentsOf(at(9, 42), leads)).toBe('forked');
    expect(contentsOf(at(9, 42), leads, null)).toBe('forked');
    expect(contentsOf(at(8, 42), leads)).toBe('behind');
    const noneLeads = statusOf(log, { role: 'follower', epoch: e2 });
    expect(contentsOf(at(9, 42), noneLeads)).toBe('forked');
  });
  test('two followers diverged, the third is behind: diverged', () => {
    expect(contentsOf(at(9, 1), at(8, 42), at(8, 43))).toBe('diverged');
  });
  test('a node does not answer: unknown, unless the others diverged', () => {
    expect(contentsOf(at(9, 42), at(9, 42), null)).toBe('unknown');
    expect(contentsOf(at(9, 42), at(9, 43), null)).toBe('diverged');
    expect(contentsOf(null)).toBe('unknown');
  });
  test('a state that lags behind its log is compared where it is', () => {
    const applied = { epoch: e1, index: 8 };
    const slow = statusOf([[e1, 9]], { digest: { kind: 'rows', at: applied, value: 43 }, applied });
    expect(contentsOf(slow, at(8, 42))).toBe('diverged');
    expect(contentsOf(slow, at(8, 43), at(9, 42))).toBe('behind');
  });
  test('what differs is said, and the fingerprint changes with the contents only', () => {
    expect(shardOf(at(9, 42), at(8, 42)).difference).toBe('n2 is at 1@n1/8, n1 at 1@n1/9');
    expect(shardOf(at(9, 42), at(9, 43)).difference).toBe('n2 differs from n1 at 1@n1/9: diverged');
    const { fingerprint } = shardOf(at(9, 42), at(9, 42));
    expect(shardOf(at(9, 42), { ...at(9, 42), logBytes: 1, suspects: ['n1'] }).fingerprint).toBe(fingerprint);
    expect(shardOf(at(9, 42), at(9, 43)).fingerprint).not.toBe(fingerprint);
    expect(shardOf(at(9, 42), at(10, 42)).fingerprint).not.toBe(fingerprint);
  });
});

test.for<readonly [missing: string | null, replicas: readonly Replica[]]>([
  ['waiting for an answer of n2, n3', [leader, null, null]],
  ['waiting for a leader', [follower, follower]],
  ['waiting for n2, n3 to catch up', [leader, statusOf([[e1, 8]]), statusOf([])]],
  [null, [leader, follower, statusOf([[e1, 10]])]],
  [null, [leader, statusOf([[e1, 8]], { stopped: 'needs snapshot' })]],
])('a cluster that comes up: %s (%#)', ([missing, replicas]) => {
  expect(shardOf(...replicas).missing).toBe(missing);
});

describe('without a leader', () => {
  test('the node that has most is to be promoted', () => {
    const findings = [
      {
        level: 'bad',
        node: null,
        text: 'no leader: writes are refused',
        outage: 'no leader',
        topic: 'no-leader',
        brief: 'no leader',
        next: 'promote n2',
      },
    ];
    expect(shardOf(statusOf([[e1, 8]]), follower, null).findings).toEqual(findings);
    expect(shardOf(null, null).findings).toEqual([{ ...findings[0], next: null }]);
  });

  test('of several shards, the command names the one', () => {
    const report = lookAtNodes([seen('n1', leader, follower), seen('n2', follower, follower)]);
    expect(report.shards[1]!.findings[0]!.next).toBe('promote n1 --shard 1');
    expect(report.facts).toEqual({ epoch: '1@n1/-' });
  });
});

describe('what earlier rounds showed', () => {
  const growing = (index: number) => statusOf([[e1, index]], { role: 'leader' });

  test('lag in time counts from the round in which the leader was first ahead', () => {
    const observer = createObserver();
    const behind = statusOf([[e1, 9]]);
    note(observer, [seen('n1', growing(9)), seen('n2', behind)], 100);
    const nodes = [seen('n1', growing(11)), seen('n2', behind)];
    note(observer, nodes, 300);
    const [report] = observer.report(nodes, 1000).shards;
    expect(replicaOf(report!, 'n2').lag).toMatchObject({ entries: 2, receivedMs: 700 });
  });

  test('what a dead leader had is said before another node is promoted', () => {
    const observer = createObserver();
    note(observer, [seen('n1', leader), seen('n2', statusOf([[e1, 7]])), seen('n3', statusOf([[e1, 6]]))]);
    const left = [seen('n1', null), seen('n2', statusOf([[e1, 7]])), seen('n3', statusOf([[e1, 6]]))];
    const textsOf = () => observer.report(left, 1000).shards[0]!.findings.map(({ text }) => text);
    expect(textsOf()).toEqual([
      'no leader: writes are refused',
      'n1 had at least 2 entries that followers lack',
    ]);
    observer.forget();
    expect(textsOf()).toEqual(['no leader: writes are refused']);
  });

  test('replicas move while a log grows, or one lacks what the leader has', () => {
    const observer = createObserver();
    const moves = (...nodes: readonly SeenNode<SingleLeaderStatus>[]): boolean => {
      note(observer, nodes);
      return observer.isMoving();
    };
    expect(moves(seen('n1', growing(9)), seen('n2', follower))).toBe(true);
    expect(moves(seen('n1', growing(9)), seen('n2', follower))).toBe(false);
    expect(moves(seen('n1', growing(10)), seen('n2', statusOf([[e1, 10]])))).toBe(true);
    expect(moves(seen('n1', growing(10)), seen('n2', follower))).toBe(true);
    expect(moves(seen('n1', null), seen('n2', follower))).toBe(false);
  });

  test('an acknowledged write is lost when the log that had it is gone; a reset forgets that', () => {
    const observer = createObserver();
    const acknowledged = [{ epoch: e1, index: 9 }];
    note(observer, [seen('n1', { ...leader, acknowledged }), seen('n2', statusOf([[e1, 5]]))]);
    const empty = { ...seen('n1', statusOf([[e1, 5]])), disk: diskOf('n1', 2) };
    const after = [empty, seen('n2', newer)];
    note(observer, after);
    const { cluster, facts, notes } = observer.report(after, 1000);
    expect(cluster['lost']).toMatchObject({ acknowledged: 4, upTo: ['1@n1/9'] });
    expect(facts).toMatchObject({ epoch: '2@n2', lost: '4' });
    expect(notes).toEqual([
      {
        text: '4 acknowledged writes are lost',
        topic: 'lost-writes',
        brief: '4 acknowledged writes are lost',
      },
    ]);
    observer.forget();
    note(observer, after);
    expect(observer.report(after, 1000)).toMatchObject({
      cluster: { lost: { acknowledged: 0, unseen: [], upTo: [] } },
      notes: [],
    });
  });
});

describe('the former disk of a wiped node', () => {
  const [n1, n2] = [leaderOf('n1'), followerOf('n2')];
  const wiped = (entries: Parameters<typeof followerOf>[1]) =>
    followerOf('n3', entries, { disk: diskOf('n3', 2) });
  const later = takenOver('n2', 5);
  const acknowledged = [{ epoch: e1, index: 9 }];

  test.for<readonly [what: string, former: readonly string[], round: Round]>([
    ['is forgotten once all nodes have what it can have had', [], [n1, n2, wiped(9)]],
    ['is kept while a node lacks some of that', ['n3'], [n1, n2, wiped(8)]],
    ['is kept while no node leads', ['n3'], [followerOf('n1'), n2, wiped(9)]],
    ['is kept while a node is silent', ['n3'], [n1, silent('n2'), wiped(9)]],
    [
      'is kept while writes are lost',
      ['n3'],
      [followerOf('n1', later, { acknowledged }), leaderOf('n2', later), wiped(later)],
    ],
  ])('%s', ([, former, round]) => {
    expect(lookAfter([n1, n2, followerOf('n3')], round, round).cluster['lost']).toMatchObject({ former });
  });
});

test('the facts count lost writes, as a lower bound while more may be lost, and failovers', () => {
  const observer = createObserver();
  const successor = leaderOf('n2', takenOver('n2', 5));
  playRound(observer, [leaderOf('n1', 9, { settings: {}, acknowledged: [{ epoch: e1, index: 7 }] })]);
  const fields = { from: '1@n1', epoch: '2@n2', by: 'naive', ms: 20 };
  observer.noteEvent({ tMs: 0, node: 'n2', name: 'failover-chosen', fields });
  expect(playRound(observer, [silent('n1'), successor]).facts).toEqual({
    epoch: '2@n2',
    lost: '2+',
    'perhaps-lost': '2',
    failovers: '1',
  });
});

test.for([
  [0, ['1=1@n1/9']],
  [1, ['1@n1/9']],
  [undefined, []],
  [2, ['1@n1/9', '1=1@n1/9']],
] as const)('a weaker setting in shard %s ends the promise only there', ([shard, atMost]) => {
  const observer = createObserver(2);
  const roundOf = (log: Parameters<typeof followerOf>[1]) =>
    [leaderOf, followerOf, followerOf].map((create, i) => {
      const status = create(`n${i + 1}`, log, { settings: { sync: 'all' } });
      return seen(`n${i + 1}`, status, status);
    });
  playRound(observer, roundOf(9));
  observer.noteEvent({ tMs: 0, node: 'n1', name: 'config', fields: { sync: 'none', at: '1@n1/10', shard } });
  expect(playRound(observer, roundOf(takenOver('n1', 9))).cluster['lost']).toMatchObject({ atMost });
});
