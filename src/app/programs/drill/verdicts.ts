import type { Recovery } from './recovery.ts';

/** The label of a failure is a stored format, because the file of accepted results has it. */
export const drillVerdicts = {
  recovered: { label: 'recovered', weight: 'passed' },
  crashed: { label: 'crashed', weight: 'failure' },
  hangs: { label: 'hangs', weight: 'failure' },
  'never-recovered': { label: 'never recovered', weight: 'failure' },
  'not-decided': { label: 'not decided', weight: 'open' },
  'does-not-apply': { label: 'does not apply', weight: 'skipped' },
} as const;

type DrillVerdict = keyof typeof drillVerdicts;
export type ScenarioWeight = (typeof drillVerdicts)[DrillVerdict]['weight'] | 'accepted';

export type ServerOutcome =
  | Recovery
  | { readonly verdict: 'crashed'; readonly how: string }
  /** The probes pass, but requests of the server still wait for a dead node. */
  | { readonly verdict: 'leaks'; readonly queries: number };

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

export function isReadOnlyError(line: string): boolean {
  return /read.?only/i.test(line);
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
