import type { SeriesOptions } from '../series/series.ts';
import type { PlanOptions } from './plan.ts';

/** `replab help sweep` explains them. */
export interface SweepOptions extends SeriesOptions, PlanOptions {
  readonly only: PlanOptions['only'];
  /** False with `--no-strict`. */
  readonly strict: boolean;
  /** The check `split-values` is on. */
  readonly checksSplits: boolean;
  /** The user has asked for the check `timeouts` by name. */
  readonly namesTimeouts: boolean;
  readonly seed: number;
  readonly ignore: readonly string[];
  readonly cache: readonly string[];
  readonly verify: string | null;
  readonly 'leave-up': boolean;
  readonly hold: number;
  readonly 'keep-server': boolean;
  readonly 'skip-startup': boolean;
  readonly 'before-each': string | null;
}
