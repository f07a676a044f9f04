/**
 * After `replab disk n3 slow 2s`, each commit blocks n3 for 2 s, so under a load it misses every probe. It is silent like
 * a busy node, but replab knows why, and a wait for its answer may never end. So `expect` and the selectors go on without
 * a slowed node, as they do without a paused one.
 */
import { decodeFault } from '../../faults/faults.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';

/** The extra time that a fault adds to each commit of the node; 0 without such a fault. */
export function findSlowdownMs({ id }: NodeView, { nodes, faults }: Snapshot): number {
  const ids = nodes.map((node) => node.id);
  for (const { text } of faults) {
    const params = decodeFault(text, ids);
    if (typeof params === 'string' || params.kind !== 'disk') continue;
    if (params.trouble === 'slow' && params.node === id) return params.slowMs;
  }
  return 0;
}
