import type { SeriesOptions } from '../series/series.ts';
import type { ScenarioName } from './scenarios.ts';

/** A value of `--only`. Null stands for each store, and for the scenarios that run without `--only`. */
export interface ScenarioSelection {
  readonly store: string | null;
  readonly scenario: ScenarioName | null;
}

/** `replab help drill` explains them. */
export interface DrillOptions extends SeriesOptions {
  readonly serve: string;
  readonly within: number;
  readonly 'leave-up': boolean;
  readonly only: readonly ScenarioSelection[];
  readonly all: boolean;
  readonly outage: number | null;
  readonly verify: string | null;
  readonly count: string | null;
  /** The main store has `--sync`, so a failover should lose nothing. False if each client chooses whether it waits for a follower. */
  readonly promisesNoLoss: boolean;
}
