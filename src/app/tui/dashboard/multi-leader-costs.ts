import { listSilent, type NodeView } from '../../../model/snapshot.ts';
import type { Span } from '../line.ts';
import type { Scene } from '../scene.ts';
import { formatCount, sketchOf } from './lag.ts';

/** With several leaders: the node that has the most changes of which no other node has a copy. */
export function describeSoleCopies(scene: Scene): readonly Span[] {
  if (scene.kind.descriptor.leaderPer !== 'region') return [];
  const [silent] = listSilent(scene.snapshot);
  if (silent !== undefined) return [['dim', `not known until ${silent.id} answers`]];
  const holders = scene.snapshot.nodes.map((node) => ({ node, have: sketchOf(node, scene)?.have ?? {} }));
  const sole = new Map<NodeView, number>();
  for (const origin of Object.keys(scene.history.writes.at(-1)!.ends)) {
    const [first, second] = holders.toSorted((a, b) => (b.have[origin] ?? 0) - (a.have[origin] ?? 0));
    const lead = first!.have[origin]! - (second?.have[origin] ?? 0);
    sole.set(first!.node, (sole.get(first!.node) ?? 0) + lead);
  }
  const [node, changes = 0] = [...sole].toSorted((a, b) => b[1] - a[1])[0] ?? [];
  if (node === undefined) return [];
  if (changes === 0) return ['only writes in flight'];
  return [`~${formatCount(changes, scene)} that ${node.id} has, and no other running node`];
}

export function describeConflicts(scene: Scene): readonly Span[] {
  const counts = scene.snapshot.nodes.flatMap((node) => {
    const conflicts = sketchOf(node, scene)?.conflicts ?? 0;
    return conflicts === 0 ? [] : `${conflicts} at ${node.id}`;
  });
  return counts.length === 0 ? [] : [`${scene.glyphs.conflict} ${counts.join(', ')}`];
}
