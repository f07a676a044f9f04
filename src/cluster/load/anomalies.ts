/**
 * Counts the anomalies in the history of a load, such as stale reads, for its report. It runs the checkers of `replab check`
 * over all operations and the final reads, and estimates nothing. A *claim* is a property to check, such as
 * `read-your-writes`. If too few reads could have shown an anomaly, its count is null and not 0, so that `expect` cannot pass
 * on no evidence.
 */
import type { Checker, Finding } from '../../verify/checkers/checker.ts';
import { judgeHistory } from '../../verify/checkers/judge.ts';
import { lostWrites } from '../../verify/checkers/losses/lost-writes.ts';
import { monotonicReads } from '../../verify/checkers/sessions/monotonic-reads.ts';
import { readYourWrites } from '../../verify/checkers/sessions/read-your-writes.ts';
import { isStaleForClient, judgeReads, staleness } from '../../verify/checkers/staleness/staleness.ts';
import { subjectOf, type SubjectKind } from '../../verify/checkers/subject.ts';
import { visibilityTimes } from '../../verify/checkers/staleness/visibility.ts';
import type { History, Operation, WriteOutcomes } from '../../verify/history/operation.ts';
import type { Workload } from '../../verify/workloads/workload.ts';
import type { Finals } from './finals.ts';
import { countLossesInFinalReads, countLossesByChecker, type Losses } from './losses.ts';
import { quantilesOf, type Quantiles } from './quantiles.ts';
import { readVisibility, type ReplicaVisibility } from '../../verify/history/replica-facts.ts';

/** Null: this workload cannot show the anomaly, or too few reads could have shown it. */
export interface Anomalies extends Omit<Losses, 'lostLines'> {
  /** Reads that missed a write acknowledged before they began. */
  readonly staleReads: number | null;
  /** Reads of older data than the same user had read before. */
  readonly readsBackwards: number | null;
  /** Reads that missed a write of the same user. */
  readonly ownWritesMissing: number | null;
  /** The number of the clients' reads that could have shown each anomaly. Final reads do not count. */
  readonly looks: {
    readonly stale: number | null;
    readonly backwards: number | null;
    readonly ownWrites: number | null;
  };
  /** The greatest number of writes by which a read was behind. */
  readonly versionsBehindMax: number | null;
  /** For stale reads: the time since the first write that they missed was acknowledged. */
  readonly staleMs: Quantiles;
  /** For acknowledged writes: the time until the last read that missed them; 0 if none did. */
  readonly visibleMs: Quantiles;
  /** Empty in modes that do not measure it. */
  readonly visibleAt: readonly ReplicaVisibility[];
  /** The reads that showed several values, and the most values in one read. Null: a key has one value. */
  readonly readsWithSiblings: number | null;
  readonly siblingsMax: number | null;
}

export interface Found {
  readonly anomalies: Anomalies;
  /** The ids of stale reads. */
  readonly stale: ReadonlySet<number>;
  /** The lines of the acknowledged writes that are known to be lost. */
  readonly lostLines: ReadonlySet<number>;
  /** Claims for which the history has too few observations: without an anomaly, it proves nothing about them. */
  readonly unjudged: readonly string[];
}

/** What is known about the end of a load, besides its history. */
export interface LossEvidence {
  readonly outcomes?: WriteOutcomes | undefined;
  readonly finals?: Pick<Finals, 'isComplete'>;
  readonly findLosses?: Workload['findLosses'];
}

/** Checkers call this to ask whether they must give up. Here they have no time limit. */
const isTimeUp = (): boolean => false;

/** The header names the claims and the model (the type of the keys, such as register). Without a model, nothing is counted. */
export function findAnomalies(history: History, { outcomes, finals, findLosses }: LossEvidence = {}): Found {
  const { model, claims = [] } = history.header;
  const lost = finals?.isComplete === true ? findLosses?.(history.operations) : undefined;
  // Checkers pass over operations that did not happen, and the others keep their ids.
  const operations = history.operations.map((operation): Operation =>
    lost?.isFreshnessJudged(operation.key) === false ? { ...operation, outcome: 'fail' } : operation,
  );
  const judged = { ...history, operations: model === undefined ? [] : operations };
  const subject = subjectOf(judged, { kind: (model ?? 'register') as SubjectKind });

  // Each checker runs at most once, and only if its property is claimed.
  const findings = new Map<Checker, Finding>();
  const findingOf = (checker: Checker): Finding | null => {
    if (!claims.includes(checker.name)) return null;
    return findings.getOrInsertComputed(checker, () => judgeHistory(checker, subject, isTimeUp));
  };
  const figureOf = (checker: Checker, figure: string): number | null =>
    findingOf(checker)?.figures?.[figure] ?? null;
  // A count of 0 becomes null if the checker had too little evidence.
  const countAnomalies = (checker: Checker, figure: string): number | null => {
    const count = figureOf(checker, figure);
    return count === 0 && findingOf(checker)?.verdict === 'unknown' ? null : count;
  };

  const judgedReads = claims.includes(staleness.name) ? (judgeReads(subject, isTimeUp) ?? []) : [];
  const stale = judgedReads.filter(isStaleForClient);
  const { lostLines, ...losses } =
    findLosses === undefined
      ? countLossesByChecker(subject, findingOf(lostWrites), outcomes)
      : countLossesInFinalReads(lost);
  const anomalies = {
    staleReads: countAnomalies(staleness, 'stale'),
    readsBackwards: countAnomalies(monotonicReads, 'backwards'),
    ownWritesMissing: countAnomalies(readYourWrites, 'missing'),
    ...losses,
    looks: {
      stale: figureOf(staleness, 'reads'),
      backwards: figureOf(monotonicReads, 'rereads'),
      ownWrites: figureOf(readYourWrites, 'readsOfOwn'),
    },
    versionsBehindMax: figureOf(staleness, 'versionsMax'),
    staleMs: quantilesOf(stale.flatMap(({ ms }) => ms ?? [])),
    visibleMs: quantilesOf(visibilityTimes(subject, isTimeUp) ?? []),
    visibleAt: readVisibility(history.happened ?? []),
    // The keys that get siblings are those whose freshness is not judged.
    readsWithSiblings: lost === undefined ? figureOf(staleness, 'readsWithSiblings') : null,
    siblingsMax: lost === undefined ? figureOf(staleness, 'siblingsMax') : null,
  };
  return {
    anomalies,
    lostLines,
    stale: new Set(stale.map(({ read }) => read.id)),
    unjudged: [...findings].flatMap(([{ name }, { verdict }]) => (verdict === 'unknown' ? [name] : [])),
  };
}
