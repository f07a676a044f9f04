import type { SeriesOptions } from '../series.ts';
import type { ScenarioName } from './scenarios.ts';

/** `replab drill --help` explains them. */
export interface DrillOptions extends SeriesOptions {
  readonly serve: string;
  readonly engine: string;
  readonly within: number;
  readonly only: readonly ScenarioName[];
}
