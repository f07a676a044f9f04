/**
 * Tries one slow trap. The proxy cannot see a timeout, only what the program sends after it, and drivers differ in that.
 * With a timeout of 1 s and three attempts:
 *
 *     a pool            sends its retry after 1 s, which ends the delay             one run
 *     one connection    queues its retries, which time out unsent; fails after 3 s    a second run delays for only 1.8 s
 *     no timeout        waits for the whole `--hold`, and ends as usual              no result
 *     a test's limit    fails after 5 s without a retry, and passes a delay of 3 s    no result, unless the check is named
 */
import type { TrapDelay } from '../../../model/commit.ts';
import { hasCancelled, hasExtraRead, hasResent, hasRewritten } from './traces/failure-signs.ts';
import type { SprungTrap } from './job.ts';
import type { Target } from './plan.ts';
import { groupRun, isFinding, type TrappedRun } from './result.ts';
import type { TimeoutSurvey } from './timeouts.ts';

/** With two attempts or more, this share of the time until a program gives up lies between its first timeout and its last. */
const betweenTimeouts = 0.6;
/** A test suite goes on after it has given up, so the first shorter delay may still be too long. */
const maxShorterRuns = 3;
/** A command that passes a delay of this length, but fails a longer one, may have met the 5 s limit of Jest or Vitest. */
const belowTestLimitMs = 2000;

export interface SlowTrialSteps {
  spring(delay: TrapDelay): Promise<SprungTrap>;
  judge(sprung: SprungTrap): Promise<TrappedRun>;
}

/** `delay` repeats the run. */
export interface SlowResult {
  readonly run: TrappedRun;
  readonly delay: TrapDelay;
}

/** Null if the program did not time out. The `survey` learns the outcome. */
export async function trySlowTrap(
  target: Target,
  holdMs: number,
  survey: TimeoutSurvey,
  steps: SlowTrialSteps,
): Promise<SlowResult | null> {
  let delay: TrapDelay = { maxMs: holdMs };
  let sprung = await steps.spring(delay);
  // The statement that ended the delay was not an extra one, so it came from a concurrent request.
  if (sprung.trap?.delayEndedBy === 'retry' && sprung.site !== null && !hasResent(sprung.site)) {
    delay = { ...delay, ignoresRetry: true };
    sprung = await steps.spring(delay);
  }
  const first = { run: await steps.judge(sprung), delay };
  const { site, run, trap } = sprung;

  const isTimedOut = hasTimedOut(sprung, survey.hasTimeoutAt(target));
  // A write to other data is no sign of a timeout, because it may be a heartbeat. If it makes a difference, the result stays.
  if (!isTimedOut && first.run.verdict === 'passed') {
    survey.noteUntried(target, site !== null && hasCancelled(site) ? 'cancel-request' : 'no-timeout', holdMs);
    return null;
  }

  const mayHideRetry = run.program.exit !== 0 && trap?.delayEndedBy !== 'retry';
  if (!mayHideRetry || site === null || isFinding(first.run)) {
    if (isTimedOut) survey.noteTimeout(target);
    return first;
  }

  const { second, passedMs } = await tryShorter(
    { ...delay, maxMs: Math.min(run.msAfterTrap, holdMs) },
    steps,
  );
  if (second === null && !hasResent(site)) {
    if (passedMs >= belowTestLimitMs && !survey.isCheckNamed) {
      survey.noteUntried(target, 'time-limit', holdMs);
      return null;
    }
    survey.noteNoRetry(target, run.msAfterTrap);
  }
  survey.noteTimeout(target);
  // Both outcomes can happen, so a safe retry does not excuse a first run that has stopped halfway.
  return second !== null && (isFinding(second.run) || groupRun(first.run) === 'passed') ? second : first;
}

/** `isKnown`: the statement has timed out in another run. */
function hasTimedOut({ run, trap, site }: SprungTrap, isKnown: boolean): boolean {
  if (site === null) return false;
  if (trap?.delayEndedBy === 'cancel' || run.program.exit !== 0) return true;
  if (hasResent(site) || hasRewritten(site)) return true;
  // An extra read may look the write up after a timeout. But a program that polls also reads more while it waits.
  return isKnown && hasExtraRead(site);
}

interface ShorterRuns {
  /** Null if no run shows a retry or a finding. */
  readonly second: SlowResult | null;
  /** The delay that the program has passed without a retry; 0 if there was none. */
  readonly passedMs: number;
}

/** Looks for a delay that ends between the program's first timeout and its last. */
async function tryShorter(tooLong: TrapDelay, steps: SlowTrialSteps): Promise<ShorterRuns> {
  for (let nth = 1; nth <= maxShorterRuns; nth += 1) {
    const delay = { ...tooLong, maxMs: Math.max(1, Math.round(betweenTimeouts ** nth * tooLong.maxMs)) };
    const sprung = await steps.spring(delay);
    const { site } = sprung;
    if (site !== null && (hasResent(site) || hasExtraRead(site))) {
      const run = await steps.judge(sprung);
      // The reads may be polls, so without a retry only a finding says something.
      if (hasResent(site) || isFinding(run)) return { second: { run, delay }, passedMs: 0 };
    }
    // The delay has ended before the first timeout.
    if (sprung.run.program.exit === 0) return { second: null, passedMs: delay.maxMs };
  }
  return { second: null, passedMs: 0 };
}
