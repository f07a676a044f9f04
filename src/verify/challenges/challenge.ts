/**
 * A challenge tests a node that the user has written. It runs a workload under planned faults, and then checks demands:
 * requirements on the recorded history. For example, Maelstrom's `g-set` demands that the nodes serve requests,
 * replicate, recover from the faults, lose no write and converge.
 */
import type { MessageWorkload } from '../workloads/messages/message-workload.ts';
import type { TopologyName } from '../workloads/messages/topologies.ts';
import { demandClaim, distinctIds, finalSum, type IsolationLevel } from './claims.ts';
import type { Demand } from './demand.ts';
import type { FaultSetting, PlannedFault } from './nemesis.ts';
import { demandAvailability, demandRecovery, serves } from './progress.ts';
import { exchangesMessages, remembers, replicates } from './replication.ts';
import type { Scenario } from './scenario.ts';
import { trueMismatches } from './single-values.ts';

/** All that a run of a program needs besides the seed. */
export interface Challenge {
  readonly name: string;
  readonly workload: MessageWorkload;
  readonly nodes: number;
  readonly clients: number;
  readonly ratePerS: number;
  readonly forMs: number;
  readonly keys: number;
  /** A client waits this long for a reply. */
  readonly withinMs: number;
  readonly topology?: TopologyName;
  /** The options of a `link` between all nodes, which lasts for the whole run, such as `--delay 100ms`. */
  readonly network: string | null;
  planFaults(setting: FaultSetting): readonly PlannedFault[];
  /** Scripted tests that run before the workload. If there are any, all clients draw rising values from one counter. */
  readonly scenarios: readonly Scenario[];
  /** The weakest first, because the verdict names the first one that is broken. */
  readonly demands: readonly Demand[];
}

interface Strictness {
  readonly isolation: IsolationLevel;
  /** The share of requests that must succeed, if that is more than `serves` demands. */
  readonly availability: number | null;
}

/** The demands of one of Maelstrom's workloads. */
export function listDemands(
  workload: MessageWorkload,
  { isolation, availability }: Strictness,
): readonly Demand[] {
  return [
    serves,
    ...(workload.model === null ? [] : [workload.model === 'counter' ? exchangesMessages : replicates]),
    // Without a node's final reads, the claims about the end are not decided.
    demandRecovery(workload.converges),
    ...listClaims(workload, isolation),
    ...(availability === null ? [] : [demandAvailability(availability)]),
  ];
}

function listClaims({ name, model }: MessageWorkload, isolation: IsolationLevel): readonly Demand[] {
  switch (model) {
    case null:
      return name === 'unique-ids' ? [distinctIds] : [];
    case 'set':
      return [demandClaim('lost-writes'), demandClaim('convergence')];
    case 'counter':
      return [finalSum, demandClaim('convergence')];
    case 'cas-register':
      return [demandClaim('linearizable'), trueMismatches];
    case 'register':
    case 'list':
      return [remembers, demandClaim(isolation)];
  }
}
