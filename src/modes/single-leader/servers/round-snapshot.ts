import { pollUntil } from '../../../cluster/os/poll.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatEpoch } from '../../../replication/log/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Lineage } from '../../../replication/single-leader/servers/lineage.ts';
import { positionOfServer, type AnsweredServer } from '../../../replication/single-leader/servers/servers.ts';
import type { ServerStatus } from '../../../replication/single-leader/servers/status.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import { readConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ManagedNode } from '../../../cluster/supervisor/nodes/node.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import type { Round } from '../../../cluster/supervisor/status/sampler.ts';
import { judgeRound } from '../../../cluster/supervisor/status/status.ts';

export interface LiveServer extends AnsweredServer {
  readonly node: ManagedNode;
  readonly control: LeaderControl;
}

/** The servers that answered in one round of probes. */
export interface RoundSnapshot {
  readonly servers: readonly LiveServer[];
  /** The newest leader that answered. */
  readonly leader: LiveServer | null;
  readonly lineage: Lineage;
  readonly options: ModeOptions;
  readonly unit: string;
}

export function snapshotOfRound(dependencies: OperatorDependencies, round: Round): RoundSnapshot {
  const { cluster, shards } = judgeRound(dependencies, round);
  const servers = dependencies.nodes.flatMap((node): readonly LiveServer[] => {
    const status = round.reports.get(node.id)?.replicas[0] as ServerStatus | undefined;
    const control = (node.process?.control ?? null) as LeaderControl | null;
    return status === undefined || control === null ? [] : [{ id: node.id, node, status, control }];
  });
  return {
    servers,
    leader: servers.find(({ id }) => id === shards[0]!.writers[0]) ?? null,
    lineage: cluster['branches'] as Lineage,
    unit: cluster['unit'] as string,
    options: readConfiguration(dependencies).options,
  };
}

/** Probes until `isDone` or the end of the time, and returns the last snapshot. The pause stays short, because writes may wait. */
export function pollServers(
  dependencies: OperatorDependencies,
  withinMs: number,
  isDone: (snapshot: RoundSnapshot) => boolean,
): Promise<RoundSnapshot> {
  const probe = async (): Promise<RoundSnapshot> => {
    const snapshot = snapshotOfRound(dependencies, await dependencies.sampler.fresh());
    dependencies.roster.changes.refuseIfClosed();
    return snapshot;
  };
  return pollUntil(probe, { pauseMs: 15, withinMs, isDone });
}

/** A busy server may miss a probe. A decision without it could choose a log that lacks writes. */
export function pollAllServers(dependencies: OperatorDependencies): Promise<RoundSnapshot> {
  return pollServers(dependencies, 5000, ({ servers }) =>
    dependencies.nodes.every(({ id, state }) => state !== 'running' || servers.some((one) => one.id === id)),
  );
}

export function findServer({ servers }: RoundSnapshot, id: NodeId | null): LiveServer | null {
  return servers.find((one) => one.id === id) ?? null;
}

export function epochOfServer({ lineage }: RoundSnapshot, { status }: AnsweredServer): string {
  return formatEpoch(positionOfServer(lineage, status, 0).epoch);
}
