import { describe, expect, test } from 'vitest';
import { conditions } from '../../src/modes/conditions.ts';
import { waitFor } from '../../src/cluster/client/wait-for.ts';
import { growingPause } from '../../src/cluster/os/growing-pause.ts';
import type { NodeObservation } from '../../src/snapshot/build-snapshot.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { epochOf, statusOf } from '../replication/single-leader/statuses.ts';
import { at, node, sample, silent, type ClusterSample, inWords } from '../cluster/client/sample.ts';
import { kindOf } from '../support/kinds.ts';
import { longLimitMs } from '../support/limits.ts';

const nodeAt = (id: string, index: number): NodeObservation =>
  node(id, { replicas: [at(index, { role: id === 'n1' ? 'leader' : 'follower' })] });
const withN3 = (n3: NodeObservation, over: ClusterSample = {}): Snapshot =>
  sample({ nodes: [node('n1'), node('n2'), n3], ...over });
const headless = sample({ nodes: ['n1', 'n2', 'n3'].map((id) => node(id, { replicas: [at(10)] })) });

describe('caught-up', () => {
  const judge = (snapshot: Snapshot, nodes: readonly string[] = []): string | null =>
    inWords(conditions['caught-up'].create(nodes))(snapshot);

  test('every node has what the leader has', () => {
    expect(judge(sample())).toBeNull();
    expect(judge(withN3(nodeAt('n3', 9)))).toBe('n3 was at 1@n1/9, and the leader at 1@n1/10');
  });

  test('only the nodes that are named', () => {
    expect(judge(withN3(nodeAt('n3', 9)), ['n2'])).toBeNull();
    expect(judge(withN3(nodeAt('n3', 9)), ['n2', 'n3'])).not.toBeNull();
  });

  test('a node that is down is not waited for, unless it is named; one that is silent is', () => {
    const dead = node('n3', { ...silent, state: 'killed' });
    expect(judge(withN3(dead))).toBeNull();
    expect(judge(withN3(dead), ['n3'])).toBe('n3 is killed');
    expect(judge(withN3(node('n3', { ...silent, state: 'paused' })))).toBe('n3 is paused');
    expect(judge(withN3(node('n3', { ...silent })))).toBe('n3 does not answer');
  });

  test('a forked log is not caught up, however long it is', () => {
    const log = [
      [epochOf(1, 'n1'), 8],
      [epochOf(2, 'n2'), 10],
    ] as const;
    const leader = node('n2', { replicas: [statusOf(log, { role: 'leader' })] });
    expect(judge(sample({ nodes: [leader, nodeAt('n3', 12)] }))).toBe('n3 has entries that the leader lacks');
  });

  test('without a leader there is nothing to catch up with', () => {
    expect(judge(headless)).toBe('there is no leader to catch up with');
  });

  test('the mark is where the leader was at first: writes that go on do not keep it from ending', () => {
    const condition = inWords(conditions['caught-up'].create([]));
    expect(condition(withN3(nodeAt('n3', 9)))).not.toBeNull();
    const later = sample({
      nodes: [nodeAt('n1', 500), nodeAt('n2', 499), nodeAt('n3', 10)],
    });
    expect(condition(later)).toBeNull();
  });

  test('a new leader sets a new mark', () => {
    const condition = inWords(conditions['caught-up'].create([]));
    expect(condition(withN3(nodeAt('n3', 9)))).not.toBeNull();
    const log = [
      [epochOf(1, 'n1'), 10],
      [epochOf(2, 'n2'), 12],
    ] as const;
    const leader = node('n2', { replicas: [statusOf(log, { role: 'leader' })] });
    const moved = sample({ nodes: [node('n1', { replicas: [at(10)] }), leader, node('n3')] });
    expect(condition(moved)).toBe('n1 was at 1@n1/10, and the leader at 2@n2/12');
  });
});

describe('leader, no-leader, running', () => {
  test('leader', () => {
    expect(inWords(conditions.leader.create([]))(sample())).toBeNull();
    expect(inWords(conditions.leader.create(['n2']))(sample())).toBe('n1 leads, and not n2');
    expect(inWords(conditions.leader.create([]))(headless)).toBe('there is no leader');
  });

  test('no-leader', () => {
    expect(inWords(conditions['no-leader'].create())(headless)).toBeNull();
    expect(inWords(conditions['no-leader'].create())(sample())).toBe('n1 leads');
  });

  test('running means that it answers', () => {
    expect(inWords(conditions.running.create([]))(sample())).toBeNull();
    expect(inWords(conditions.running.create([]))(withN3(node('n3', { ...silent, state: 'stopped' })))).toBe(
      'n3 is stopped',
    );
    expect(inWords(conditions.running.create([]))(withN3(node('n3', silent)))).toBe('n3 does not answer');
    expect(inWords(conditions.running.create(['n2']))(withN3(node('n3', silent)))).toBeNull();
  });
});

