/**
 * Judges whether the nodes of a leaderless cluster have the same data. Nodes store different subsets of the keys, so each
 * reports one digest for each peer, over the keys that both store. If n1's digest for n2 is 7 and n2's digest for n1 is 9,
 * the result is "n1 and n2 have different versions of some keys". No node is the reference for the others.
 */
import { someOf } from '../../lib/text.ts';
import { compareNodes, type NodeId } from '../node-id.ts';
import {
  differAt,
  noDifference,
  type NodeDifference,
  type ReportedFinding,
  type ShardReport,
} from '../status/observer.ts';
import type { ReplicaStatus } from '../protocol.ts';
import type { PartitionSummary } from './stale-replicas.ts';

/** The part of a status that the built-in nodes and database servers both report. */
export interface SharingStatus extends ReplicaStatus {
  /**
   * For each peer, a digest of the keys that belong to both nodes. Two nodes have the same versions of these keys if
   * their digests for each other are equal.
   */
  readonly shared: Readonly<Record<NodeId, number>>;
  readonly partitions: readonly PartitionSummary[];
}

interface RespondingNode {
  readonly id: NodeId;
  readonly status: SharingStatus;
}

interface ProbeRound {
  readonly members: readonly NodeId[];
  readonly answered: readonly RespondingNode[];
  /** A node that has yet to check its data against its digests, so that these cannot be compared yet. */
  readonly unaudited: NodeId | undefined;
  /** A write that is on its way, and that the digests do not show. */
  readonly undelivered?: NodeDifference | null;
}

type JudgedFields = 'contents' | 'isUnaudited' | 'fingerprint' | 'writers' | 'lastWriter' | 'roles';

export interface JudgedAgreement {
  readonly report: NodeDifference & Pick<ShardReport, JudgedFields>;
  /** The end of the cluster's summary, such as "all of them agree". */
  readonly clause: string;
  /** For each node that answered, those that have other versions of a key that both keep. */
  readonly differing: ReadonlyMap<NodeId, readonly NodeId[]>;
}

export function judgeAgreement(round: ProbeRound): JudgedAgreement {
  const { members, answered } = round;
  const differing = new Map(answered.map((node) => [node.id, listDiffering(node, answered)]));
  const { clause, ...compared } = compareContents(round, differing);

  // The roles are the groups of nodes that a user can select, as with `@minority`.
  const ids = members.toSorted(compareNodes);
  const minority = Math.floor((ids.length - 1) / 2);
  const working = answered.filter(({ status }) => status.stopped === null).map(({ id }) => id);
  const roles = {
    replicas: working,
    replica: working,
    minority: ids.slice(0, minority),
    majority: ids.slice(minority),
  };

  const fingerprint = fingerprintReplicas(answered);
  return {
    report: { ...compared, fingerprint, writers: working, lastWriter: null, roles },
    clause,
    differing,
  };
}

function compareContents(
  { members, unaudited, undelivered }: ProbeRound,
  differing: JudgedAgreement['differing'],
): NodeDifference & Pick<ShardReport, 'contents' | 'isUnaudited'> & { readonly clause: string } {
  if (unaudited !== undefined) {
    const found = differAt(unaudited, 'has yet to check its data');
    return { contents: 'unknown', ...found, isUnaudited: true, clause: found.difference };
  }

  const found = undelivered ?? findFirstDifference(differing);
  if (differing.size < members.length)
    return { contents: 'unknown', ...found, clause: 'not all of them answer' };
  if (found === noDifference) return { contents: 'equal', ...found, clause: 'all of them agree' };
  return { contents: 'behind', ...found, clause: 'new writes are on their way' };
}

function findFirstDifference(differing: JudgedAgreement['differing']): NodeDifference {
  for (const [node, others] of differing) {
    if (others.length > 0) return differAt(node, `and ${others[0]} have different versions of some keys`);
  }
  return noDifference;
}

function listDiffering({ id, status }: RespondingNode, all: readonly RespondingNode[]): readonly NodeId[] {
  return all.flatMap((other) =>
    other.id === id || status.shared[other.id] === other.status.shared[id] ? [] : [other.id],
  );
}

/** A text that changes when the shared data of any node change. */
export function fingerprintReplicas(answered: readonly RespondingNode[]): string {
  return answered.map(({ id, status }) => `${id} ${Object.values(status.shared).join(' ')}`).join();
}

/** Why the nodes do not all work together yet: one does not answer, or does not hear another one. Null if they do. */
export function findUnheard<A extends RespondingNode>(
  members: readonly NodeId[],
  answered: readonly A[],
  hasHeard: (node: A, other: NodeId) => boolean = () => true,
): string | null {
  const silent = members.filter((member) => !answered.some(({ id }) => id === member));
  if (silent.length > 0) return `waiting for an answer of ${silent.join(', ')}`;
  for (const node of answered) {
    const unheard = members.find(
      (other) => other !== node.id && (!hasHeard(node, other) || node.status.suspects.includes(other)),
    );
    if (unheard !== undefined) return `waiting for ${node.id} to hear ${unheard}`;
  }
  return null;
}

export function listSuspected(answered: readonly RespondingNode[]): readonly ReportedFinding[] {
  const findings: ReportedFinding[] = [];
  for (const { id: node } of answered) {
    const suspecters = answered.filter(({ status }) => status.suspects.includes(node)).map(({ id }) => id);
    if (suspecters.length === 0) continue;
    const text = `is suspected by ${someOf(suspecters)}`;
    findings.push({ level: 'caution', node, text, kind: 'suspected', next: null });
  }
  return findings;
}
