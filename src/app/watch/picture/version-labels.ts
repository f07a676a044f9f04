import type { NodeId } from '../../../replication/node-id.ts';
import { formatTimestamp } from '../../text/conflict-text.ts';
import { listPossibleWrites, findSeenPosition } from '../observe/anomalies.ts';
import {
  listHomeCopies,
  type SeenKey,
  type SeenOperation,
  type Observation,
} from '../observe/observation.ts';
import {
  covers,
  dotOfPosition,
  formatCounters,
  labelDot,
  sameDot,
  withDot,
  type Dot,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { parsePosition } from '../../../replication/log/position.ts';

/** With more nodes, a box is too narrow for the context of a dotted version. */
const maxNodesForContexts = 2;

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
  if (key.versioning?.rule === 'single')
    return `had seen version ${Math.max(...seen.map(({ counter }) => counter))}`;
  return `had seen {${formatCounters(seen.reduce(withDot, []))}}`;
}

/** True if two nodes each have a version that the other lacks, and the recorded writes of these had not seen each other. */
export function hasConcurrentCopies(key: SeenKey, operations: readonly SeenOperation[]): boolean {
  if (!showsVersions(key, operations)) return false;
  const copies = listHomeCopies(key).map(([, { versions = [] }]) => versions);
  const isUnknownTo = (dot: Dot, other: Dot): boolean => {
    const context = findContext(other, key, operations);
    return context !== undefined && !sameDot(dot, other) && !covers(context, dot);
  };
  const hasNews = (own: readonly Dot[], others: readonly Dot[]): boolean =>
    own.some((dot) => others.every((other) => isUnknownTo(dot, other)));
  return copies.some((a) => copies.some((b) => hasNews(a, b) && hasNews(b, a)));
}

/**
 * Versions say more than the values only under a rule that can confuse them, or for a key that several clients write, or
 * that has siblings or a tombstone.
 */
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
    ['single', 'vectors'].includes(key.versioning?.rule ?? '') ||
    new Set(listPossibleWrites(key.key, operations).map(({ client }) => client)).size > 1 ||
    copies.some(({ state, values }) => state !== 'stored' || values.length > 1)
  );
}

/** What the rule of the cluster compares: `version 2`, the vector `{n1:2,n2:1}`, or the dot and its context, `n1:2 saw {n2:1}`. */
function labelVersion(dot: Dot, key: SeenKey, operations: readonly SeenOperation[]): string {
  const { rule, nodes = Infinity } = key.versioning ?? {};
  if (rule === 'single') return `version ${dot.counter}`;
  const context = findContext(dot, key, operations);
  if (context === undefined) return labelDot(dot);
  if (rule === 'vectors') return `{${formatCounters(withDot(context, dot))}}`;
  return nodes > maxNodesForContexts ? labelDot(dot) : `${labelDot(dot)} saw {${formatCounters(context)}}`;
}

/** The context of the write that made a version. Nodes do not report it, so it is undefined unless a client has recorded it. */
function findContext(
  dot: Dot,
  { key }: SeenKey,
  operations: readonly SeenOperation[],
): VersionVector | undefined {
  const write = listPossibleWrites(key, operations).find((one) => {
    const at = parsePosition(findSeenPosition(one) ?? '');
    return at !== null && sameDot(dotOfPosition(at), dot);
  });
  return write?.answer?.context?.reduce(withDot, []);
}
