import { nodeOfDisk, type NodeId } from '../../../replication/node-id.ts';
import { formatTimestamp } from '../../commands/status/conflict-words.ts';
import { listPossibleWrites, findSeenPosition } from '../../observe/anomalies.ts';
import {
  listHomeCopies,
  type SeenKey,
  type SeenOperation,
  type Observation,
} from '../../observe/observation.ts';
import { dotOfPosition, type Dot } from '../../../replication/causality/version-vector.ts';
import { diskOfActor, formatActor } from '../../../replication/causality/actor.ts';
import { parsePosition } from '../../../replication/log/position.ts';

/** For each node, a word for each of its values: the timestamp, or else the version. */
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
  if (!showsVersions(key, operations)) return {};
  return Object.fromEntries(
    copies.map(([id, { versions = [], revisions }]) => [
      id,
      revisions ?? versions.map((one) => labelVersion(one, key, operations)),
    ]),
  );
}

/** The versions that the client of a write had seen. Null unless the boxes show the versions of its key. */
export function describeContext(write: SeenOperation, { keys, operations }: Observation): string | null {
  const [key, seen] = [keys.find((one) => one.key === write.key), write.answer?.context];
  if (key === undefined || seen === undefined || !showsVersions(key, operations)) return null;
  const { contextText = '-' } = write.answer!;
  if (contextText !== '-' && listHomeCopies(key).some(([, { revisions }]) => revisions !== undefined))
    return `had seen ${contextText}`;
  if (seen.length === 0) return 'had seen nothing';
  return `had seen up to ${seen.map((one) => labelVersion(one, key, operations)).join(' ')}`;
}

/** Versions say more than the values only for a key that several clients write, or that has siblings or a tombstone. */
function showsVersions(key: SeenKey, operations: readonly SeenOperation[]): boolean {
  const copies = listHomeCopies(key).map(([, copy]) => copy);
  if (
    key.reason !== 'chosen' ||
    copies.some(
      ({ versions, revisions, timestamp }) =>
        (versions ?? revisions) === undefined || timestamp !== undefined,
    )
  )
    return false;
  return (
    new Set(listPossibleWrites(key.key, operations).map(({ client }) => client)).size > 1 ||
    copies.some(({ state, values }) => state !== 'stored' || values.length > 1)
  );
}

/** The number is enough if one node has made all versions. A node with a new disk counts anew, and needs its disk too. */
function labelVersion({ actor, counter }: Dot, key: SeenKey, operations: readonly SeenOperation[]): string {
  const written = listPossibleWrites(key.key, operations).flatMap(
    (one) => parsePosition(findSeenPosition(one) ?? '') ?? [],
  );
  const dots = [
    ...listHomeCopies(key).flatMap(([, { versions = [] }]) => versions),
    ...written.map(dotOfPosition),
  ];
  const others = dots.map((one) => one.actor).filter((one) => one !== actor);
  if (others.length === 0) return `v${counter}`;
  const [node, ...otherNodes] = [actor, ...others].map((one) => nodeOfDisk(diskOfActor(one)));
  return `${otherNodes.includes(node!) ? formatActor(actor) : node}/${counter}`;
}
