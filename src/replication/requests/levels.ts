/**
 * Consistency levels, as in Cassandra: how many of a key's replicas must take part in a read or a write.
 *
 * Example: a key has the replicas n1, n2 and n3. The level `quorum` needs 2 of them. `local-quorum` needs a majority of
 * those in the coordinator's region, and `each-quorum` a majority in every region.
 */
import { nodeList, type NodeId } from '../node-id.ts';
import { majorityOf } from '../quorum.ts';

/** The condition that an operation waits for: in each group, `need` of the replicas `among`. */
export type Quorum = readonly { readonly among: readonly NodeId[]; readonly need: number }[];

export const levelWords = ['one', 'quorum', 'all', 'local-quorum', 'each-quorum'];

export const levelsText = `${levelWords.join(', ')} or a number of replicas`;

export const levelForm = `${levelWords.join('|')}|K`;

export function isRegional(level: string): boolean {
  return level === 'local-quorum' || level === 'each-quorum';
}

/** The number of replicas that a level needs in one group of `n`; null if the text is no level. */
export function levelOf(text: string, n: number): number | null {
  if (text === 'one') return 1;
  if (text === 'quorum' || text === 'majority' || isRegional(text)) return majorityOf(n);
  if (text === 'all') return n;
  return /^[1-9]\d{0,3}$/.test(text) ? Number(text) : null;
}

/** `level` is valid. The result may need more replicas than there are. */
export function quorumOf(
  level: string,
  replicas: readonly NodeId[],
  regionOf: (node: NodeId) => string | null,
  localRegion: string | null,
): Quorum {
  if (!isRegional(level)) return [{ among: replicas, need: levelOf(level, replicas.length)! }];
  const regions = level === 'local-quorum' ? [localRegion] : [...new Set(replicas.map(regionOf))];
  return regions.map((region) => {
    const among = replicas.filter((replica) => regionOf(replica) === region);
    return { among, need: majorityOf(among.length) };
  });
}

/** The groups in which too few replicas count. */
export function unmetIn(quorum: Quorum, counts: (replica: NodeId) => boolean): Quorum {
  return quorum.filter((group) => !isGroupMet(group, counts));
}

export function isMet(quorum: Quorum, counts: (replica: NodeId) => boolean): boolean {
  return quorum.every((group) => isGroupMet(group, counts));
}

function isGroupMet({ among, need }: Quorum[number], counts: (replica: NodeId) => boolean): boolean {
  let counted = 0;
  for (const replica of among) if (counts(replica)) counted += 1;
  return counted >= need;
}

/** The replicas that must have a version so that each read with `quorum` finds it: n - r + 1 in each group. */
export function overlapOf(quorum: Quorum): Quorum {
  return quorum.map(({ among, need }) => ({ among, need: among.length - need + 1 }));
}

/** `2 of the replicas n1, n2 and n3`, for the group that needs the most. */
export function describeQuorum(quorum: Quorum): string {
  const { among, need } = quorum.toSorted((a, b) => b.need - a.need)[0]!;
  return `${need} of the replicas ${nodeList(among)}`;
}
