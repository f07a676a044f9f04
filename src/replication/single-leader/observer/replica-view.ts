import { formatHash } from '../../../lib/hash.ts';
import type { ReplicaReport } from '../../status/observer.ts';
import { epochView, positionView, type EpochView, type PositionView } from '../../log/position-view.ts';
import { formatEpoch, formatPosition } from '../../log/position.ts';
import type { NodeId } from '../../node-id.ts';
import { listJoinTroubles, type JoinView } from './join-view.ts';
import type { SyncRuleView, WriteRefusal } from '../servers/status.ts';
import type { Role, SingleLeaderStatus } from '../status.ts';
import type { LagView, ShortfallView } from './view.ts';

/**
 * The facts about a replica that answered a probe, as they appear in a snapshot of the cluster's status. Most fields
 * are copied from `SingleLeaderStatus`, which explains them.
 */
export interface LogReplicaReport extends ReplicaReport, JoinView {
  readonly role: Role;
  readonly epoch: EpochView;
  readonly leader: NodeId | null;
  /** The log begins after this position. Earlier entries were trimmed, or came in a snapshot. */
  readonly base: PositionView;
  readonly received: PositionView;
  readonly durable: PositionView;
  readonly applied: PositionView;
  readonly committed: PositionView;
  readonly lag: LagView;
  readonly digest: { readonly kind: 'rows' | 'pages'; readonly at: string; readonly value: string } | null;
  readonly candidate: boolean;
  readonly established: boolean;
  readonly lease: boolean | null;
  readonly rival: string | null;
  readonly keptOut: boolean;
  readonly hasSubset: boolean;
  /** The entry at which it has halted, if the command `skip` can leave that entry out. */
  readonly skippable: PositionView | null;
  readonly openTransactions: number;
  readonly rewinding: boolean;
  readonly degraded: boolean;
  /** The GTIDs of its transactions that the leader lacks. Only a server of MySQL or MariaDB that has some has this field. */
  readonly errant?: string;
  /** Only for a database server: a kill can lose commits that it has acknowledged, as with `synchronous_commit=off`. */
  readonly losesAtKill?: true;
  /** Only for a database server that leads, if it tells them. */
  readonly syncRule?: SyncRuleView;
  readonly refusal?: WriteRefusal;
  readonly isApplyPaused?: true;
  /** Null while a leader answers, and if the replica is not known to lack anything. Older recordings lack this field. */
  readonly shortfall?: ShortfallView | null;
}

export const unknownLag: LagView = {
  entries: null,
  bytes: null,
  receivedMs: null,
  appliedMs: null,
  forked: null,
};

/**
 * Turns the status of a replica into its part of the cluster's snapshot. Its digest is shown only if `isAudited`: the node
 * has checked that its store contains the data that the digest describes.
 */
export function replicaView(
  status: SingleLeaderStatus,
  lag: LagView,
  {
    behind,
    shortfall = null,
    isAudited,
  }: Pick<LogReplicaReport, 'behind' | 'shortfall'> & { readonly isAudited: boolean },
  join: JoinView,
): LogReplicaReport {
  const { digest } = status;
  return {
    role: status.role,
    // Under `apply committed`, the data of a follower lack entries that its log has.
    behind: behind === null ? null : behind + status.received.index - status.applied.index,
    ...join,
    troubles: [
      ...(status.candidate ? ['candidate'] : []),
      ...(status.keptOut ? ['kept-out'] : []),
      ...listJoinTroubles(join),
      ...(status.rewinding ? ['rewinding'] : []),
      ...(lag.forked === true ? ['forked'] : []),
      ...(status.degraded ? ['degraded'] : []),
    ],
    epoch: epochView(status.epoch),
    leader: status.leader,
    base: positionView(status.base),
    received: positionView(status.received),
    durable: positionView(status.durable),
    applied: positionView(status.applied),
    committed: positionView(status.committed),
    lag,
    shortfall,
    digest: isAudited
      ? { kind: digest.kind, at: formatPosition(digest.at), value: formatHash(digest.value) }
      : null,
    keys: status.keys,
    suspects: status.suspects,
    stopped: status.stopped,
    candidate: status.candidate,
    established: status.established,
    lease: status.lease,
    rival: status.rival === null ? null : formatEpoch(status.rival),
    keptOut: status.keptOut,
    hasSubset: status.hasSubset,
    skippable: status.halt?.cause === 'misfit' ? positionView(status.halt.at) : null,
    openTransactions: status.openTransactions,
    rewinding: status.rewinding,
    pending: status.pending,
    degraded: status.degraded,
  };
}
