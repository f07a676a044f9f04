import { countResults, groupRun, hasSlowTraps, isNewFinding, weighRun } from './result.ts';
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
      const { target, needsStrict: _, hasUnseenLocations: __, hasRepeatedStep: ___, ...run } = whole;
      return {
        store: target.store,
        commit: target.number,
        trap: target.trap.effect,
        ...(target.isStartup && { startup: true }),
        ...run,
        group: groupRun(whole),
        weight: weighRun(whole, strict),
        again: report.again(target),
      };
    }),
    schemaChanges: report.schemaChanges,
    rolledBack: report.rolledBack,
    skippedAtStartup: report.skippedAtStartup,
    timeouts: {
      checked: hasSlowTraps(report),
      holdMs: report.holdMs,
      notTried: report.untriedTimeouts.map(({ target, reason, delayMs }) => ({
        store: target.store,
        commit: target.number,
        trap: target.trap.effect,
        statement: target.commit.statement,
        reason,
        delayMs,
      })),
    },
    leftOut: report.leftOut,
    acceptance: report.acceptance,
    doubts: [...report.doubts],
    warnings: report.warnings,
  };
}
