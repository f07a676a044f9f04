/**
 * Finds the next membership change that a leader appends to its log, until the log names the nodes that the cluster has.
 * Each change concerns one node, so that each majority before it shares a disk with each majority after it (as in Raft).
 *
 *     node add                      `added`: n4 is joining, and counts for nothing; `joined` once it has caught up
 *     node rm n4                    `removed`
 *     n3 returns with a new disk    under quorum failover: `disk-removed`, and `disk-added` once it has caught up
 */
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

/** Null if no change is due or possible now. `peers` are the other members, so a leader never removes itself. */
export function findMemberChange(core: Core, peers: Iterable<Peer>): MemberChange | null {
  const { membership, wantedMembers } = core;
  for (const peer of peers) {
    const removal = wantedMembers.includes(peer.id) ? null : findRemoval(core, peer.id);
    const change = removal ?? findDiskChange(core, peer);
    if (change !== null) return change;
  }
  const node = wantedMembers.find((wanted) => !membership.members.includes(wanted));
  return node === undefined ? null : { change: 'added', node, membership: withJoining(membership, node) };
}

function findRemoval(core: Core, node: NodeId): MemberChange | null {
  const { members, joining, voters } = withoutVoter(core.membership, node);
  const isOther = (member: NodeId): boolean => member !== node;
  const membership = { members: members.filter(isOther), joining: joining.filter(isOther), voters };

  // The node stays if the settings would be invalid without it, as when `sync` names it.
  const isNeeded =
    typeof parseSettings(formatSettings(core.settings), fullMembersOf(membership)) === 'string';
  return isNeeded ? null : { change: 'removed', node, membership };
}

/**
 * Gives a peer's disk its vote once it has caught up. If the disk replaces another one, the old disk first loses its
 * vote, and a majority without this node must store that change. Otherwise a leader that was replaced long ago could
 * form a majority with the empty disk. The size of a majority stays the same meanwhile. So if too few voting disks are
 * left, as when one of two nodes loses its disk, only a forced promotion helps.
 */
function findDiskChange(core: Core, peer: Peer): MemberChange | null {
  const { membership, settings } = core;
  const { id: node, disk } = peer;
  const isJoining = membership.joining.includes(node);
  if (disk === null || (!isJoining && settings.failover !== 'quorum')) return null;

  const votingDisk = votingDiskOf(membership, node);
  if (votingDisk !== null) {
    // The later disks of a node have higher ids.
    const isReplaced = disk > votingDisk;
    return isReplaced ? { change: 'disk-removed', node, membership: withoutVoter(membership, node) } : null;
  }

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
