import { describe, expect, test } from 'vitest';
import { findSilentWriters, presumesDeath } from '../../src/snapshot/silence.ts';
import { encodeAdvice } from '../../src/lib/advice.ts';
import type { FaultView } from '../../src/model/snapshot.ts';
import type { ReportedFinding, ShardReport } from '../../src/replication/status/observer.ts';
import { busy, node, sample, silent, type NodeSample } from '../cluster/client/sample.ts';

const hit = { byClass: {}, payload: 0, bytes: 0, connections: 0, counts: {} };
const isolated: FaultView = { id: 'f1', kind: 'isolate', text: 'isolate n1', sinceMs: 0, untilMs: null, hit };

function withLeader(n1: NodeSample, faults: readonly FaultView[] = []) {
  const before = ['n1', 'n2', 'n3'].map((id) => node(id));
  return sample({ nodes: [node('n1', n1), node('n2'), node('n3')], before, faults });
}

test.for<readonly [string, NodeSample, string]>([
  ['misses its probe', busy, 'n1 has not answered for 3s'],
  ['has stalled for under a second', { ...busy, silentSince: 400 }, 'n1 is not answering'],
  [
    'runs a Redis script',
    { ...busy, hasTimedOut: false, probeError: 'BUSY Redis is busy' },
    'n1 has not answered for 3s',
  ],
  ['is attached', { ...busy, pid: null }, 'n1 has not answered for 3s'],
])('a leader that %s is silent, and its fields stay unknown', ([, n1, summary]) => {
  const { health, nodes, leaders } = withLeader(n1);
  expect(health).toMatchObject({ level: 'caution', summary, notes: [] });
  expect(health.shards[0]).toMatchObject({
    writers: [],
    silentWriters: ['n1'],
    findings: [{ node: 'n1', kind: 'silent', next: null }],
  });
  expect([nodes[0]!.role, leaders]).toEqual([null, []]);
});

test.for<readonly [string, NodeSample, (readonly FaultView[])?]>([
  ['is paused', { ...busy, state: 'paused' }],
  ['is killed', { ...silent, state: 'killed' }],
  ['is cut off', busy, [isolated]],
  ['gives an error', { ...busy, probeError: 'LOADING' }],
  ['refuses the connection', { ...busy, hasTimedOut: false }],
  ['is attached, and has not answered for 10 s', { ...busy, pid: null, silentSince: -9000 }],
])('a leader that %s is missing', ([, n1, faults]) => {
  const { findings, silentWriters } = withLeader(n1, faults).health.shards[0]!;
  expect(silentWriters).toEqual([]);
  expect(findings[0]).toMatchObject({ level: 'bad', topic: 'no-leader', next: 'promote n2' });
});

test('a silent follower does not hide that the leader is dead', () => {
  const nodes = [node('n1', { ...silent, state: 'killed' }), node('n2'), node('n3', busy)];
  expect(sample({ nodes }).health.summary).toBe(
    'no leader: writes are refused; n1 is killed; n3 has not answered for 3s',
  );
});

describe('with n1 and n3 silent', () => {
  const nodes = [
    { id: 'n1', region: 'eu', isSilent: true },
    { id: 'n2', region: 'eu', isSilent: false },
    { id: 'n3', region: 'us', isSilent: true },
    { id: 'n4', region: 'us', isSilent: false },
  ];

  test.for([
    ['n4 leads', { leader: [] }, [], []],
    ['n4 leads an old epoch', { leader: [] }, [{ kind: 'outdated' }], ['n1', 'n3']],
    ['n4 leads its region', { leaders: [] }, [], ['n1']],
    ['all replicas take writes', { replicas: [] }, [], ['n1', 'n3']],
  ] as const)('the silent writers if %s', ([, roles, findings, expected]) => {
    const report = { writers: ['n4'], lastWriter: null, roles, findings } as unknown as ShardReport;
    expect(findSilentWriters(report, nodes)).toEqual(expected);
  });

  test('only the region of the silent leader loses the advice to promote', () => {
    const advising = (heir: string): ReportedFinding => ({
      level: 'caution',
      node: null,
      text: 'the region has no leader',
      next: encodeAdvice('promote', [heir]),
    });
    expect(['n2', 'n4'].map((heir) => presumesDeath(advising(heir), ['n1'], nodes))).toEqual([true, false]);
  });
});
