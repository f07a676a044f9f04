import { nodeOfDisk, type NodeId } from '../../node-id.ts';
import type { Core } from './core.ts';
import { fullMembersOf, votingDiskOf, withJoining, withVoters, type Membership } from '../membership.ts';
import type { Peer } from './peers.ts';
import { formatSettings, parseSettings } from '../settings.ts';

export interface MemberChange {
  readonly change: 'added' | 'joined' | 'removed' | 'disk-removed' | 'disk-added';
  readonly node: NodeId;
  readonly membership: Membership;
}

/** Under load a follower never has the leader's last entry. It has caught up if it lacks no more than these. */
const nearEntries = 1024;

/**
 * The next step from the members in the log to the nodes and disks that the cluster has; null if none is possible now.
 * A step changes one node, so that each majority before it shares a disk with each majority after it.
 */
export function findMemberChange(core: Core, peers: Iterable<Peer>): MemberChange | null {
  const { membership, wantedMembers } = core;
  for (const peer of peers) {
    const change =
      (wantedMembers.includes(peer.id) ? null : findRemoval(core, peer.id)) ?? findDiskChange(core, peer);
    if (change !== null) return change;
  }
  const node = wantedMembers.find((wanted) => !membership.members.includes(wanted));
  return node === undefined ? null : { change: 'added', node, membership: withJoining(membership, node) };
}

function findRemoval(core: Core, node: NodeId): MemberChange | null {
  const { members, joining, voters } = withoutVoter(core.membership, node);
  const isOther = (member: NodeId): boolean => member !== node;
  const membership = { members: members.filter(isOther), joining: joining.filter(isOther), voters };
  const isNeeded =
    typeof parseSettings(formatSettings(core.settings), fullMembersOf(membership)) === 'string';
  return isNeeded ? null : { change: 'removed', node, membership };
}

/**
 * A disk is replaced in two steps, and a majority without the node must take the first one. Otherwise a leader that was
 * replaced long ago could form a majority with the empty disk.
 */
function findDiskChange(core: Core, peer: Peer): MemberChange | null {
  const { membership, settings } = core;
  const { id: node, disk } = peer;
  const isJoining = membership.joining.includes(node);
  if (disk === null || (!isJoining && settings.failover !== 'quorum')) return null;
  const voting = votingDiskOf(membership, node);
  if (voting !== null)
    return disk > voting
      ? { change: 'disk-removed', node, membership: withoutVoter(membership, node) }
      : null;
  if (!hasCaughtUp(core, peer)) return null;
  return { change: isJoining ? 'joined' : 'disk-added', node, membership: withVoters(membership, [disk]) };
}

function hasCaughtUp({ configIndex, durable }: Core, { stream, disk, suspected }: Peer): boolean {
  if (stream === null || stream.disk !== disk || suspected) return false;
  return stream.durable.index >= Math.max(configIndex, durable.index - nearEntries);
}

function withoutVoter(membership: Membership, node: NodeId): Membership {
  return { ...membership, voters: membership.voters.filter((disk) => nodeOfDisk(disk) !== node) };
}
