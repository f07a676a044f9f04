/**
 * Decides from the probes alone whether a server has recovered. Single probes can pass for ever while a pool keeps a bad
 * connection at its bottom, so a recovery also needs bursts. A burst can push bad connections out of a pool, and so cure
 * the bug, so bursts come only after the single probes have passed.
 */

/** One run of the user's command. Times count from the moment at which the server was ready. */
export interface ProbeRun {
  readonly number: number;
  /** The number of the first probe of its burst; null for a single probe. */
  readonly burst: number | null;
  readonly fromMs: number;
  /** Both are null while the probe is open. */
  toMs: number | null;
  exit: number | null;
}

export interface RecoveryClock {
  /** The database took writes again, and its address led to it. */
  readonly backMs: number;
  readonly nowMs: number;
  readonly withinMs: number;
  /** Before the fault, a probe that took longer would have been late. */
  readonly patienceMs: number;
  /** The server has last exited at this time, under `--restart`. That ends a streak as a failed probe does. */
  readonly exitedMs?: number;
}

export type Recovery =
  | { readonly verdict: 'recovered'; readonly afterMs: number; readonly slowMs?: number }
  | { readonly verdict: 'hangs'; readonly hanging: number; readonly othersPass: boolean }
  /** Without `stillFails`, the probes only take too long. */
  | { readonly verdict: 'never-recovered'; readonly stillFails: boolean };

export const smallestBurst = 8;
const streak = { singles: 10, bursts: 2 };
/** Each open probe is a process. */
export const maxOpen = 64;

export function hasFailed({ exit }: ProbeRun): boolean {
  return exit !== null && exit !== 0;
}

export function findLongestMs(ended: readonly ProbeRun[]): number {
  return Math.max(...ended.map(({ fromMs, toMs }) => toMs! - fromMs));
}

/** Gives the verdict, or else the next step towards it. */
export function judgeRecovery(
  probes: readonly ProbeRun[],
  clock: RecoveryClock,
): Recovery | 'single' | 'burst' | 'wait' {
  const { backMs, nowMs, withinMs, patienceMs, exitedMs = 0 } = clock;
  const tookMs = ({ fromMs, toMs }: ProbeRun): number => (toMs ?? nowMs) - fromMs;
  const failed = probes.filter(hasFailed);
  const passed = probes.filter(({ exit }) => exit === 0);
  const open = probes.filter(({ exit }) => exit === null);
  const failedMs = Math.max(exitedMs, ...listEnds(failed));
  const firstPassMs = Math.min(...listEnds(passed).filter((ms) => ms >= failedMs));
  const counted = probes.filter(({ fromMs }) => fromMs >= Math.max(backMs, failedMs));
  const singlesMs = counted.filter(({ burst, exit }) => burst === null && exit === 0).map(tookMs);
  const singles = singlesMs.length;
  // A client of several hosts may wait for the dead one in each request. A burst then takes several such waits.
  const slowMs = singles > 0 && Math.min(...singlesMs) > patienceMs / 2 ? Math.min(...singlesMs) : 0;
  const isLate = (probe: ProbeRun): boolean =>
    tookMs(probe) > patienceMs + Math.min(withinMs, smallestBurst * slowMs);
  const delayed = passed.filter((one) => one.fromMs < backMs || isLate(one));
  const afterMs = Math.max(backMs, firstPassMs, ...listEnds(delayed)) - backMs;
  const bursts = new Set(counted.flatMap(({ burst }) => burst ?? [])).size;
  const late = open.filter(isLate);
  // A streak that has begun in time may finish after the deadline.
  if (nowMs - backMs > withinMs && (afterMs > withinMs || late.length > 0)) {
    // A server whose requests all run into a timeout always has an open probe, but does not hang.
    const longestMs = Math.max(0, ...failed.map(tookMs).filter((ms) => ms > patienceMs));
    return late.some((one) => tookMs(one) > longestMs + patienceMs)
      ? {
          verdict: 'hangs',
          hanging: late.length,
          othersPass: singles > 0 && passed.some(({ fromMs }) => fromMs > late[0]!.fromMs),
        }
      : { verdict: 'never-recovered', stillFails: failedMs > backMs && firstPassMs - backMs > withinMs };
  }
  if (open.length >= maxOpen) return 'wait';
  if (singles < streak.singles) return 'single';
  if (bursts < streak.bursts) return 'burst';
  return open.length > 0 ? 'wait' : { verdict: 'recovered', afterMs, ...(slowMs > 0 && { slowMs }) };
}

function listEnds(ended: readonly ProbeRun[]): readonly number[] {
  return ended.map(({ toMs }) => toMs!);
}
