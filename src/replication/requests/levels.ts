import { nodeList, type NodeId } from '../node-id.ts';
import { majorityOf } from '../quorum.ts';

/** The condition that an operation waits for: in each group, `need` of its homes. */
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

/** `level` is valid. The result may need more homes than there are. */
export function quorumOf(
  level: string,
  homes: readonly NodeId[],
  regionOf: (node: NodeId) => string | null,
  localRegion: string | null,
): Quorum {
  if (!isRegional(level)) return [{ among: homes, need: levelOf(level, homes.length)! }];
  const regions = level === 'local-quorum' ? [localRegion] : [...new Set(homes.map(regionOf))];
  return regions.map((region) => {
    const among = homes.filter((home) => regionOf(home) === region);
    return { among, need: majorityOf(among.length) };
  });
}

/** The groups in which too few homes count. */
export function unmetIn(quorum: Quorum, counts: (home: NodeId) => boolean): Quorum {
  return quorum.filter((group) => !isGroupMet(group, counts));
}

export function isMet(quorum: Quorum, counts: (home: NodeId) => boolean): boolean {
  return quorum.every((group) => isGroupMet(group, counts));
}

function isGroupMet({ among, need }: Quorum[number], counts: (home: NodeId) => boolean): boolean {
  let counted = 0;
  for (const home of among) if (counts(home)) counted += 1;
  return counted >= need;
}

/** The homes that must have a version so that each read with `quorum` finds it: n - r + 1 in each group. */
export function overlapOf(quorum: Quorum): Quorum {
  return quorum.map(({ among, need }) => ({ among, need: among.length - need + 1 }));
}

/** `2 of the replicas n1, n2 and n3`, for the group that needs the most. */
export function describeQuorum(quorum: Quorum): string {
  const { among, need } = quorum.toSorted((a, b) => b.need - a.need)[0]!;
  return `${need} of the replicas ${nodeList(among)}`;
}
