import type { OkAnswer } from '../../../cluster/client/node-connection.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { compareNodes, nodeList, type NodeId } from '../../../replication/node-id.ts';
import type { StandIn } from '../../../replication/requests/request.ts';

type Answer = Pick<OkAnswer, 'holders' | 'standIns'>;

/** The nodes that took part in an operation, for `--json`. Modes in which each node has all keys leave them out. */
export interface HolderFields {
  readonly holders?: readonly NodeId[];
  readonly standIns?: readonly StandIn[];
  /** The regions of the holders. */
  readonly regions?: readonly string[];
}

export function holderFields({ holders, standIns = [] }: Answer, spec: ClusterSpec): HolderFields {
  if (holders === undefined || holders.length + standIns.length === 0) return {};
  const sorted = holders.toSorted(compareNodes);
  return {
    holders: sorted,
    standIns,
    regions: [...new Set(sorted.flatMap((node) => spec.regions?.of[node] ?? []))],
  };
}

/** The holders and stand-ins of an answer, for its history. Undefined in modes in which each node has all keys. */
export function listParticipants({ holders, standIns = [] }: Answer): readonly NodeId[] | undefined {
  return holders && [...holders, ...standIns.map(({ node }) => node)].toSorted(compareNodes);
}

/** ` (n1 and n2 in eu) and n4 in place of n3`, after the number of replicas. */
export function describeHolders(fields: HolderFields): string {
  const [homes, others] = listHolderWords(fields);
  return `${homes === '' ? '' : ` (${homes})`}${others}`;
}

/** `n1 n2 in eu and n4 in place of n3`, in place of the number of replicas. Null: the answer names no homes. */
export function describeHoldersBriefly(fields: HolderFields): string | null {
  const [homes, others] = listHolderWords(fields);
  return homes === '' ? null : homes + others;
}

function listHolderWords({
  holders = [],
  standIns = [],
  regions = [],
}: HolderFields): readonly [string, string] {
  const where = regions.length === 0 ? '' : ` in ${regions.join(', ')}`;
  const others = standIns
    .map(({ node, home }, i) => `${i === 0 ? ' and' : ','} ${node} in place of ${home}`)
    .join('');
  return [holders.length === 0 ? '' : nodeList(holders) + where, others];
}

/** Empty for a strict write. */
export function warnOfHints({ standIns = [] }: HolderFields): string {
  return standIns.length === 0
    ? ''
    : 'sloppy quorum: reads can miss this write until its hints are delivered';
}
