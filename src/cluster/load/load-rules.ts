import type { Snapshot } from '../../model/snapshot.ts';
import type { ReplicaVisibility } from '../../verify/history/replica-facts.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { OkAnswer } from '../client/node-connection.ts';
import type { FinalPlan } from './final-reading.ts';
import { planFinals, repairAtEnd } from '../../modes/leaderless/client/finals.ts';
import { ReplicaProbe } from '../../modes/leaderless/client/replica-probe.ts';
import { planRegionFinals } from '../../modes/multi-leader/client/finals.ts';

/** The rules for loads that depend on the mode. */
export interface LoadRules {
  /** Chooses the final reads, once the nodes agree or the time for that is over. */
  planFinals(snapshot: Snapshot): FinalPlan;
  /** For `--repair`. True if all replicas must be equal afterwards. */
  repairAtEnd?(cluster: ClusterConnection, settleMs: number, mustEnd: () => boolean): Promise<boolean>;
  watchWrites?(snapshot: () => Promise<Snapshot>): WriteWatch;
}

/** Measures when the replicas have the writes of a load. */
export interface WriteWatch {
  onAcknowledged(key: string, answer: Pick<OkAnswer, 'at' | 'holders'>): void;
  end(): Promise<readonly ReplicaVisibility[]>;
}

/** The rules by the name of the mode. If a mode has no row, each of its nodes has all keys. */
const modes: Readonly<Record<string, LoadRules>> = {
  'multi-leader': { planFinals: planRegionFinals },
  leaderless: { planFinals, repairAtEnd, watchWrites: (snapshot) => new ReplicaProbe(snapshot) },
};

export function loadRules(mode: string): LoadRules | null {
  return Object.hasOwn(modes, mode) ? modes[mode]! : null;
}