describe('converged', () => {
  test('takes two equal rounds in a row', () => {
    const condition = inWords(conditions.converged.create([], kindOf()));
    expect(condition(sample())).toBe('the nodes were equal in one check, but not in two');
    expect(condition(sample())).toBeNull();
  });

  test('waits for a halted node', () => {
    const snapshot = withN3(node('n3', { replicas: [at(9, { stopped: 'has halted' })] }));
    expect(conditions.converged.create([], kindOf())(snapshot)?.node).toBe('n3');
  });

  test('a round that moved on begins anew', () => {
    const condition = inWords(conditions.converged.create([], kindOf()));
    condition(sample());
    const moved = sample({ nodes: ['n1', 'n2', 'n3'].map((id) => nodeAt(id, 11)) });
    expect(condition(moved)).not.toBeNull();
    expect(condition(moved)).toBeNull();
  });

  test('another position is behind, another digest at the same one is divergence, bytes held back are neither', () => {
    const condition = inWords(conditions.converged.create([], kindOf()));
    expect(condition(withN3(nodeAt('n3', 9)))).toBe('n3 is at 1@n1/9, n1 at 1@n1/10');
    const digest = { ...at(10).digest, value: 43 };
    expect(condition(withN3(node('n3', { replicas: [at(10, { digest })] })))).toBe(
      'n3 differs from n1 at 1@n1/10: diverged',
    );
    const link = {
      from: 'n1',
      to: 'n3',
      state: 'held',
      latencyMs: 0,
      delayMs: 0,
      roundTripMs: 0,
      faults: ['f1'],
      held: { forward: 7, back: 0 },
      connections: 1,
      bytes: 9,
      frames: 1,
    } as const;
    expect(condition(sample({ links: [link] }))).toBe('7 bytes from n1 to n3 are held back');
    expect(condition(withN3(node('n3', { ...silent, state: 'killed' }), { links: [link] }))).not.toMatch(
      /held/,
    );
  });

  test('a mode that does not know whether nodes differ keeps it from being true', () => {
    const condition = inWords(conditions.converged.create([], kindOf()));
    const { health, ...known } = sample();
    const shards = health.shards.map((shard) => ({ ...shard, difference: null }));
    const unknown = { ...known, health: { ...health, shards } };
    condition(unknown);
    expect(condition(unknown)).toMatch(/does not say whether the nodes have the same data/);
  });
});

describe('waitFor', () => {
  test('looks once when no time is given, and says what was missing', async () => {
    const waited = await waitFor(
      () => Promise.resolve(sample()),
      () => 'this',
      0,
    );
    expect(waited).toMatchObject({ missing: 'this', rounds: 1 });
  });

  test('reports what the previous snapshot lacked if the next one is not there at the cutoff', async () => {
    const snapshots = [Promise.resolve(sample()), new Promise<Snapshot>(() => {})];
    const waited = await waitFor(
      () => snapshots.shift()!,
      () => 'this',
      Infinity,
      { cutoffAtMs: performance.now() + 100 },
    );
    expect(waited).toMatchObject({ missing: 'this', rounds: 1 });
  });

  test('a growing pause leaves short waits alone, and has a limit', () => {
    expect([0, 125, 250, 60_000].map(growingPause(25))).toEqual([25, 25, 50, 100]);
  });

  test('looks again until it holds', async () => {
    let rounds = 0;
    const waited = await waitFor(
      () => Promise.resolve(sample()),
      () => ((rounds += 1) === 3 ? null : 'not yet'),
      longLimitMs,
    );
    expect(waited).toMatchObject({ missing: null, rounds: 3 });
  });
});

test('suspects: nodes that are paused or cut off are suspected, and no others', () => {
  const judge = (n3: NodeObservation, suspects: readonly string[]): string | null => {
    const leader = node('n1', { replicas: [at(10, { role: 'leader', suspects })] });
    return inWords(conditions.suspects.create([], kindOf()))(
      sample({ nodes: [leader, nodeAt('n2', 10), n3] }),
    );
  };
  const paused = node('n3', { ...silent, state: 'paused' });
  expect(judge(paused, [])).toBe('n1 does not suspect n3 yet');
  expect(judge(paused, ['n3'])).toBeNull();
  expect(judge(nodeAt('n3', 10), ['n3'])).toBe('n1 still suspects n3');
  expect(judge(nodeAt('n3', 10), [])).toBeNull();
});

describe('while only a node that is down has the newest epoch', () => {
  const later = statusOf(
    [
      [epochOf(1, 'n1'), 8],
      [epochOf(2, 'n2'), 9],
    ],
    { role: 'leader' },
  );
  const alone = (n1: NodeObservation): Snapshot =>
    sample({
      before: [n1, node('n2', { replicas: [later] })],
      nodes: [n1, node('n2', { ...silent, state: 'killed' })],
    });

  test.for(['caught-up', 'leader', 'converged'] as const)('a deposed leader does not meet %s', (name) => {
    expect(inWords(conditions[name].create([], kindOf()))(alone(node('n1')))).toBe(
      'n1 leads the old epoch 1@n1, but n2 has reached 2@n2',
    );
  });

  test('the status is bad, and advises to start that node', () => {
    expect(alone(node('n1')).health.shards[0]!.findings).toMatchObject([
      { topic: 'no-writes', next: 'start n2' },
      { level: 'bad', next: 'start n2' },
      { text: 'n2 is killed' },
    ]);
  });

  test('followers have not converged', () => {
    const snapshot = alone(node('n1', { replicas: [at(10)] }));
    expect(inWords(conditions.converged.create([], kindOf()))(snapshot)).toContain(
      'n1 has only the old epoch',
    );
  });
});
