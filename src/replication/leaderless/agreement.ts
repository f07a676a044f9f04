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

interface Answer {
  readonly id: NodeId;
  readonly status: SharingStatus;
}

interface Round {
  readonly members: readonly NodeId[];
  readonly answered: readonly Answer[];
  /** A node whose digests do not describe its data yet. */
  readonly unaudited: NodeId | undefined;
  /** A write that is on its way, and that the digests do not show. */
  readonly undelivered?: NodeDifference | null;
}

type JudgedFields = 'contents' | 'isUnaudited' | 'fingerprint' | 'writers' | 'lastWriter' | 'roles';

export interface JudgedAgreement {
  readonly report: NodeDifference & Pick<ShardReport, JudgedFields>;
  /** For the summary. */
  readonly clause: string;
  /** For each node that answered, those that have other versions of a key that both keep. */
  readonly differing: ReadonlyMap<NodeId, readonly NodeId[]>;
}

/** Compares each two nodes on the keys that both keep. No node is the reference for the others. */
export function judgeAgreement(round: Round): JudgedAgreement {
  const { members, answered } = round;
  const differing = new Map(answered.map((one) => [one.id, listDiffering(one, answered)]));
  const { clause, ...compared } = compareContents(round, differing);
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
  { members, unaudited, undelivered }: Round,
  differing: JudgedAgreement['differing'],
): NodeDifference & Pick<ShardReport, 'contents' | 'isUnaudited'> & { readonly clause: string } {
  if (unaudited !== undefined) {
    const found = differAt(unaudited, 'has yet to check its data');
    return { contents: 'unknown', ...found, isUnaudited: true, clause: found.difference };
  }
  const first = [...differing].find(([, others]) => others.length > 0);
  const found =
    undelivered ??
    (first === undefined
      ? noDifference
      : differAt(first[0], `and ${first[1][0]} have different versions of some keys`));
  if (differing.size < members.length)
    return { contents: 'unknown', ...found, clause: 'not all of them answer' };
  return found === noDifference
    ? { contents: 'equal', ...found, clause: 'all of them agree' }
    : { contents: 'behind', ...found, clause: 'new writes are on their way' };
}

function listDiffering({ id, status }: Answer, all: readonly Answer[]): readonly NodeId[] {
  return all.flatMap((other) =>
    other.id === id || status.shared[other.id] === other.status.shared[id] ? [] : [other.id],
  );
}

export function fingerprintReplicas(answered: readonly Answer[]): string {
  return answered.map(({ id, status }) => `${id} ${Object.values(status.shared).join(' ')}`).join();
}

/** Why the nodes do not all work together yet: one does not answer, or does not hear another one. Null if they do. */
export function findUnheard<A extends Answer>(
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

export function listSuspected(answered: readonly Answer[]): readonly ReportedFinding[] {
  return answered.flatMap(({ id }): readonly ReportedFinding[] => {
    const by = answered.flatMap(({ id: one, status }) => (status.suspects.includes(id) ? [one] : []));
    return by.length === 0
      ? []
      : [
          {
            level: 'caution',
            node: id,
            text: `is suspected by ${someOf(by)}`,
            kind: 'suspected',
            next: null,
          },
        ];
  });
}
