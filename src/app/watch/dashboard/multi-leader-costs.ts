/** The costs of several leaders. The observer gives the figures; older recordings lack them. */
import { count } from '../../../lib/text.ts';
import type { ConflictReport } from '../../../replication/status/observer.ts';
import type { Span } from '../../text/line.ts';
import type { Scene } from '../scene.ts';
import { formatCount, sketchOf } from './lag.ts';

/** The node that has the most changes of which no other running node has a copy. A silent node comes first. */
export function describeSoleCopies(scene: Scene): readonly Span[] {
  const { nodes, health } = scene.snapshot;
  const { soleCopies } = health.shards[0]!;
  if (soleCopies === undefined) return [];
  const holders = nodes
    .map(({ id, role }) => ({ id, isSilent: role === null, amount: soleCopies[id] ?? 0 }))
    .toSorted((a, b) => b.amount - a.amount);

  const silent = holders.find(({ isSilent }) => isSilent);
  if (silent !== undefined && silent.amount > 0) {
    const amount = formatCount(silent.amount, scene);
    return [['caution', `${silent.id} had at least ${amount} that no other running node has`]];
  }
  const { id, amount } = holders[0]!;
  if (amount > 0) return [`~${formatCount(amount, scene)} that ${id} has, and no other running node`];
  if (silent !== undefined) return [['dim', `not known until ${silent.id} answers`]];
  if (nodes.some((node) => !(node.id in soleCopies))) return [['dim', 'not known until the data are read']];
  return ['only writes in flight'];
}

/** The conflicts at the two nodes that have found the most, and what became of their writes. */
export function describeConflicts(scene: Scene): readonly Span[] {
  const { snapshot, glyphs } = scene;
  const { conflicts } = snapshot.health.shards[0]!;
  const counts = snapshot.nodes
    .map((node) => ({
      id: node.id,
      found: conflicts?.found[node.id] ?? sketchOf(node, scene)?.conflicts ?? 0,
    }))
    .filter(({ found }) => found > 0)
    .toSorted((a, b) => b.found - a.found)
    .map(({ id, found }) => `${found} at ${id}`);
  const shown = counts.length > 2 ? [...counts.slice(0, 2), glyphs.more] : counts;
  const found = counts.length === 0 ? [] : [`${glyphs.conflict} ${shown.join(', ')}`];

  return conflicts === undefined ? found : [...found, ...describeOutcome(conflicts, counts.length > 0)];
}

function describeOutcome(
  { handling, policy, lostAtLeast }: ConflictReport,
  isAnyFound: boolean,
): readonly Span[] {
  const rule = policy === null ? '' : ` (${policy})`;
  if (lostAtLeast === null) return [['caution', 'cannot tell if concurrent updates were lost']];
  if (lostAtLeast > 0) return [['caution', `at least ${count(lostAtLeast, 'write')} lost${rule}`]];
  if (handling === 'overwrite') return [];
  const outcomes = { discard: 'no lost write is known', merge: 'merged', keep: 'kept as siblings' };
  return isAnyFound ? [outcomes[handling]] : [];
}
