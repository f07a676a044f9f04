import { describe, expect, test } from 'vitest';
import { buildSnapshot, type NodeObservation, type Observations } from '../../src/snapshot/build-snapshot.ts';
import { judgeHealth } from '../../src/snapshot/health.ts';
import { encodeAdvice } from '../../src/lib/advice.ts';
import type { FaultView, HealthView } from '../../src/model/snapshot.ts';
import type { SingleLeaderStatus } from '../../src/replication/single-leader/status.ts';
import type { ShardReport } from '../../src/replication/status/observer.ts';
import { epochOf, statusOf } from '../replication/single-leader/statuses.ts';
import { observations, observed } from '../cluster/supervisor/observed.ts';

const [e1, e2] = [epochOf(1, 'n1'), epochOf(2, 'n2')];
const leader = statusOf([[e1, 9]], { role: 'leader' });
const follower = statusOf([[e1, 9]]);
const followerWith = (over: Partial<SingleLeaderStatus>): SingleLeaderStatus => ({ ...follower, ...over });
const upTo = (index: number): SingleLeaderStatus => statusOf([[e1, index]]);

function fault(text: string, id = 'f1'): FaultView {
  const hit = { byClass: {}, payload: 0, bytes: 0, connections: 0, counts: {} };
  return { id, kind: text.split(' ')[0]!, text, sinceMs: 3000, untilMs: null, hit };
}

const faultsOf = (...texts: readonly string[]) => texts.map((text, i) => fault(text, `f${i + 1}`));

function healthOf(nodes: readonly NodeObservation[], over: Partial<Observations> = {}): HealthView {
  return buildSnapshot(observations(nodes, over)).health;
}

/** n1 leads, n2 follows, and n3 is as it is given. */
function withN3(
  replica: SingleLeaderStatus | null,
  over: Partial<NodeObservation> = {},
): readonly NodeObservation[] {
  return [observed('n1', leader), observed('n2', follower), observed('n3', replica, over)];
}

const inStep = withN3(follower);
const five = [...inStep, observed('n4', follower), observed('n5', follower)];

test.for<
  readonly [
    level: HealthView['level'],
    summary: string,
    nodes: readonly NodeObservation[],
    over?: Partial<Observations>,
  ]
