/**
 * Tells current values from old ones. Values are read at other moments than snapshots, and each node at its own:
 *
 *     snapshot   n1 and n2 are at position 282
 *     read       n1 has x = 5
 *     read       n2 has x = 6, because a write has come in between
 *
 * Drawn together, these would look like a divergence. So a value belongs to a snapshot only if its node has the same
 * contents there as before the read. Any other value is `old`: it stands in brackets, and is not compared.
 */
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { listHomeCopies, type Observation, type SeenKey } from './observation.ts';

/** A text that changes when the contents of this node may have changed. */
export function stampNode({ id, state, replicas }: NodeView, { health }: Snapshot): string {
  // The fingerprint of a shard has a part for each node that answers: `n1 …,n2 …`.
  const parts = health.shards.map(({ fingerprint }) =>
    fingerprint.split(/,(?=n\d+ )/).find((part) => part.startsWith(`${id} `)),
  );
  // A real server has no digest while it is written to, so only its position shows the writes.
  const positions = replicas.map((replica) => ('applied' in replica ? replica.applied : null));
  return JSON.stringify([state, parts, positions]);
}

/** Marks the values of those nodes as old whose contents differ between the two snapshots. */
export function markOldValues(keys: readonly SeenKey[], read: Snapshot, shown: Snapshot): readonly SeenKey[] {
  const stamps = new Map(read.nodes.map((node) => [node.id, stampNode(node, read)]));
  const unchanged = shown.nodes.filter((node) => stampNode(node, shown) === stamps.get(node.id));

  return keys.map((key) => {
    const copies = { ...key.copies };
    for (const [id, { values }] of listHomeCopies(key)) {
      if (!unchanged.some((node) => node.id === id)) copies[id] = { state: 'old', values };
    }
    return { ...key, copies };
  });
}

type SeenValues = Pick<Observation, 'snapshot' | 'keys'>;

/** A node that was not read keeps its earlier values as old ones, unless its disk has been replaced since. */
export function keepLastValues(
  { snapshot, keys }: SeenValues,
  earlier: SeenValues | undefined,
): readonly SeenKey[] {
  if (earlier === undefined) return keys;
  const sameDisk = snapshot.nodes.filter(({ id, disk }) =>
    earlier.snapshot.nodes.some((node) => node.id === id && node.disk === disk),
  );

  return keys.map((key) => {
    const known = earlier.keys.find((old) => old.key === key.key)?.copies ?? {};
    const copies = { ...key.copies };
    for (const { id } of sameDisk) {
      const last = known[id];
      if (last?.state === 'stored' || last?.state === 'deleted' || last?.state === 'old')
        copies[id] ??= { state: 'old', values: last.values };
    }
    return { ...key, copies };
  });
}
