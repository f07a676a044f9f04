/**
 * Checks the demands (requirements) of a challenge against a finished run, and words the verdict. It names the simplest
 * thing that is wrong: if `linearizable` is violated, and so is the weaker `read-your-writes`, the user reads "A client
 * missed its own write", whose operations are easier to follow.
 */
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

/** The time for one demand: for its verdict, and then for the search of the fewest operations that show a violation. */
const budgetMs = 10_000;
/** The same for each weaker demand that it implies. */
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
    let result = judgeDemand(demand, run, deadline(now, budgetMs));
    // A weaker demand is quick to check, and may be broken even where the search for the stronger one timed out.
    if (result.verdict !== 'valid') result = findBrokenImplied(demand, run, now) ?? result;
    judged.push(result);
    if (result.verdict === 'violated') break;
  }
  return judged;
}

function findBrokenImplied(
  { implied = [] }: Demand,
  run: ChallengeRun,
  now: () => number,
): JudgedDemand | null {
  for (const weaker of implied) {
    const result = judgeDemand(weaker, run, deadline(now, impliedMs));
    if (result.verdict === 'violated') return result;
  }
  return null;
}

function judgeDemand(demand: Demand, run: ChallengeRun, outOfTime: () => boolean): JudgedDemand {
  const { name, broken, hints } = demand;
  const finding = demand.judge(run, outOfTime);
  const { verdict } = finding;
  if (verdict === 'valid') return { name, verdict, sentence: null, operations: [] };
  if (verdict === 'unknown') {
    // The checker's own text for a timeout names an option of `replab check`, which does not help here.
    const reason = finding.reason === timeIsUp ? tookLong : finding.reason;
    return { name, verdict, sentence: `The promise ${name} is not decided: ${reason}.`, operations: [] };
  }
  const { why, operations } = finding.witness;
  const crashLoss = operations.map((operation) => explainByCrash(run, operation)).find(Boolean);
  return {
    name,
    verdict,
    hints,
    ...(crashLoss ?? { sentence: `${broken}: ${why.join('; ')}.`, operations }),
  };
}
