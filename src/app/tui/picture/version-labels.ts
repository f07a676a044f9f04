import type { NodeId } from '../../../replication/node-id.ts';
import { formatTimestamp } from '../../commands/status/conflict-words.ts';
import { listPossibleWrites } from '../../observe/anomalies.ts';
import { listHomeCopies, type SeenKey, type SeenOperation } from '../../observe/observation.ts';

/**
 * For each node, a word for each of its values: the timestamp, or else the version. Versions say more than the values
 * only for a key that several clients write, or that has siblings or a tombstone.
 */
export function labelVersions(
  key: SeenKey,
  operations: readonly SeenOperation[],
): Readonly<Record<NodeId, readonly string[]>> {
  if (key.reason !== 'chosen') return {};
  const copies = listHomeCopies(key);
  const stamps = copies.map(([, { timestamp }]) => timestamp ?? null);
  if (stamps.some((one) => one !== null))
    return Object.fromEntries(
      copies.map(([id, { timestamp }]) => [
        id,
        timestamp === undefined ? [] : [formatTimestamp(timestamp, stamps)],
      ]),
    );
  const writes = listPossibleWrites(key.key, operations);
  const isShared = new Set(writes.map(({ client }) => client)).size > 1;
  if (!isShared && copies.every(([, { state, values }]) => state === 'stored' && values.length < 2))
    return {};
  // Each node numbers the versions that it makes.
  const makers = new Set([
    ...copies.flatMap(([, { versions = [] }]) => versions.map(({ node }) => node)),
    ...writes.flatMap(({ answer }) => answer?.node ?? []),
  ]);
  return Object.fromEntries(
    copies.map(([id, { versions = [] }]) => [
      id,
      versions.map(({ node, number }) => (makers.size > 1 ? `${node}/${number}` : `v${number}`)),
    ]),
  );
}
