import type { ModeFace, OptionSpec } from '../../mode.ts';
import type { Op } from '../../request.ts';
import { multiLeader } from '../mode.ts';
import { findTopologyMistake, meshTopologyOption } from './topology.ts';

/** The facts in which real engines with several leaders differ. */
export interface MeshEngineFacts extends Partial<Pick<ModeFace, 'findOptionsMistake' | 'listWarnings'>> {
  readonly summary: string;
  /** The options besides `topology`. */
  readonly options: readonly OptionSpec[];
  readonly operations: readonly Op['kind'][];
  /** The thing that positions count, in the singular: `byte` or `transaction`. */
  readonly unit: string;
}

/** The mode `multi-leader` on a real engine. */
export function defineMeshEngineMode(facts: MeshEngineFacts): ModeFace {
  return {
    ...multiLeader,
    ...facts,
    options: [meshTopologyOption, ...facts.options],
    findOptionsMistake: (options, members) =>
      findTopologyMistake(options, members) ?? facts.findOptionsMistake?.(options, members) ?? null,
  };
}
