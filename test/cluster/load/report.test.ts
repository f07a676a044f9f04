import { expect, test } from 'vitest';
import type { LoadPlan } from '../../../src/cluster/control/load-plan.ts';
import type { Operation, OperationOutcome, WriteOutcomes } from '../../../src/verify/history/operation.ts';
import { findAnomalies } from '../../../src/cluster/load/anomalies.ts';
import { claimsOf } from '../../../src/cluster/load/claims.ts';
import { reportOf, type LoadReport, type Recorded } from '../../../src/cluster/load/report.ts';
import { workloads } from '../../../src/verify/workloads/workloads.ts';
import { lanes } from '../../verify/checkers/lanes.ts';

const plan = { workload: 'register', min: 3 } as LoadPlan;

interface Done {
  readonly dueMs: number;
  readonly tookMs: number;
  readonly outcome?: OperationOutcome;
  readonly write?: string;
  readonly read?: string | null;
  readonly node?: string;
}

/** One after another, in lines; each is due before it begins. */
function reportOn(done: readonly Done[], tookMs: number): LoadReport {
  const recorded = done.map(
    ({ dueMs, tookMs: took, outcome = 'ok', write, read, node = 'n1' }, id): Recorded => {
      const value = write ?? read ?? null;
      const isRead = write === undefined;
      const operation: Operation = {
        id,
        process: id,
        session: 'u1',
        f: isRead ? 'read' : 'write',
        key: 'l1/k0',
        input: isRead ? null : value,
        output: value,
        outcome,
        start: 2 * id,
        end: outcome === 'info' ? Infinity : 2 * id + 1,
        startMs: dueMs,
        endMs: outcome === 'info' ? null : dueMs + took,
        node,
        final: false,
        line: 2 * id + 2,
      };
      const code = outcome === 'ok' ? null : outcome === 'fail' ? 'no-leader' : 'no-answer';
      const role = outcome !== 'ok' ? null : node === 'n1' ? 'leader' : 'follower';
      return { operation, dueMs, tookMs: took, isRead, code, role };
    },
  );
  const operations = recorded.map(({ operation }) => operation);
  return reportOf({
    id: 'l1',
    plan,
    engine: 'replab',
    mode: 'single-leader',
    startTMs: 0,
    tookMs,
    notBegun: 0,
    nodes: ['n1', 'n2'],
    recorded,
    found: findAnomalies({
      header: { initial: null, nodes: ['n1', 'n2'], model: 'register', claims: claimsOf(workloads.register) },
      operations,
      keyed: false,
    }),
    sessions: { waits: 0, waitedMs: 0, moves: 0, losses: 0 },
    finals: [],
    doubt: null,
    lostInCluster: null,
    history: 'l1.ndjson',
  });
}

test('outcomes, latencies and places are counted; each second by itself, where its operations were due', () => {
  const report = reportOn(
    [
      { dueMs: 0, tookMs: 4, write: 'v1' },
      { dueMs: 500, tookMs: 900, write: 'v2' },
      { dueMs: 1400, tookMs: 2, read: 'v1', node: 'n2' },
      { dueMs: 1500, tookMs: 30, outcome: 'fail', write: 'v3' },
      { dueMs: 1999, tookMs: 2000, outcome: 'info', write: 'v4' },
      { dueMs: 2100, tookMs: 1, read: 'v2' },
    ],
    2200,
  );
  expect(report).toMatchObject({ ops: 6, ok: 4, refused: 1, unknown: 1, staleReads: 1, readsBackwards: 0 });
  expect(report).toMatchObject({ ownWritesMissing: 1, versionsBehindMax: 1, thin: false, lostWrites: null });
  expect(report.writes).toMatchObject({ ops: 4, ok: 2, latencyMs: { p50: 4, max: 900 } });
  expect(report.readsAt).toEqual({ leader: 1, follower: 1 });
  expect(report.nodes.map(({ id, reads, writes }) => [id, reads, writes])).toEqual([
    ['n1', 1, 2],
    ['n2', 1, 0],
  ]);
  expect(report.errors).toEqual([
    { code: 'no-leader', outcome: 'refused', count: 1 },
    { code: 'no-answer', outcome: 'unknown', count: 1 },
  ]);
  expect(report.visibleMs).toMatchObject({ p50: 0, max: 0 });
  expect(
    report.windows.map(({ fromMs, toMs, ops, ok, staleReads }) => [fromMs, toMs, ops, ok, staleReads]),
  ).toEqual([
    [0, 1000, 2, 2, 0],
    [1000, 2000, 3, 1, 1],
    [2000, 2200, 1, 1, 0],
  ]);
});

