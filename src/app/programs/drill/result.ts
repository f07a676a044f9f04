import type { TimeRange } from '../../page/page-data.ts';
import type { ProbeRun } from './recovery.ts';
import type { ScenarioName } from './scenarios.ts';

/** The label of a failure is a stored format, because the file of accepted results has it. */
export const drillVerdicts = {
  recovered: { label: 'recovered', weight: 'passed' },
  crashed: { label: 'crashed', weight: 'failure' },
  hangs: { label: 'hangs', weight: 'failure' },
  'never-recovered': { label: 'never recovered', weight: 'failure' },
  'not-decided': { label: 'not decided', weight: 'open' },
  'does-not-apply': { label: 'does not apply', weight: 'skipped' },
} as const;

export type DrillVerdict = keyof typeof drillVerdicts;
export type ScenarioWeight = (typeof drillVerdicts)[DrillVerdict]['weight'] | 'accepted';

export interface ScenarioJudgement {
  readonly verdict: DrillVerdict;
  /** One line, which includes the verdict. */
  readonly summary: string;
  readonly recoveredMs?: number | undefined;
  /** The lines of the server and of a probe that explain a failure. */
  readonly errors?: readonly string[];
  readonly fix?: string;
  readonly notes?: readonly string[];
}

/** Times count from the moment at which the server was ready. */
export interface ScenarioCourse {
  readonly probes: readonly ProbeRun[];
  /** The writes of replab itself, which show the outage of the database. */
  readonly ownWrites: readonly (TimeRange & { readonly isDone: boolean })[];
  readonly steps: readonly { readonly atMs: number; readonly text: string }[];
  readonly endMs: number;
}

export interface ScenarioRun extends ScenarioJudgement {
  readonly scenario: ScenarioName;
  readonly tookMs: number;
  /** The output of the server, without the middle of a long one. */
  readonly output: string;
  /** Null if the fault did not begin. */
  readonly course: ScenarioCourse | null;
  readonly accepted?: { readonly reason: string };
}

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
  /** The drill has ended before these were done. */
  readonly notTried: readonly ScenarioName[];
  readonly doubts: readonly string[];
  readonly warnings: readonly string[];
  readonly acceptance: {
    readonly file: string;
    readonly isSaved: boolean;
    readonly added: readonly ScenarioEntry[];
    readonly gone: readonly ScenarioEntry[];
  };
}

/** Ends a scenario without a verdict on the server. */
export class ScenarioStop extends Error {
  override name = 'ScenarioStop';
  /** `bad-probe` also ends the drill, and takes back each recovery that the probe has shown. */
  readonly kind: 'bad-probe' | 'not-decided' | 'does-not-apply';
  readonly details: Pick<ScenarioJudgement, 'errors' | 'fix'>;

  constructor(kind: ScenarioStop['kind'], reason: string, details: ScenarioStop['details'] = {}) {
    super(reason);
    this.kind = kind;
    this.details = details;
  }

  toJudgement(): ScenarioJudgement {
    const verdict = this.kind === 'bad-probe' ? 'not-decided' : this.kind;
    return { verdict, summary: `${drillVerdicts[verdict].label}: ${this.message}`, ...this.details };
  }
}

export function weighScenario({ verdict, accepted }: ScenarioRun): ScenarioWeight {
  return accepted === undefined ? drillVerdicts[verdict].weight : 'accepted';
}

export function concludeDrill({ runs, doubts }: DrillReport): 'ok' | 'violated' | 'inconclusive' {
  const weights = new Set(runs.map(weighScenario));
  if (weights.has('failure')) return 'violated';
  return weights.has('open') || doubts.length > 0 ? 'inconclusive' : 'ok';
}
