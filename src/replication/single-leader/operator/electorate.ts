import type { NodeId } from '../../node-id.ts';
import { majorityOf } from '../../quorum.ts';
import { countsDisk, fullMembersOf } from '../membership.ts';
import { furthestOf, type AnsweredNode } from './promotion.ts';

/** The nodes that take part in the choice of a leader, as an operator sees them. */
export interface Electorate {
  /** The nodes that answer and count: full members, and under quorum failover only those with a voting disk. */
  readonly present: readonly AnsweredNode[];
  /** The number of votes that a leader needs, including its own. It is 0 without quorum failover. */
  readonly needed: number;
}

/** Reads the settings and members from the furthest log, because that has the newest ones. */
export function findElectorate(answered: readonly AnsweredNode[]): Electorate {
  const newest = furthestOf(answered)?.status;
  if (newest === undefined) return { present: [], needed: 0 };
  const { membership } = newest;
  const { failover } = newest.settings;
  const present = answered.filter(({ status }) => countsDisk(membership, failover, status.disk));
  return { present, needed: failover === 'quorum' ? majorityOf(fullMembersOf(membership).length) : 0 };
}

/** Whether messages pass between two nodes, in both directions. */
export type Reaches = (a: NodeId, b: NodeId) => boolean;

/** The nodes whose votes a node can get, including itself. A node that may not vote gets none. */
export function findVoters(
  { present }: Electorate,
  node: NodeId,
  reaches: Reaches = () => true,
): readonly NodeId[] {
  const ids = present.map(({ id }) => id);
  return ids.includes(node) ? ids.filter((id) => id === node || reaches(node, id)) : [];
}
