import { describe, expect, test } from 'vitest';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import { at, busy, node, sample } from '../../cluster/client/sample.ts';
import { behind, fault, noLeader, told } from './story.ts';

/** The dashboard of a screen that is opened at this snapshot. */
function open(snapshot: Snapshot) {
  const model = told([snapshot], { view: 'map', size: { columns: 120, rows: 30 } });
  model.press('d');
  const lines = model.rows().map((line) =>
    line
      .replaceAll(/[▁-█›]/g, '')
      .replaceAll(/ +/g, ' ')
      .trim(),
  );
  return { lines, lineOf: (start: string) => lines.find((line) => line.startsWith(`${start} `)) };
}

describe('a screen that is opened when the leader is gone', () => {
  test('shows what the followers lack in their rows, the failover line and the first line', () => {
    const { lines, lineOf } = open(noLeader(3, 100, 5000));
    expect(lines[0]).toContain('n1 had at least 3 entries that followers lack');
    expect(lineOf('n2')).toMatch(/◄ 3\+ behind .* lacks at least 3$/);
    expect(lineOf('failover')).toBe(
      'failover to n2 would lose at least 3 entries · to n3 at least 8 entries',
    );
  });

  test('keeps the lag in the boxes, and in the age of reads', () => {
    const model = told([behind(3, 100, 5, 1000), noLeader(3, 100, 5000)], { view: 'map' });
    expect(model.rows().join('\n')).toMatch(/3\+ behind.*8\+ behind/);
    model.press('d');
    expect(model.rows().join('\n')).toMatch(/reads +at n3 they can be .* old/);
  });

  test('does so too if the leader is only silent', () => {
    const before = [node('n1', { replicas: [at(111, { role: 'leader' })] }), node('n2'), node('n3')];
    const { lines, lineOf } = open(sample({ before, nodes: before.with(0, node('n1', busy)) }));
    expect(lines[0]).toContain('n1 had at least 101 entries that followers lack');
    expect(lineOf('failover')).toBe('failover to n2 would lose at least 101 entries');
  });

  test('claims no lag of 0 from a recording without shortfalls', () => {
    const snapshot = noLeader(3, 100, 5000);
    const nodes = snapshot.nodes.map((one) => ({ ...one, shortfall: undefined }));
    const { lineOf } = open({ ...snapshot, nodes });
    expect(lineOf('n2')).not.toMatch(/ 0 |behind/);
    expect(lineOf('n3')).toContain('◄ 5+ behind');
    expect(lineOf('failover')).toBe("failover to n2 may lose the leader's last writes");
  });
});

describe('the failover line', () => {
  test.for<readonly [string, Partial<SingleLeaderStatus>]>([
    ['has halted', { stopped: 'halted' }],
    ['is kept out', { keptOut: true }],
    ['has only a subset', { hasSubset: true }],
    [
      'copies a snapshot',
      { copy: { phase: 'copying', from: 'n1', at: at(10).received, bytes: 1, totalBytes: 2 } },
    ],
  ])('leaves out a follower that %s', ([, trouble]) => {
    const nodes = [
      node('n1'),
      node('n2', { replicas: [at(10, trouble)] }),
      node('n3', { replicas: [at(6)] }),
    ];
    expect(open(sample({ nodes })).lineOf('failover')).toBe('failover to n3 would lose ~4 entries');
  });

  test.for([
    ['all', 'would lose no acknowledged write'],
    ['1', 'to n2 would lose no acknowledged write · to n3 ~4 entries'],
    ['n3', 'would lose no acknowledged write'],
  ] as const)('knows who has the acknowledged writes under sync %s', ([sync, forecast]) => {
    const leader = node('n1', { replicas: [at(10, { role: 'leader', pending: 4 })] });
    const snapshot = sample({ nodes: [leader, node('n2'), node('n3', { replicas: [at(6)] })] });
    const options = { ...snapshot.options, sync };
    expect(open({ ...snapshot, options }).lineOf('failover')).toBe(`failover ${forecast}`);
  });

  test('promises nothing if the leader can acknowledge a commit before it is in the log', () => {
    const snapshot = sample({ nodes: [node('n1'), node('n2'), node('n3')] });
    const nodes = snapshot.nodes.map((one) => ({ ...one, losesAtKill: true }));
    expect(open({ ...snapshot, nodes }).lineOf('failover')).toBe(
      'failover to n2 would lose only writes in flight',
    );
  });

  test('leaves out a minority under quorum failover', () => {
    const cutOff = ['n3', 'n4', 'n5'].map((id) => node(id, { replicas: [at(6)] }));
    const cut = sample({
      nodes: [node('n1'), node('n2'), ...cutOff],
      faults: [fault('f1', 'partition n1,n2/n3,n4,n5')],
    });
    expect(open(cut).lineOf('failover')).toContain('to n2 would lose no acknowledged write');
    expect(open({ ...cut, votesNeeded: 3 } as Snapshot).lineOf('failover')).toBe(
      'failover to n3 would lose ~4 entries',
    );
  });

  test('says that a follower has diverged, and does not praise it', () => {
    const { health, ...snapshot } = behind(3, 100, 4, 5000);
    const compared = { n2: { result: 'diverged', at: 90, ageMs: 0 } } as const;
    const { lineOf } = open({
      ...snapshot,
      health: { ...health, shards: [{ ...health.shards[0]!, compared }] },
    });
    expect(lineOf('failover')).toBe('failover n2 has diverged · to n3 would lose ~4 entries');
  });
});

test('PostgreSQL promises nothing under sync, because a session can turn it off', () => {
  const snapshot = sample({ nodes: [node('n1'), node('n2'), node('n3')] });
  const synchronous = { ...snapshot, engine: 'postgres', options: { ...snapshot.options, sync: 'all' } };
  expect(open(synchronous).lineOf('failover')).toBe('failover to n2 would lose only writes in flight');
});

test('PostgreSQL gives its positions as LSNs', () => {
  const snapshot = { ...behind(3, 20_126_400, 0, 5000), engine: 'postgres' };
  expect(open(snapshot).lineOf('n1')).toContain('log ends at 0/1331AC0');
  expect(told([snapshot], { view: 'map' }).rows().join('\n')).toContain('at 0/1331AC0');
});
