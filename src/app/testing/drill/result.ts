import type { NodeId } from '../../../replication/node-id.ts';
import type { TimeRange } from '../../report/page/page-data.ts';
import type { ProbeRun } from './recovery.ts';
import type { ScenarioName } from './scenarios.ts';
import { drillVerdicts, type ScenarioJudgement, type ScenarioWeight } from './verdicts.ts';

/** Times count from the moment at which the server was ready. */
export interface ScenarioCourse {
  readonly probes: readonly ProbeRun[];
  /** The writes of replab itself, which show the outage of the database. `node` has taken the write; null if it has failed. */
  readonly ownWrites: readonly (TimeRange & { readonly node: NodeId | null })[];
  readonly steps: readonly { readonly atMs: number; readonly text: string }[];
  readonly endMs: number;
}

export interface ScenarioRun extends ScenarioJudgement {
  readonly scenario: ScenarioName;
  /** The engine of the broken store; only with `--with`. */
  readonly store?: string | undefined;
  /** Replaces the title of the scenario; only with `--upstream`. */
  readonly title?: string | undefined;
  readonly tookMs: number;
  /** The output of the server, without the middle of a long one. */
  readonly output: string;
  /** Null if the fault did not begin. */
  readonly course: ScenarioCourse | null;
  readonly accepted?: { readonly reason: string };
}

/**
 * What a drill has found so far. It grows in place, so that a signal or an error loses nothing: `Driller` adds the runs,
 * and both it and `Series` add doubts and warnings.
 */
export interface DrillResult {
  runs: ScenarioRun[];
  readonly doubts: Set<string>;
  readonly warnings: string[];
}

export type ScenarioEntry = Readonly<Record<'scenario' | 'result', string>>;

export interface DrillReport {
  /** Such as `npm start on 2 PostgreSQL nodes`. */
  readonly title: string;
  readonly tookMs: number;
  readonly withinMs: number;
  readonly runs: readonly (ScenarioRun & { readonly again: string })[];
  /** The drill has ended before these were done. See `nameTask`. */
  readonly notTried: readonly string[];
  /** `--all` would add these. Empty with `--only`. */
  readonly leftOut: readonly ScenarioName[];
  /** What a user might expect of this drill, although it has not tested that. */
  readonly notTested?: string;
  readonly doubts: readonly string[];
  readonly warnings: readonly string[];
  readonly acceptance: {
    readonly file: string;
    readonly isSaved: boolean;
    readonly added: readonly ScenarioEntry[];
    readonly gone: readonly ScenarioEntry[];
  };
}

export function weighScenario({ verdict, accepted }: ScenarioRun): ScenarioWeight {
  return accepted === undefined ? drillVerdicts[verdict].weight : 'accepted';
}

export function countFailures({ runs }: DrillReport): number {
  return runs.filter((run) => weighScenario(run) === 'failure').length;
}

export function concludeDrill({ runs, doubts }: DrillReport): 'ok' | 'violated' | 'inconclusive' {
  const weights = new Set(runs.map(weighScenario));
  if (weights.has('failure')) return 'violated';
  return weights.has('open') || doubts.length > 0 ? 'inconclusive' : 'ok';
}