test('nothing done, nothing is known; and it is thin', () => {
  expect(reportOn([], 0)).toMatchObject({
    ops: 0,
    successRate: null,
    okPerS: 0,
    thin: true,
    staleReads: null,
  });
});

test('enough operations, and none that could show an anomaly: there is no count of it', () => {
  const writes = Array.from({ length: 50 }, (_, i): Done => ({ dueMs: i, tookMs: 1, write: `v${i}` }));
  const report = reportOn(writes, 50);
  expect(report).toMatchObject({ ok: 50, thin: false, staleReads: null, readsBackwards: null });
  expect(report.unjudged).toEqual(
    expect.arrayContaining(['staleness', 'monotonic-reads', 'read-your-writes']),
  );
});

test('final reads count neither as stale reads nor among the reads that could be stale', () => {
  const history = lanes`
    1: |- write x=1 -| |- write x=2 -| |- read x → 1 -| |- read x → 2 -| |- read x → 1 final -|`;
  const header = { model: 'register', claims: ['staleness'] };
  expect(findAnomalies({ ...history, header }).anomalies).toMatchObject({
    staleReads: 1,
    looks: { stale: 2 },
  });
});

const known = { lost: [], undecided: [], doubt: null };

test.for<readonly [what: string, outcomes: WriteOutcomes | undefined, counts: object]>([
  ['nothing', undefined, { lostWrites: null, uncheckedWrites: 1 }],
  ['no leader', { ...known, doubt: 'no leader answers' }, { lostWrites: null, uncheckedWrites: 1 }],
  ['that it is kept', known, { lostWrites: 0, uncheckedWrites: null }],
  ['that it is lost', { ...known, lost: [2] }, { lostWrites: 1, uncheckedWrites: null }],
  ['that it is undecided', { ...known, undecided: [2] }, { lostWrites: null, undecidedWrites: 1 }],
])('a write was overwritten, and the cluster knows %s', ([, outcomes, counts]) => {
  const history = lanes`1: |- write x=1 -| |- write x=2 -| |- read x → 2 final -|`;
  const header = { model: 'register', claims: ['lost-writes'] };
  expect(findAnomalies({ ...history, header }, { outcomes }).anomalies).toMatchObject(counts);
});

test.for([
  ['1', { lostWrites: null, uncheckedWrites: 1 }],
  ['2', { lostWrites: 0, uncheckedWrites: null }],
] as const)('a wiped disk may have had the only copy of a replaced sibling: w=%s', ([w, counts]) => {
  const history = lanes`1: |- write x=1 -| |- write x=2 -| |- read x → 2 final -|`;
  const options = { n: '3', w, r: '2' };
  const lists = { writers: [], roles: [], down: [], troubles: [], guarantees: [] };
  const setup = { mode: 'leaderless', shards: 1, options, read: 'nearest', ...lists };
  const header = { model: 'multi-value-register', claims: ['lost-writes'], nodes: ['n1', 'n2', 'n3'], setup };
  const happened = [{ name: 'wiped', node: 'n1', fields: {} }];
  expect(findAnomalies({ ...history, header, happened }).anomalies).toMatchObject(counts);
});

test.for([
  ['1@n1/4', 0, 0],
  ['1@n1/3', null, 1],
  ['2@n2/4', 1, 0],
] as const)(
  'of counters lost writes are counted by position: a log to %s',
  ([last, lostWrites, undecidedWrites]) => {
    const { operations, ...history } = lanes`
    1: |- add 1 @n1 -||- add 1 @n1 -||- read → 2 @n1 -|`;
    const starts = last.startsWith('2') ? ['1@n1/1', '2@n2/4'] : ['1@n1/1'];
    const { anomalies } = findAnomalies({
      ...history,
      header: { nodes: ['n1', 'n2'], model: 'counter', claims: claimsOf(workloads.counter) },
      operations: operations.map((one, i) => ({ ...one, at: `1@n1/${i + 3}` })),
      logs: [
        { node: 'n1', shard: 0, log: null },
        { node: 'n2', shard: 0, log: { starts, last } },
      ],
    });
    expect(anomalies).toMatchObject({ lostWrites, undecidedWrites });
  },
);
