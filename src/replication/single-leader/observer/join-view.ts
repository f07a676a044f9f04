/**
 * Describes a node that is not yet a full member with all the data. A new node copies a snapshot, catches up from the log,
 * and only then counts for majorities. `status` shows this as, for example, `n4 is joining (12 entries behind)`.
 */
import { describeBytes } from '../../../lib/size.ts';
import { count } from '../../../lib/text.ts';
import { nodeOfDisk } from '../../node-id.ts';
import { formatPosition } from '../../log/position.ts';
import { countsDisk, fullMembersOf } from '../membership.ts';
import type { CopyStatus, SingleLeaderStatus } from '../status.ts';

/** `joining`: a new node that counts for nothing yet. `non-voting`: a member with a new disk, under quorum failover. */
export const memberStates = ['full', 'joining', 'non-voting'] as const;

export interface JoinView {
  readonly member: (typeof memberStates)[number];
  readonly copy: (Omit<CopyStatus, 'at'> & { readonly at: string }) | null;
}

/** The furthest log says which nodes count, because a node with an empty log cannot know that itself. */
export function viewJoin({ copy, disk }: SingleLeaderStatus, furthest: SingleLeaderStatus): JoinView {
  const { membership, settings, settingsAt } = furthest;
  const isFullMember = fullMembersOf(membership).includes(nodeOfDisk(disk));
  // A log without a config entry names no voters yet.
  const hasVote = settingsAt === 0 || countsDisk(membership, settings['failover'], disk);

  let member: JoinView['member'] = 'joining';
  if (isFullMember) member = hasVote ? 'full' : 'non-voting';
  return {
    member,
    copy: copy === null ? null : { ...copy, at: formatPosition(copy.at) },
  };
}

/** The words for screens, the most telling one first; none for a full member that copies nothing. */
export function listJoinTroubles({ member, copy }: JoinView): readonly string[] {
  return [...(copy === null ? [] : [copy.phase]), ...(member === 'full' ? [] : [member])];
}

/** The phase and its progress, as a clause without the node's name. `behind`: the entries that it lacks. */
export function describeJoin({ member, copy }: JoinView, behind: number | null): string | null {
  if (copy?.phase === 'copying') {
    const size = copy.totalBytes === 0 ? '' : ` of about ${describeBytes(copy.totalBytes)}`;
    return `copies a snapshot from ${copy.from} (${formatCopied(copy)}${size})`;
  }
  const lag = behind === null || behind === 0 ? '' : ` (${count(behind, 'entry')} behind)`;
  if (copy !== null) return `catches up after its snapshot${lag}`;
  if (member === 'full') return null;
  return member === 'joining' ? `is joining${lag}` : `has a new disk and does not vote yet${lag}`;
}

/** The total is an estimate, so a copy that is not complete never shows 100%. */
export function formatCopied({ bytes, totalBytes }: Pick<CopyStatus, 'bytes' | 'totalBytes'>): string {
  return `${Math.min(99, Math.floor((100 * bytes) / Math.max(1, totalBytes)))}%`;
}
