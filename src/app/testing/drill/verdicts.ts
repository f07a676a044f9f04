import type { NodeId } from '../../../replication/node-id.ts';
import type { Recovery } from './recovery.ts';

/** The label of a failure is a stored format, because the file of accepted results has it. */
export const drillVerdicts = {
  recovered: { label: 'recovered', weight: 'passed' },
  crashed: { label: 'crashed', weight: 'failure' },
  hangs: { label: 'hangs', weight: 'failure' },
  'never-recovered': { label: 'never recovered', weight: 'failure' },
  'lasting-damage': { label: 'lasting damage', weight: 'failure' },
  'request-failed': { label: 'request failed', weight: 'failure' },
  rejected: { label: '--verify failed', weight: 'failure' },
  'wrong-count': { label: 'wrong count', weight: 'failure' },
  'lost-writes': { label: 'lost writes', weight: 'failure' },
  'failed-reads': { label: 'failed reads', weight: 'failure' },
  'busy-loop': { label: 'busy loop', weight: 'failure' },
  'not-decided': { label: 'not decided', weight: 'open' },
  'does-not-apply': { label: 'does not apply', weight: 'skipped' },
} as const;

type DrillVerdict = keyof typeof drillVerdicts;
export type ScenarioWeight = (typeof drillVerdicts)[DrillVerdict]['weight'] | 'accepted';

export type ServerOutcome =
  | Recovery
  /** `isCommandAlive`: only the port has closed, as under a wrapper that outlives its server. */
  | { readonly verdict: 'crashed'; readonly how: string; readonly isCommandAlive: boolean }
  /** The probes pass, but requests of the server still wait for a dead node. */
  | { readonly verdict: 'leaks'; readonly queries: number }
  /** The probes time out while such requests wait. */
  | { readonly verdict: 'worker-hangs'; readonly queries: number }
  /** The probes pass, but this usual command no longer succeeds in the second store. */
  | { readonly verdict: 'abandoned'; readonly command: string }
  /** Even a new server fails until this node leads again. */
  | { readonly verdict: 'needs-old-leader'; readonly node: NodeId }
  | { readonly verdict: 'lasting-damage' }
  | { readonly verdict: 'request-failed' }
  | { readonly verdict: 'wrong-count'; readonly miscount: Miscount }
  | { readonly verdict: 'rejected'; readonly exit: number; readonly errors: readonly string[] };

/** How the number of `--count` has changed during some probes. */
export interface CountGrowth {
  readonly probes: number;
  /** Those of `probes` that have passed. */
  readonly passed: number;
  readonly added: number;
  /** What a probe adds without a fault. It is negative for a number that falls, such as a stock. */
  readonly perProbe: number;
}

export interface Miscount extends CountGrowth {
  /** Such as "the reply to query 2 was lost by a reset". */
  readonly loss: string;
}

export interface LostWrites {
  /** The changes in the old leader's log that the new leader lacks. */
  readonly count: number;
  /** Why there may be more, as a clause; null if `count` is exact. */
  readonly unknown: string | null;
  /** At least this many probes have passed at the old leader while replication was cut. */
  readonly probes: number;
}

export interface ScenarioJudgement {
  readonly verdict: DrillVerdict;
  /** One line, which includes the verdict. */
  readonly summary: string;
  readonly recoveredMs?: number | undefined;
  /** The lines of the server and of a probe that explain a failure. */
  readonly errors?: readonly string[];
  /** A failure always has this field. It is empty if there is no evidence for any advice. */
  readonly fix?: string;
  readonly notes?: readonly string[];
  readonly lostWrites?: LostWrites;
  /** How many replies the proxy has lost; only in `lose-reply`. */
  readonly lostReplies?: number;
  readonly miscount?: Miscount;
  /** The old leader, if even a new server has failed until that node led again. */
  readonly stuckAt?: NodeId;
  /** How often replab has started the server again; only with `--restart`. */
  readonly restarts?: number;
}

export function isReadOnlyError(line: string): boolean {
  return /read.?only/i.test(line);
}

/** Ends a scenario without a verdict on the server. */
export class ScenarioStop extends Error {
  override name = 'ScenarioStop';
  /** `bad-probe` and `unconnected` also end the drill, and `bad-probe` takes back each recovery that the probe has shown. */
  readonly kind: 'bad-probe' | 'unconnected' | 'not-decided' | 'does-not-apply';
  readonly details: Pick<ScenarioJudgement, 'errors' | 'fix' | 'notes'>;

  constructor(kind: ScenarioStop['kind'], reason: string, details: ScenarioStop['details'] = {}) {
    super(reason);
    this.kind = kind;
    this.details = details;
  }

  toJudgement(): ScenarioJudgement {
    const verdict = this.kind === 'does-not-apply' ? this.kind : 'not-decided';
    return { verdict, summary: `${drillVerdicts[verdict].label}: ${this.message}`, ...this.details };
  }
}

/** The user's own database has died, or the server goes around the proxy. Neither the server nor the probe gets the blame. */
export class OutsideCause extends ScenarioStop {
  override name = 'OutsideCause';

  constructor(reason: string, fix: string) {
    super('not-decided', reason, { fix });
  }
}

/** The probe fails even with a new server. `judgement` replaces this stop if the fault proves to be the cause. */
export class PossibleDamage extends ScenarioStop {
  override name = 'PossibleDamage';
  readonly judgement: ScenarioJudgement;

  constructor({ kind, message, details }: ScenarioStop, judgement: ScenarioJudgement) {
    super(kind, message, details);
    this.judgement = judgement;
  }
}