>([
  ['good', 'n1 leads epoch 1@n1, all followers are up to date', inStep],
  ['good', 'n1 leads epoch 1@n1, followers keep up with new writes', withN3(upTo(11))],
  ['good', 'n1 leads epoch 1@n1, alone', [observed('n1', { ...leader, settings: { sync: 'none' } })]],
  ['bad', 'writes are refused: the disk of n1 is full', inStep, { faults: [fault('disk n1 full')] }],
  ['good', 'n1 leads epoch 1@n1, all followers are up to date', inStep, { faults: [fault('disk n2 full')] }],
  ['bad', 'no leader: writes are refused', [observed('n1', follower), observed('n2', follower)]],
  [
    'bad',
    'no leader: writes are refused; n1 is killed',
    [observed('n1', null, { state: 'killed' }), observed('n2', follower)],
  ],
  [
    'bad',
    'writes are blocked: n2 waits for a synchronous follower; 2 leaders: n1 (1@n1) has not heard of n2 (2@n2); n1 is 1 entry behind',
    [
      observed('n1', leader),
      observed(
        'n2',
        statusOf(
          [
            [e1, 9],
            [e2, 10],
          ],
          { role: 'leader' },
        ),
      ),
    ],
  ],
  ['bad', 'diverged on n3', withN3(followerWith({ digest: { ...follower.digest, value: 43 } }))],
  ['caution', 'n1 leads epoch 1@n1; n3 is killed', withN3(null, { state: 'killed', pid: null })],
  ['caution', 'n1 leads epoch 1@n1; n3 does not answer', withN3(null)],
  ['caution', 'n1 leads epoch 1@n1; n3 is 1 entry behind', withN3(upTo(8))],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 halted: needs snapshot',
    withN3(followerWith({ stopped: 'halted: needs snapshot' })),
  ],
  [
    'bad',
    'n1 leads the old epoch 1@n1, but n3 has reached 2@n2; n3 has entries that the leader lacks; 4 writes are lost that may have been acknowledged',
    withN3(
      statusOf([
        [e1, 5],
        [e2, 9],
      ]),
    ),
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 waits for the leader, to compare logs',
    withN3(followerWith({ rewinding: true })),
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 acknowledges without its followers',
    withN3(followerWith({ degraded: true })),
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; cut into {n1 n2}, {n3}; n3 is 4 entries behind',
    withN3(upTo(5)),
    { faults: [fault('isolate n3')] },
  ],
  ['caution', 'n1 leads epoch 1@n1; n3 n4 are cut off from n1', five, { faults: [fault('partition ring')] }],
  [
    'caution',
    'n1 leads epoch 1@n1; n2 and n3 are cut off from each other',
    inStep,
    { faults: [fault('cut n2:n3'), fault('cut n3:n2', 'f2')] },
  ],
  ['caution', 'n1 leads epoch 1@n1; n3 hears nothing from n1', inStep, { faults: [fault('cut n1:n3')] }],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 hears nothing from n1, and 1 more link is cut in one direction',
    five,
    { faults: faultsOf('cut n1:n3', 'cut n2:n4') },
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 hears nothing from n1, and 2 more links are cut in one direction',
    five,
    { faults: faultsOf('cut n1:n3', 'cut n2:n4', 'cut n2:n5') },
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 is cut off from n1',
    inStep,
    { faults: faultsOf('cut n1:n3', 'cut n3:n1') },
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; n2 and n3 are cut off from each other, and 1 more pair',
    five,
    { faults: faultsOf('cut n2:n3', 'cut n3:n2', 'cut n4:n5', 'cut n5:n4') },
  ],
  [
    'caution',
    'n1 leads epoch 1@n1; n3 was shut down (fenced by n1)',
    withN3(null, { state: 'killed', endedBy: 'fenced by n1' }),
  ],
  ['caution', 'starting', inStep, { phase: 'starting' }],
])('%s: %s', ([level, summary, nodes, over]) => {
  expect(healthOf(nodes, over)).toMatchObject({ level, summary });
});

describe('findings', () => {
  test('name their node, the worst first, with the command that ends them', () => {
    const faults = [fault('isolate n3'), fault('disk n1 full', 'f2')];
    const [shard] = healthOf(withN3(upTo(8)), { faults }).shards;
    expect(shard!.findings).toEqual([
      {
        level: 'bad',
        kind: null,
        node: null,
        text: 'writes are refused: the disk of n1 is full',
        brief: 'writes are refused: disk full',
        next: 'heal f2',
        topic: 'no-writes',
        outage: 'disk full',
      },
      {
        level: 'caution',
        kind: null,
        node: null,
        text: 'cut into {n1 n2}, {n3}',
        topic: 'cut',
        brief: 'the network is cut',
        next: 'heal',
      },
      { level: 'caution', kind: null, node: 'n3', text: 'n3 is 1 entry behind', topic: 'behind', next: null },
      { level: 'good', kind: null, node: null, text: 'n1 leads epoch 1@n1', next: null },
    ]);
  });

  test('where a process does not run, nothing else is said of its node', () => {
    const [shard] = healthOf(withN3(upTo(8), { state: 'paused' })).shards;
    expect(shard!.findings.filter(({ node }) => node === 'n3').map(({ text }) => text)).toEqual([
      'n3 is paused',
    ]);
  });
});

/** The health of these nodes, if the mode reports this about their shard. */
function judge(shard: Partial<ShardReport>, faults: readonly FaultView[], nodes = inStep): HealthView {
  const seen = observations(nodes);
  const shards = [{ ...seen.report.shards[0]!, summary: 'all is well', findings: [], ...shard }];
  const around = { engine: 'replab', phase: 'ready', nodes: buildSnapshot(seen).nodes, faults } as const;
  return judgeHealth({ ...seen.report, shards }, { ...around, page: { gauges: [] } });
}

