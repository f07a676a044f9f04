/**
 * Decides which slow traps are worth a run. A slow trap tests something only if the program times out, and otherwise costs
 * its whole delay. So a sweep first *searches* for a timeout, one statement at a time, within a time budget:
 *
 *     commit 3, slow-request    the program waits for 6 s, and ends as usual: not tried
 *     commit 3, slow-reply      the same statement, so it gets no run: not tried
 *     commit 2, slow-request    3 s of the budget are left, and the program retries after 1 s: judged as any other trap
 *     all other slow traps      the program has a timeout, so each statement gets the whole `--hold`
 */
import { formatDuration, shortDuration } from '../../../lib/duration.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { isCumulative } from './traces/traced-run.ts';
import { isSlow, type Target } from './plan.ts';
import { nameCommit } from './run-text.ts';

/** The rest of a store is skipped after so many statements without a timeout. One is too few: a fixture often has none. */
const maxUntimedStatements = 3;
/** The budget of the search is `--hold` and this, which makes 10 s by default. */
const furtherSearchMs = 4000;
/** A shorter delay would outlast too few timeouts to be worth a run. */
const minSearchDelayMs = 2500;
const shownCommits = 4;

/** A slow trap without a result. */
export interface UntriedTimeout {
  readonly target: Target;
  /**
   * - `no-timeout`: the program has waited for the whole delay.
   * - `cancel-request`: the same, but it has asked the server to cancel the query, which a delay in the proxy ignores.
   * - `time-limit`: the command has failed late in the delay, without a retry. A time limit of its test may be the cause.
   * - `skipped`: the trap had no run, because of such earlier ones.
   */
  readonly reason: 'no-timeout' | 'cancel-request' | 'time-limit' | 'skipped';
  /** 0 for a skipped trap. */
  readonly delayMs: number;
}

/**
 * The order in which a sweep runs its traps. Startup traps stay last, and slow traps follow the others. The search may reach
 * only two statements, so it begins with those that a retry would write twice. Among them it begins with the last one,
 * because the first ones often belong to a fixture, whose client has no timeout. Two stores take turns.
 */
export function orderTraps(targets: readonly Target[]): readonly Target[] {
  const slow = targets
    .filter(({ trap }) => isSlow(trap.effect))
    .toSorted((a, b) => Number(isCumulative(b.commit)) - Number(isCumulative(a.commit)) || b.index - a.index);
  const turns = new Map<Target, number>();
  for (const ofStore of Map.groupBy(slow, ({ storeIndex }) => storeIndex).values()) {
    const statements = [...Map.groupBy(ofStore, ({ group }) => group).values()];
    for (const [turn, ofStatement] of statements.entries())
      for (const target of ofStatement) turns.set(target, turn);
  }

  const findTurn = (target: Target): number => turns.get(target) ?? -1;
  const others = targets.filter(({ trap }) => !isSlow(trap.effect));
  return [...others, ...slow].toSorted(
    (a, b) => Number(a.isStartup ?? false) - Number(b.isStartup ?? false) || findTurn(a) - findTurn(b),
  );
}

/** All jobs of a sweep share one. */
export class TimeoutSurvey {
  readonly untried: UntriedTimeout[] = [];
  /** The user has named the check `timeouts`, or a slow trap. The search then has no time budget. */
  readonly isCheckNamed: boolean;
  readonly #holdMs: number;
  readonly #timedOut: Target[] = [];
  #firstWithoutRetry: { readonly target: Target; readonly afterMs: number } | undefined;
  /** Resolves when the current run of the search is over. */
  #search: Promise<void> | null = null;
  /** The longest delay that the rest of the budget allows. */
  #affordableMs: number;
  #budgetMs: number;
  readonly #searchedStores = new Set<number>();

  constructor(holdMs: number, isCheckNamed: boolean) {
    this.isCheckNamed = isCheckNamed;
    this.#holdMs = holdMs;
    this.#affordableMs = holdMs;
    this.#budgetMs = isCheckNamed ? Infinity : holdMs + furtherSearchMs;
  }

