import { parseDuration } from '../../../lib/duration.ts';
import type { Rng } from '../../../lib/rng.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ChaosOptions } from '../chaos.ts';
import type { ChaosKind } from '../chaos-kinds.ts';
import type { WorkloadOptions } from '../clients.ts';
import { drawConditions, drawWorkload, type SimOptions } from '../options.ts';
import type { ClientHabits } from './client.ts';
import { operatorActions, type OperatorAction } from './operator.ts';
import { drawFailoverSettings, drawSettings } from './settings.ts';

export interface SingleLeaderSimOptions extends SimOptions {
  readonly workload: WorkloadOptions & ClientHabits;
  readonly chaos: ChaosOptions<ChaosKind | OperatorAction>;
  /**
   * Whether the supervisor knows the highest epoch that it has ever drawn, or only the epochs of the nodes that answer.
   */
  readonly operatorRemembers: boolean;
  /** The share of requests that go to any of the nodes that believe they lead, while there are several. */
  readonly roaming: number;
  /** Under quorum failover, the run ends with a cut of the messages to or from the leader, which must be replaced. */
  readonly lastCut: 'to' | 'from' | null;
}

/**
 * These actions can void a guarantee for the rest of a run, such as that all acknowledged writes survive. Half of the
 * seeds omit them, so that the strong rules stay in force.
 */
const weakeningActions: readonly string[] = ['set', 'set-failover', 'promote-forced'];

/** Draws all options of one simulated single-leader run from its seed. */
export function drawSingleLeaderOptions(rng: Rng, nodes: readonly NodeId[]): SingleLeaderSimOptions {
  const failover = drawFailoverSettings(rng.fork('failover'));
  const timeoutMs = parseDuration(failover['election-timeout']!)!;
  const isSteady = rng.chance(0.5);
  const actions = operatorActions.filter((action) => !isSteady || !weakeningActions.includes(action));
  const { chaos, ...conditions } = drawConditions(rng, nodes, actions);
  return {
    modeOptions: {
      ...drawSettings(rng.fork('settings'), nodes),
      ...failover,
      log: rng.fork('log').pick(['logical', 'logical', 'statement', 'trigger']),
    },
    ...conditions,
    // Faults that end just while the nodes react to them cause the closest races.
    chaos: rng.chance(0.4)
      ? { ...chaos, gapMs: [50, timeoutMs], lastsMs: [0.8 * timeoutMs, 2 * timeoutMs] }
      : chaos,
    workload: drawWorkload(rng.fork('workload'), drawHabits),
    operatorRemembers: rng.chance(0.7),
    roaming: rng.pick([0, 0.5, 1]),
    lastCut: rng.chance(0.2) ? rng.pick(['to', 'from'] as const) : null,
  };
}

export function describeSingleLeaderOptions({
  workload,
  operatorRemembers,
  roaming,
  lastCut,
}: SingleLeaderSimOptions): readonly string[] {
  const { identified, fenced, pinned, sessions } = workload;
  return [
    `habits    identified ${identified}, fenced ${fenced}, pinned ${pinned}, sessions ${sessions}, roaming ${roaming}`,
    `operator  ${operatorRemembers ? 'remembers the highest epoch' : 'knows the epochs of answering nodes only'}`,
    ...(lastCut === null ? [] : [`finally   under quorum failover, a lasting cut ${lastCut} the leader`]),
  ];
}

/** Each number is the share of clients that have the habit. */
function drawHabits(rng: Rng): ClientHabits {
  return {
    identified: rng.pick([0, 0.5, 1]),
    fenced: rng.pick([0, 0.5, 1]),
    pinned: rng.pick([0, 0, 0.3]),
    sessions: rng.fork('sessions').pick([0, 0.5, 1]),
  };
}
