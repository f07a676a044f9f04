/**
 * Builds the report of a load from its operations: counts by outcome, throughput and latency quantiles. It gives them for the
 * whole load, for reads and for writes, for each node, and for each second. The fields of `LoadReport` are those of
 * `replab load --json`.
 */
import type { SessionCounts } from '../client/session/state.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import { findMode } from '../../replication/modes.ts';
import type { Operation, OperationOutcome } from '../../verify/history/operation.ts';
import type { Anomalies, Found } from './anomalies.ts';
import type { FaultFigures } from './fault-figures.ts';
import { quantilesOf, rounded, type Quantiles } from './quantiles.ts';
import type { ReplabError } from '../control/errors/errors.ts';

/** An operation of a load, with data that its history does not contain. */
export interface Recorded {
  readonly operation: Operation;
  /** The number of its client, from 0. */
  readonly client: number;
  /** The moment when the operation was due. Its latency counts from here, whatever caused a delay. */
  readonly dueMs: number;
  readonly tookMs: number;
  readonly isRead: boolean;
  /** The write of an edit, which stores what its client has just read. */
  readonly isEdit?: true;
  /** The code of its error; null if it succeeded. */
  readonly code: string | null;
  /** The error of a request to a user's own node. `replab challenge` quotes it. */
  readonly error?: ReplabError;
  /** The role that the node had when it answered, out of the mode's `readRoles`; null after an error. */
  readonly role: string | null;
}

/** The code of a `cas` that found another value than it expected. It has not happened, but the node has served it. */
export const casMismatch = 'cas-mismatch';

export function wasServed({ code }: Recorded): boolean {
  return code === null || code === casMismatch;
}

/** The number of failed compare-and-sets. The count `refused` includes them. */
export function countMismatches({ errors }: Pick<LoadReport, 'errors'>): number {
  return errors.find(({ code }) => code === casMismatch)?.count ?? 0;
}

export interface LoadTally {
  readonly ops: number;
  readonly ok: number;
  readonly refused: number;
  readonly unknown: number;
  /** The share of acknowledged operations; null without operations. */
  readonly successRate: number | null;
}

/** The figures of only the reads, or only the writes. */
export interface Side extends LoadTally {
  readonly okPerS: number;
  readonly latencyMs: Quantiles;
}

/** One second of a load, with the operations that were due in it. */
export interface Window extends LoadTally {
  readonly fromMs: number;
  readonly toMs: number;
  readonly staleReads: number;
  readonly readP50Ms: number | null;
  readonly readP99Ms: number | null;
  readonly writeP50Ms: number | null;
  readonly writeP99Ms: number | null;
}

/** The costs of session guarantees, over all users. */
export type SessionCosts = Pick<SessionCounts, 'waits' | 'waitedMs' | 'moves' | 'losses'>;

/** The fields that a report copies from the run. */
interface LoadSummary {
  readonly id: string;
  readonly plan: LoadPlan;
  /** The engine and the mode of the cluster. */
  readonly engine: string;
  readonly mode: string;
  /** The start of the load, on the clock of the cluster's events. */
  readonly startTMs: number;
  readonly tookMs: number;
  /**
   * Operations that were due but never began, because all clients were busy. No other count and no latency includes
   * them.
   */
  readonly notBegun: number;
  /** The limit that ended the load; null if it ended as planned, or was stopped. */
  readonly limit: 'history' | 'operations' | null;
  readonly sessions: SessionCosts;
  /** Nodes whose data were final in the end, and were read. */
  readonly finals: readonly string[];
  /** Whether all nodes had the same data in the end; null if that is not known. */
  readonly converged: boolean | null;
  /** The reason why the final values may not be final or complete, as a clause; null if the other figures say it. */
  readonly doubt: string | null;
  /** Without a single leader: a lower bound of the writes of all clients that were lost during the load; null in place of 0. */
  readonly lostInCluster: number | null;
  readonly history: string;
}

export interface LoadReport extends LoadSummary, LoadTally, Anomalies, FaultFigures {
  readonly workload: string;
  readonly okPerS: number;
  readonly reads: Side;
  readonly writes: Side;
  /** Answered reads, by the role that the node had. Empty if the mode has no roles for reads. */
  readonly readsAt: Readonly<Record<string, number>>;
  readonly nodes: readonly {
    readonly id: string;
    readonly ok: number;
    readonly reads: number;
    readonly writes: number;
    readonly readP50Ms: number | null;
    readonly readP99Ms: number | null;
  }[];
  readonly errors: readonly {
    readonly code: string;
    readonly outcome: 'refused' | 'unknown';
    readonly count: number;
  }[];
  readonly windows: readonly Window[];
  /** True if fewer operations were acknowledged than `--min` asks for. */
  readonly thin: boolean;
  /** The properties that had too few observations to be checked. Their counts of anomalies are null. */
  readonly unjudged: readonly string[];
}

export interface Measured extends LoadSummary {
  readonly nodes: readonly string[];
  readonly recorded: readonly Recorded[];
  readonly found: Found;
  readonly faultFigures: FaultFigures;
}

