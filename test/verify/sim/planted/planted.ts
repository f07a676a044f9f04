import type { ModeName } from '../../../../src/replication/modes.ts';
import type { SimulatedLogKind } from '../../../../src/verify/sim/memory-data.ts';
import type { SimOptions } from '../../../../src/verify/sim/options.ts';
import type { SimRequest } from '../../../../src/verify/sim/run.ts';
import { leaderlessBugs } from '../leaderless/planted/bugs.ts';
import { multiLeaderBugs } from '../multi-leader/planted/bugs.ts';
import { singleLeaderBugs } from '../single-leader/planted/bugs.ts';

/** A change of the source: `from` stands exactly once in `src/<file>`. */
export type Edit = readonly [file: string, from: string, to: string];

/** A bug of the kind that gets written, and the rules that must catch it, each as its sentence reads. */
export interface Planted {
  readonly bug: string;
  readonly edits: readonly Edit[];
  /** Where it shows sooner than anywhere. */
  readonly options?: Partial<SimOptions>;
  /** Replaces the kind of log that a seed draws. */
  readonly log?: SimulatedLogKind;
  readonly caughtBy: readonly string[];
}

export function requestOf(mode: string, { options = {}, log }: Planted, seed: number): SimRequest {
  return { mode, seed, options, ...(log !== undefined && { log }) };
}

/** One row for each mode, whose seeds find these bugs. */
export const planted: Readonly<Record<ModeName, readonly Planted[]>> = {
  'single-leader': singleLeaderBugs,
  'multi-leader': multiLeaderBugs,
  leaderless: leaderlessBugs,
};

/** The sentences of all rules in the source of the simulator: the second argument of each `must(…)`. */
export function rulesIn(sources: readonly string[]): readonly string[] {
  const sentence = /\bmust\([^;]*?,\s*(['"])(.+?)\1,/g;
  return [...new Set(sources.flatMap((source) => [...source.matchAll(sentence)].map((match) => match[2]!)))];
}
