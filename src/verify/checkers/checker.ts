/**
 * The contract of a checker, which decides one *claim* about a history, such as linearizability. It returns a `Finding`:
 *
 *     write x=1, read x → 1      `valid`, with the number of observations that could have shown a violation
 *     write x=1, read x → nil    `violated`, with a *witness*: the few operations that contradict the claim
 *     write x=1                  `unknown` in the end, because no read tests the claim
 */
import type { Operation } from '../history/operation.ts';
import type { SubjectKind, Subject } from './subject.ts';

/** Long computations call this often. Once it is true they end with `unknown`. */
export type OutOfTime = () => boolean;

/** The few operations that contradict a claim. */
export interface Witness {
  /** The name of the anomaly in the literature, such as `G1a`; null if the name of the claim says enough. */
  readonly anomaly: string | null;
  /** Sentences that explain the contradiction. They name operations by the same labels as the drawing of the witness. */
  readonly why: readonly string[];
  readonly operations: readonly Operation[];
  /**
   * The witness of a search has all operations that it tried to order. This function returns a smaller one. That takes
   * more searches, so it is called only after the verdict.
   */
  readonly shrink?: (outOfTime: OutOfTime) => Witness;
  readonly cutShort?: CutShort;
}

/**
 * Why a witness may have needless operations. Its shrinking took as long as the verdict (`late`), used up the budget, or
 * reached the fixed limit of work.
 */
export type CutShort = 'late' | 'budget' | 'work';

/** Counts, or milliseconds if the name says so; null: there was nothing to measure. */
export type Figures = Readonly<Record<string, number | null>>;

export type Finding =
  /**
   * `seen`: the number of observations that could have shown a violation, and did not. `of`: describes one of them, if
   * the words of `minimum` do not fit this kind of history.
   */
  | { readonly verdict: 'valid'; readonly seen: number; readonly of?: string; readonly figures?: Figures }
  /** `lost`: all acknowledged writes that are gone, if the claim is about these. */
  | {
      readonly verdict: 'violated';
      readonly witness: Witness;
      readonly figures?: Figures;
      readonly lost?: readonly Operation[];
    }
  | { readonly verdict: 'unknown'; readonly reason: string; readonly figures?: Figures };

/** A claim about a history, and how it is decided. Each has its own file, and an entry in `checkers.ts`. */
export interface Checker {
  readonly name: string;
  /** One exact sentence that is true for valid histories, and false for all others. */
  readonly claim: string;
  /** The publication that defines the claim. */
  readonly source: string;
  /** The types of keys that the claim is about. */
  readonly takes: readonly SubjectKind[];
  /** Whether the claim is also about transactions, and not only about operations of one step. */
  readonly transactions: boolean;
  /**
   * For these types of keys, the claim applies only if the history has transactions. Other claims cover their single
   * operations.
   */
  readonly transactionsOnly?: readonly SubjectKind[];
  /** The witness is always small, and explains something that a part of the history would not show. So it is not shrunk. */
  readonly isSmall?: true;
  /** A history with fewer observations is not called valid. `of`: describes one observation. */
  readonly minimum: { readonly count: number; readonly of: string };
  check(subject: Subject, outOfTime: OutOfTime): Finding;
}

export const timeIsUp = 'the time budget is used up; a larger --budget may decide it';

export function violated(
  anomaly: string | null,
  why: readonly string[],
  operations: readonly Operation[],
): Finding {
  const unique = [...new Set(operations)].toSorted((a, b) => a.start - b.start);
  return { verdict: 'violated', witness: { anomaly, why, operations: unique } };
}

/** A witness names at most this many writes that play the same part in it. */
export const alikeMax = 8;

/**
 * Chooses the writes to name in a witness that relies on all of `writes` having ended: all of them, or, if they are
 * more than `alikeMax`, only the one that ended last.
 */
export function nameAlike(writes: readonly Operation[]): readonly Operation[] {
  return writes.length <= alikeMax ? writes : [writes.reduce((a, b) => (b.end > a.end ? b : a))];
}

export function unknown(reason: string): Finding {
  return { verdict: 'unknown', reason };
}

/** `now` is a clock in milliseconds, which is read only at every 256th call. */
export function deadline(now: () => number, budgetMs: number): OutOfTime {
  const end = now() + budgetMs;
  let calls = 0;
  let over = budgetMs <= 0;
  return () => {
    calls += 1;
    if (!over && calls % 256 === 0) over = now() >= end;
    return over;
  };
}
