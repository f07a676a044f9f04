/** The figures of one run, and their median and range over the runs of a row. A figure that is not known is null, never 0. */
import type { WriteGap } from '../../../cluster/load/write-gap.ts';
import type { LoadReport, Side } from '../../../cluster/load/report.ts';
import type { Spread } from './sheet.ts';

export const figureNames = [
  'lostWrites',
  'lostEdits',
  'downtimeMs',
  'regionDowntimeMs',
  'failedWrites',
  'failedReads',
  'failovers',
  'staleReadsPercent',
  'writeP50Ms',
  'readP50Ms',
] as const;

export type FigureName = (typeof figureNames)[number];

/** A downtime is `Infinity` if writes never recovered. */
export interface RunFigures extends Readonly<Record<FigureName, number | null>> {
  readonly acknowledgedWrites: number;
  readonly answeredReads: number;
  /** The failed writes that the downtime does not account for. */
  readonly failedOutsideGap: number;
  /** If writes never recovered: how long they had failed when the story ended. */
  readonly failingForMs: number | null;
  readonly converged: boolean | null;
}

/** The first operations of a load run on cold code. */
const minForP50 = 10;

export function readFigures(report: LoadReport): RunFigures {
  const { lostWrites, lostEdits, downtime, regionDowntime, failovers, staleReads, looks, converged } = report;
  const { reads, writes } = report.beforeFault!;
  // A lost write ends no downtime, and makes no read stale. So both figures depend on which writes are lost.
  const knowsLosses = lostWrites !== null;
  const readGap = (gap: WriteGap | null): number | null => {
    if (gap?.recovered === false) return Infinity;
    return knowsLosses ? (gap?.ms ?? null) : null;
  };
  const failingForMs = [downtime, regionDowntime].find((gap) => gap?.recovered === false)?.ms ?? null;
  // In an outage without an end, the number of failures only says when the story ended.
  const countFailed = ({ refused, unknown }: Side): number | null =>
    failingForMs === null ? refused + unknown : null;
  const isStalenessKnown = knowsLosses && staleReads !== null && Boolean(looks.stale);
  return {
    acknowledgedWrites: report.writes.ok,
    answeredReads: report.reads.ok,
    lostWrites,
    lostEdits,
    downtimeMs: readGap(downtime),
    regionDowntimeMs: readGap(regionDowntime),
    failingForMs,
    failedWrites: countFailed(report.writes),
    failedReads: countFailed(report.reads),
    failedOutsideGap: report.failedOutsideGap!,
    failovers,
    staleReadsPercent: isStalenessKnown ? (100 * staleReads) / looks.stale! : null,
    writeP50Ms: writes.count < minForP50 ? null : writes.p50,
    readP50Ms: reads.count < minForP50 ? null : reads.p50,
    converged,
  };
}

/** Of the runs that know the figure; null if none does. Of two middle values, the median is the worse one. */
export function measureSpread(runs: readonly RunFigures[], name: FigureName): Spread | null {
  const sorted = Float64Array.from(runs.flatMap((run) => run[name] ?? [])).toSorted();
  if (sorted.length === 0) return null;
  return { median: sorted[Math.floor(sorted.length / 2)]!, min: sorted[0]!, max: sorted.at(-1)! };
}

/** For programs, which would take a figure for that of all runs: null if one run does not know it. */
export function measureWholeSpread(runs: readonly RunFigures[], name: FigureName): Spread | null {
  return runs.some((run) => run[name] === null) ? null : measureSpread(runs, name);
}