  /** Calls `attempt` with the longest delay for the trap. Null if the trap is not worth a run. */
  async admit<T>(target: Target, attempt: (delayMs: number) => Promise<T>): Promise<T | null> {
    // A job that did not wait for the search would skip traps that its result makes worth a run.
    while (this.#search !== null) await this.#search;

    const delayMs = this.#chooseDelay(target);
    if (delayMs === null) {
      this.noteUntried(target, 'skipped', 0);
      return null;
    }
    if (this.#hasTimeoutIn(target)) return attempt(delayMs);

    const { promise, resolve } = Promise.withResolvers<void>();
    this.#search = promise;
    this.#searchedStores.add(target.storeIndex);
    const beganMs = performance.now();
    try {
      return await attempt(delayMs);
    } finally {
      if (!this.#hasTimeoutIn(target)) this.#spend(performance.now() - beganMs, delayMs);
      this.#search = null;
      resolve();
    }
  }

  #chooseDelay(target: Target): number | null {
    if (this.hasTimeoutAt(target)) return this.#holdMs;
    const untimed = new Set<string>();
    for (const { target: other, reason } of this.untried)
      if (reason !== 'skipped' && other.storeIndex === target.storeIndex) untimed.add(other.group);

    if (untimed.has(target.group)) return null;
    if (this.#hasTimeoutIn(target)) return this.#holdMs;
    if (untimed.size >= maxUntimedStatements) return null;

    // Each store has its own driver and timeout, so it gets one run even if the other has spent the budget.
    const delayMs = Math.min(this.#holdMs, Math.max(this.#affordableMs, minSearchDelayMs));
    const isFirstInStore = !this.#searchedStores.has(target.storeIndex);
    return delayMs <= this.#affordableMs || isFirstInStore ? delayMs : null;
  }

  /** The next run needs as much time beside its delay as this one did. */
  #spend(tookMs: number, delayMs: number): void {
    this.#budgetMs -= tookMs;
    const leftMs = this.#budgetMs - Math.max(0, tookMs - delayMs);
    this.#affordableMs = Math.floor(leftMs / 500) * 500;
  }

  /** The program has timed out at some commit in the store of this target. */
  #hasTimeoutIn({ storeIndex }: Target): boolean {
    return this.#timedOut.some((other) => other.storeIndex === storeIndex);
  }

  /** The program has timed out at some commit of this statement. */
  hasTimeoutAt({ storeIndex, group }: Target): boolean {
    return this.#timedOut.some((other) => other.storeIndex === storeIndex && other.group === group);
  }

  noteTimeout(target: Target): void {
    this.#timedOut.push(target);
  }

  /** The command has failed `afterMs` after the trap, and has never sent the write again. */
  noteNoRetry(target: Target, afterMs: number): void {
    // A server that fails at its start has no test whose limit could be to blame.
    if (target.isStartup !== true) this.#firstWithoutRetry ??= { target, afterMs };
  }

  /** replab cannot tell a program that does not retry from a test whose own time limit is shorter than the driver's timeout. */
  listWarnings(): readonly string[] {
    if (this.#firstWithoutRetry === undefined) return [];
    const { target, afterMs } = this.#firstWithoutRetry;
    return [
      `The command failed ${shortDuration(afterMs)} into the delay of ${nameCommit(target)}, and replab saw no retry. If a time limit of your test came before the timeout of your driver, that retry is untested.`,
    ];
  }

  noteUntried(target: Target, reason: UntriedTimeout['reason'], delayMs: number): void {
    this.untried.push({ target, reason, delayMs });
  }
}

/** Such as `2 slow traps: the program did not time out and retry within 6s at commit 1, or swallowed the error; …` */
export function describeUntriedTimeouts(untried: readonly UntriedTimeout[], holdMs: number): string {
  const clauses: string[] = [];
  const waited = untried.filter(({ reason }) => reason === 'no-timeout');
  if (waited.length > 0) {
    const delays = Array.from(
      Map.groupBy(waited, ({ delayMs }) => delayMs),
      ([delayMs, some]) => `within ${formatDuration(delayMs)} at ${nameCommits(some)}`,
    );
    clauses.push(
      `the program did not time out and retry ${delays.join(', or ')}, or swallowed the error`,
      `if its timeout and backoff take longer than ${formatDuration(holdMs)}, shorten them or raise --hold`,
    );
  }

  const cancelled = untried.filter(({ reason }) => reason === 'cancel-request');
  if (cancelled.length > 0)
    clauses.push(
      `at ${nameCommits(cancelled)}, the driver sent a cancel request and kept waiting, as it would on a slow network`,
      'give it a socket timeout too, such as socketTimeout in JDBC',
    );

  const limited = untried.filter(({ reason }) => reason === 'time-limit');
  if (limited.length > 0)
    clauses.push(
      `at ${nameCommits(limited)}, the command failed after seconds without a retry, as at a time limit of its test`,
      'if your driver has a timeout, set it to about a second',
    );

  const delayedInFull = new Set(
    untried.filter(({ delayMs }) => delayMs === holdMs).map(({ target }) => target.group),
  );
  // Under the time limit of a test, each further delay would only fail the test again.
  if (limited.length === 0 && untried.some(({ target }) => !delayedInFull.has(target.group)))
    clauses.push(
      'the search has shortened or skipped the other delays: --only slow-request tries each in full, and --match selects the statements of your own code',
    );
  return `${count(untried.length, 'slow trap')}: ${clauses.join('; ')}`;
}

function nameCommits(untried: readonly UntriedTimeout[]): string {
  const names = [...new Set(untried.map(({ target }) => nameCommit(target)))];
  const rest = names.length > shownCommits ? [`${names.length - shownCommits} more`] : [];
  return joinWithAnd([...names.slice(0, shownCommits), ...rest]);
}
