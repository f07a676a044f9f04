import { countResults, groupRun, isNewFinding, weighRun } from './result.ts';
import type { SweepReport } from './sweep-text.ts';

export function listSweepFields(report: SweepReport): object {
  const { strict, plan, runs } = report;
  return {
    seed: report.seed,
    strict,
    tookMs: report.tookMs,
    commits: plan?.commits ?? null,
    unsampled: plan?.unsampled ?? null,
    findings: runs.filter(isNewFinding).length,
    programRuns: report.programRuns,
    counts: countResults(report),
    cleanRuns: report.cleanRuns,
    runs: runs.map((whole) => {
      const {
        target,
        needsStrict: _,
        hasUnseenLocations: __,
        isUncheckedSplit: ___,
        hasRepeatedStep: ____,
        ...run
      } = whole;
      return {
        store: target.store,
        commit: target.number,
        trap: target.trap.effect,
        ...run,
        group: groupRun(whole),
        weight: weighRun(whole, strict),
        again: report.again(target),
      };
    }),
    schemaChanges: report.schemaChanges,
    rolledBack: report.rolledBack,
    leftOut: report.leftOut,
    acceptance: report.acceptance,
    doubts: [...report.doubts],
    warnings: report.warnings,
  };
}
