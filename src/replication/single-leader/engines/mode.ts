import type { ModeFace, OptionSpec } from '../../mode.ts';
import type { Op } from '../../request.ts';
import { singleLeader } from '../mode.ts';

/** The facts in which real engines with a single leader differ. */
export interface LeaderEngineFacts extends Partial<Pick<ModeFace, 'findOptionsMistake' | 'listWarnings'>> {
  readonly summary: string;
  readonly options: readonly OptionSpec[];
  readonly operations: readonly Op['kind'][];
  /** The thing that offsets count, in the singular: `byte`, `transaction` or `entry`. */
  readonly unit: string;
}

/** The mode `single-leader` on a real engine. */
export function defineLeaderEngineMode(facts: LeaderEngineFacts): ModeFace {
  return { ...singleLeader, ...facts };
}
