import { compareNodes, diskName, nodeOfDisk, parseDisk, type DiskId, type NodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';

/** The nodes of a cluster, as a config entry (the log's record of settings and members) names them. */
export interface Membership {
  readonly members: readonly NodeId[];
  /**
   * Members that have not caught up yet. They get the log, but count neither for acknowledgements nor for a majority.
   */
  readonly joining: readonly NodeId[];
  /**
   * The disks that count under quorum failover, at most one for each full member. A new disk has forgotten the votes
   * and the entries of the old one, so it cannot simply take its place.
   */
  readonly voters: readonly DiskId[];
}

export function fullMembersOf({ members, joining }: Membership): readonly NodeId[] {
  return members.filter((member) => !joining.includes(member));
}

/** Whether the votes and acknowledgements of a disk count, under this value of the setting `failover`. */
export function countsDisk(
  { members, joining, voters }: Membership,
  failover: string | undefined,
  disk: DiskId,
): boolean {
  if (failover === 'quorum') return voters.includes(disk);
  const node = nodeOfDisk(disk);
  return members.includes(node) && !joining.includes(node);
}

export function votingDiskOf({ voters }: Membership, node: NodeId): DiskId | null {
  return voters.find((disk) => nodeOfDisk(disk) === node) ?? null;
}

/** Makes these disks the voters of their nodes, and the nodes full members. Disks of other nodes are ignored. */
export function withVoters(membership: Membership, disks: readonly DiskId[]): Membership {
  const { members, joining } = membership;
  const given = new Map(disks.map((disk) => [nodeOfDisk(disk), disk]));
  return {
    members,
    joining: joining.filter((node) => !given.has(node)),
    voters: members.flatMap((node) => given.get(node) ?? votingDiskOf(membership, node) ?? []),
  };
}

export function withJoining(membership: Membership, node: NodeId): Membership {
  const { members, joining, voters } = membership;
  if (members.includes(node)) return membership;
  return { members: [...members, node].toSorted(compareNodes), joining: [...joining, node], voters };
}

export function formatMembership({ members, joining, voters }: Membership): ModeOptions {
  return { members: members.join(), joining: joining.join(), voters: voters.map(diskName).join() };
}

/** The inverse of `formatMembership`. If the texts name no members, `fallback` are the members, and no disk votes. */
export function readMembership(texts: ModeOptions, fallback: readonly NodeId[]): Membership {
  const listOf = (name: string): readonly string[] => (texts[name] ? texts[name].split(',') : []);
  return {
    members: texts['members'] === undefined ? fallback : listOf('members'),
    joining: listOf('joining'),
    voters: listOf('voters').map((name) => parseDisk(name)!),
  };
}