test.for([
  [['n1', 'n2'], ['disk n1 full'], 'all is well'],
  [['n1', 'n2'], ['disk n1 full', 'disk n2 full'], 'writes are refused: the disk of n1 is full'],
  [[], ['disk n1 full'], 'all is well'],
  [['n3'], ['cut n1:n3', 'cut n3:n1'], 'n1 is cut off from n3'],
  [['n1', 'n3'], ['cut n1:n3', 'cut n3:n1'], 'n1 and n3 are cut off from each other'],
] as const)('with the writers %j and %j: %s', ([writers, faults, summary]) => {
  expect(judge({ writers }, faultsOf(...faults)).summary).toBe(summary);
});

test.for([
  ['n3', 'behind', 'n3 lags (lag 2s)'],
  ['n2', 'behind', 'n2 lags'],
  ['n3', 'writes-at-risk', 'n3 lags'],
] as const)('a lag of n3 is named only beside its backlog: %s, %s', ([node, topic, summary]) => {
  const lag = { ...fault('lag n3 2s'), lag: { by: 'apply', nodes: ['n3'] } } as const;
  const findings = [{ level: 'caution', node, topic, text: 'lags', next: null }] as const;
  expect(judge({ findings }, [lag]).summary).toBe(summary);
});

test.for([
  ['running', { text: 'n3 halted', next: 'skip n3', manualFix: 'drop the table' }],
  ['paused', { text: 'n3 is paused', next: null }],
] as const)('the remedy for a halt is named only while the node runs: %s', ([state, expected]) => {
  const about = { level: 'caution', node: 'n3' } as const;
  const halt = { ...about, text: 'halted', next: encodeAdvice('skip', ['n3']), manualFix: 'drop the table' };
  const nodes = withN3(followerWith({ stopped: 'halted' }), { state });
  const { shards } = judge({ findings: [{ ...halt, isHalt: true }] }, [], nodes);
  expect(shards[0]!.findings).toStrictEqual([{ ...about, kind: null, ...expected }]);
});

describe('several shards', () => {
  /** n1 leads the first shard, n2 the second. `second`: the replica of that at n3. */
  const sharded = (second: SingleLeaderStatus): readonly NodeObservation[] => [
    observed('n1', [leader, follower]),
    observed('n2', [follower, leader]),
    observed('n3', [follower, second]),
  ];
  const cut = { faults: [fault('isolate n3')] };

  test.for<
    readonly [level: HealthView['level'], summary: string, SingleLeaderStatus, Partial<Observations>?]
  >([
    ['good', 'n1 leads shard 0, n2 leads shard 1; all followers are up to date', follower],
    ['good', 'n1 leads shard 0, n2 leads shard 1; followers keep up with new writes', upTo(11)],
    ['caution', 'shard 1: n2 leads epoch 1@n1; n3 is 2 entries behind', upTo(7)],
    [
      'caution',
      'shard 1: n2 leads epoch 1@n1; n3 halted: needs snapshot',
      followerWith({ stopped: 'halted: needs snapshot' }),
    ],
    ['bad', 'shard 1: diverged on n3', followerWith({ digest: { ...follower.digest, value: 43 } })],
    [
      'caution',
      'n1 leads shard 0, n2 leads shard 1; all followers are up to date; cut into {n1 n2}, {n3}',
      follower,
      cut,
    ],
    [
      'caution',
      'cut into {n1 n2}, {n3} · shard 1: n2 leads epoch 1@n1; n3 is 2 entries behind',
      upTo(7),
      cut,
    ],
  ])('%s: %s', ([level, summary, second, over]) => {
    expect(healthOf(sharded(second), over)).toMatchObject({ level, summary });
  });
});
