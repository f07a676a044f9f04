import type { SeriesOptions } from '../series.ts';
import type { ScenarioName } from './scenarios.ts';

/** `replab help drill` explains them. */
export interface DrillOptions extends SeriesOptions {
  readonly serve: string;
  readonly engine: string;
  readonly within: number;
  readonly 'leave-up': boolean;
  readonly only: readonly ScenarioName[];
  readonly all: boolean;
  readonly outage: number | null;
  readonly verify: string | null;
}
