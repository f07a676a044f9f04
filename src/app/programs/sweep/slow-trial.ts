/**
 * Tries one slow trap. The proxy cannot see a timeout, only what the program sends after it, and drivers differ in that.
 * With a timeout of 1 s and three attempts:
 *
 *     a pool            sends its retry after 1 s, which ends the delay             one run
 *     one connection    queues its retries, which time out unsent; fails after 3 s    a second run delays for only 1.8 s
 *     no timeout        waits for the whole `--hold`, and ends as usual              no result
 */
import type { TrapDelay } from '../../../model/commit.ts';
import {
  hasCancelled,
  hasExtraRead,
  hasExtraWrite,
  hasResent,
} from '../../../verify/traces/failure-signs.ts';
import type { SprungTrap } from './job.ts';
import type { Target } from './plan.ts';
import { groupRun, isFinding, type TrappedRun } from './result.ts';
import type { TimeoutSurvey } from './timeouts.ts';

/** With two attempts or more, this share of the time until a program gives up lies between its first timeout and its last. */
const betweenTimeouts = 0.6;
/** A test suite goes on after it has given up, so the first shorter delay may still be too long. */
const maxShorterRuns = 3;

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

  if (hasTimedOut(sprung, survey.hasTimeoutAt(target))) survey.noteTimeout(target);
  else if (first.run.verdict === 'passed') {
    const isCancelled = sprung.site !== null && hasCancelled(sprung.site);
    survey.noteUntried(target, isCancelled ? 'cancel-request' : 'no-timeout', holdMs);
    return null;
  }

  const mayHideRetry = first.run.program.exit !== 0 && sprung.trap?.delayEndedBy !== 'retry';
  if (!mayHideRetry || sprung.site === null || isFinding(first.run)) return first;
  const { msAfterTrap } = sprung.run;
  const second = await tryShorter({ ...delay, maxMs: Math.min(msAfterTrap, holdMs) }, steps);
  if (second === null && !hasResent(sprung.site)) survey.noteNoRetry(target, msAfterTrap);
  // Both outcomes can happen, so a safe retry does not excuse a first run that has stopped halfway.
  return second !== null && (isFinding(second.run) || groupRun(first.run) === 'passed') ? second : first;
}

/** `isKnown`: the statement has timed out in another run. */
function hasTimedOut({ run, trap, site }: SprungTrap, isKnown: boolean): boolean {
  if (site === null) return false;
  if (trap?.delayEndedBy === 'cancel' || run.program.exit !== 0) return true;
  if (hasResent(site) || hasExtraWrite(site)) return true;
  // An extra read may look the write up after a timeout. But a program that polls also reads more while it waits.
  return isKnown && hasExtraRead(site);
}

/** Looks for a delay that ends between the program's first timeout and its last. Null if no run shows a retry or a finding. */
async function tryShorter(tooLong: TrapDelay, steps: SlowTrialSteps): Promise<SlowResult | null> {
  for (let nth = 1; nth <= maxShorterRuns; nth += 1) {
    const delay = { ...tooLong, maxMs: Math.max(1, Math.round(betweenTimeouts ** nth * tooLong.maxMs)) };
    const sprung = await steps.spring(delay);
    const { site } = sprung;
    if (site !== null && (hasResent(site) || hasExtraRead(site))) {
      const run = await steps.judge(sprung);
      // The reads may be polls, so without a retry only a finding says something.
      if (hasResent(site) || isFinding(run)) return { run, delay };
    }
    // The delay has ended before the first timeout.
    if (sprung.run.program.exit === 0) return null;
  }
  return null;
}