export function reportOf(measured: Measured): LoadReport {
  const { id, plan, engine, mode, startTMs, tookMs, recorded, found, finals, doubt, history } = measured;
  const { true: reads = [], false: writes = [] } = Object.groupBy(recorded, ({ isRead }) => `${isRead}`);
  const all = tally(recorded);
  return {
    id,
    workload: plan.workload,
    plan,
    engine,
    mode,
    startTMs,
    tookMs: Math.round(tookMs),
    notBegun: measured.notBegun,
    limit: measured.limit,
    ...all,
    okPerS: perS(all.ok, tookMs),
    reads: sideOf(reads, tookMs),
    writes: sideOf(writes, tookMs),
    readsAt: countRoles(reads, mode),
    sessions: measured.sessions,
    nodes: measured.nodes.map((node) => nodeOf(node, recorded)),
    errors: errorsIn(recorded),
    ...found.anomalies,
    ...measured.faultFigures,
    converged: measured.converged,
    lostInCluster: measured.lostInCluster,
    windows: windowsOf(recorded, tookMs, found.stale),
    finals,
    doubt,
    thin: all.ok < plan.min,
    unjudged: found.unjudged,
    history,
  };
}

function countRoles(reads: readonly Recorded[], mode: string): LoadReport['readsAt'] {
  const roles = Object.keys(findMode(mode)?.readRoles ?? {});
  return Object.fromEntries(roles.map((name) => [name, reads.filter(({ role }) => role === name).length]));
}

export function costsOf(counts: readonly SessionCounts[]): SessionCosts {
  const sum = (name: keyof SessionCosts): number =>
    counts.reduce((total, ofSession) => total + ofSession[name], 0);
  return { waits: sum('waits'), waitedMs: sum('waitedMs'), moves: sum('moves'), losses: sum('losses') };
}

function tally(recorded: readonly Recorded[]): LoadTally {
  const count = (outcome: OperationOutcome): number =>
    recorded.reduce((sum, { operation }) => sum + (operation.outcome === outcome ? 1 : 0), 0);
  const ok = count('ok');
  const ops = recorded.length;
  return {
    ops,
    ok,
    refused: count('fail'),
    unknown: count('info'),
    successRate: ops === 0 ? null : ok / ops,
  };
}

function sideOf(recorded: readonly Recorded[], tookMs: number): Side {
  const counts = tally(recorded);
  return { ...counts, okPerS: perS(counts.ok, tookMs), latencyMs: quantilesOf(latencies(recorded)) };
}

function perS(count: number, tookMs: number): number {
  return tookMs <= 0 ? 0 : rounded((count * 1000) / tookMs)!;
}

/** The latencies of acknowledged operations. The others took as long as the client waited for them. */
function latencies(recorded: readonly Recorded[]): readonly number[] {
  return recorded.flatMap(({ operation, tookMs }) => (operation.outcome === 'ok' ? [tookMs] : []));
}

function nodeOf(id: string, recorded: readonly Recorded[]): LoadReport['nodes'][number] {
  const ok = recorded.filter(({ operation }) => operation.outcome === 'ok' && operation.node === id);
  const reads = ok.filter(({ isRead }) => isRead);
  const { p50, p99 } = quantilesOf(latencies(reads));
  return {
    id,
    ok: ok.length,
    reads: reads.length,
    writes: ok.length - reads.length,
    readP50Ms: p50,
    readP99Ms: p99,
  };
}

function errorsIn(recorded: readonly Recorded[]): LoadReport['errors'] {
  const counts = new Map<string, LoadReport['errors'][number]>();
  for (const { code, operation } of recorded) {
    if (code === null) continue;
    const outcome = operation.outcome === 'fail' ? 'refused' : 'unknown';
    const name = `${code} ${outcome}`;
    counts.set(name, { code, outcome, count: (counts.get(name)?.count ?? 0) + 1 });
  }
  return [...counts.values()].toSorted((a, b) => b.count - a.count);
}

const windowMs = 1000;

function windowsOf(
  recorded: readonly Recorded[],
  tookMs: number,
  stale: ReadonlySet<number>,
): readonly Window[] {
  const windows = Array.from({ length: Math.max(1, Math.ceil(tookMs / windowMs)) }, (): Recorded[] => []);
  for (const result of recorded) {
    windows[Math.min(windows.length - 1, Math.floor(result.dueMs / windowMs))]!.push(result);
  }
  return windows.map((inside, i): Window => {
    const latency = (reading: boolean): Quantiles =>
      quantilesOf(latencies(inside.filter(({ isRead }) => isRead === reading)));
    const [reads, writes] = [latency(true), latency(false)];
    return {
      fromMs: i * windowMs,
      toMs: Math.min((i + 1) * windowMs, Math.max(Math.round(tookMs), i * windowMs)),
      ...tally(inside),
      staleReads: inside.filter(({ operation }) => stale.has(operation.id)).length,
      readP50Ms: reads.p50,
      readP99Ms: reads.p99,
      writeP50Ms: writes.p50,
      writeP99Ms: writes.p99,
    };
  });
}
