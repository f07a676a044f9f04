import type { Operation } from '../history/operation.ts';
import type { SubjectKind, Subject } from './subject.ts';

/** Long computations call this often. Once it is true they end with `unknown`. */
export type OutOfTime = () => boolean;

/** The few operations that contradict a claim. */
export interface Witness {
  /** The name of the anomaly in the literature, such as `G1a`; null if the name of the claim says enough. */
  readonly anomaly: string | null;
  /** Sentences that explain the contradiction. They name operations as the lanes do. */
  readonly why: readonly string[];
  readonly operations: readonly Operation[];
  /** A search names all that it tried. This leaves out operations, which takes more searches than the verdict did. */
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

/** A claim about a history, and how it is decided. One file each; the table is `checkers.ts`. */
export interface Checker {
  readonly name: string;
  /** One exact sentence that is true for valid histories, and false for all others. */
  readonly claim: string;
  readonly source: string;
  readonly takes: readonly SubjectKind[];
  /** Whether the claim is also about transactions, and not only about operations of one step. */
  readonly transactions: boolean;
  /**
   * Kinds for which the claim is about transactions only, because other claims are about single operations on them.
   */
  readonly transactionsOnly?: readonly SubjectKind[];
  /** Its witness is small already, and explains something that a part of the history would not show. */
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

/** A witness names at most so many writes that play the same part in it. */
export const alikeMax = 8;

/** The writes to name if an argument needs that all of them had ended. The last one stands for many. */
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
