import { deadline, timeIsUp, type Finding } from '../checkers/checker.ts';
import type { Operation } from '../history/operation.ts';
import { explainByCrash } from './crash-loss.ts';
import type { ChallengeRun, Demand } from './demand.ts';

export interface JudgedDemand {
  readonly name: string;
  readonly verdict: Finding['verdict'];
  /** Why it is violated or not decided, in one sentence; null if it holds. */
  readonly sentence: string | null;
  /** The few operations that show a violation. */
  readonly operations: readonly Operation[];
  /** The numbers of the hints that are about a violation. */
  readonly hints?: readonly number[] | undefined;
}

/** The time for the verdict on one demand, and then for the search of the fewest operations. */
const budgetMs = 10_000;
const impliedMs = 1000;
const tookLong = 'the search for an order took too long; a run with fewer requests may decide it';

/** Judges the demands in their order, which is that of their strength, up to the first that is broken. */
export function judgeDemands(
  demands: readonly Demand[],
  run: ChallengeRun,
  now: () => number,
): readonly JudgedDemand[] {
  const judged: JudgedDemand[] = [];
  for (const demand of demands) {
    const own = judgeDemand(demand, run, deadline(now, budgetMs));
    // A weaker promise is quick to judge, and may be broken where the search for the stronger one has found no end.
    const weaker = (own.verdict === 'valid' ? [] : (demand.implied ?? []))
      .values()
      .map((one) => judgeDemand(one, run, deadline(now, impliedMs)))
      .find(({ verdict }) => verdict === 'violated');
    judged.push(weaker ?? own);
    if ((weaker ?? own).verdict === 'violated') break;
  }
  return judged;
}

function judgeDemand(demand: Demand, run: ChallengeRun, outOfTime: () => boolean): JudgedDemand {
  const { name, broken, hints } = demand;
  const finding = demand.judge(run, outOfTime);
  const { verdict } = finding;
  if (verdict === 'valid') return { name, verdict, sentence: null, operations: [] };
  if (verdict === 'unknown') {
    // The usual reason names an option of `check`.
    const reason = finding.reason === timeIsUp ? tookLong : finding.reason;
    return { name, verdict, sentence: `The promise ${name} is not decided: ${reason}.`, operations: [] };
  }
  const { why, operations } = finding.witness;
  const loss = operations.map((operation) => explainByCrash(run, operation)).find(Boolean);
  return { name, verdict, hints, ...(loss ?? { sentence: `${broken}: ${why.join('; ')}.`, operations }) };
}
