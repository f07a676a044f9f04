import { countResults, isNewFinding, weighRun } from './result.ts';
import type { SweepReport } from './sweep-text.ts';

export function listSweepFields(report: SweepReport): object {
  const {
    seed,
    strict,
    tookMs,
    plan,
    cleanRuns,
    runs,
    schemaChanges,
    rolledBack,
    leftOut,
    doubts,
    warnings,
    acceptance,
    again,
  } = report;
  return {
    seed,
    strict,
    tookMs,
    commits: plan?.commits ?? null,
    unsampled: plan?.unsampled ?? null,
    findings: runs.filter(isNewFinding).length,
    programRuns: report.programRuns,
    counts: countResults(report),
    cleanRuns,
    runs: runs.map((whole) => {
      const { target, needsStrict: _, hasUnseenLocations: __, ...run } = whole;
      return {
        commit: target.number,
        trap: target.trap.effect,
        ...run,
        weight: weighRun(whole, strict),
        again: again(target),
      };
    }),
    schemaChanges,
    rolledBack,
    leftOut,
    acceptance,
    doubts: [...doubts],
    warnings,
  };
}
