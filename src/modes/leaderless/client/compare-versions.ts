import { compareText } from '../../../lib/text.ts';
import type { PlacedCluster } from '../../../replication/leaderless/findings.ts';
import {
  containsVersions,
  newestPosition,
  valuesOf,
  type KeyVersions,
  type VersionRule,
} from '../../../replication/leaderless/siblings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import { covers, positionOfDot } from '../../../replication/causality/version-vector.ts';
import {
  describeJoinedReference,
  maxEqualKeys,
  sampleKeys,
  type ClusterDiff,
  type Holding,
  type KeyDiff,
  type NodeResult,
  type PlacedKey,
} from '../../../cluster/client/diff-cluster.ts';
import { showValues } from '../../../cluster/client/node-connection.ts';
import { findVersions, joinNodeVersions, type NodeVersions } from './read-versions.ts';

export interface ReadNode {
  readonly node: NodeId;
  /** The versions of each key, or a text that says why the node could not be read. */
  readonly contents: NodeVersions | string;
}

/** The joined versions of a key from all nodes, and the nodes that keep the key. */
interface KnownKey {
  readonly all: KeyVersions;
  readonly homes: readonly NodeId[];
}

/**
 * Compares the keys of each node with the joined versions of all nodes. No single node is the reference. A home that
 * lacks a version gets it from a read or a repair, so a node can be behind, but never diverged. `read`: all nodes
 * of the cluster.
 */
export function compareVersions(
  read: readonly ReadNode[],
  { ring, settings: { versions: rule } }: PlacedCluster,
): ClusterDiff {
  const answers = read.flatMap(({ contents }) => (typeof contents === 'string' ? [] : [contents]));
  const known = new Map<string, KnownKey>();
  for (const [key, all] of joinNodeVersions(answers, rule))
    known.set(key, { all, homes: ring.placeKey(key).writers });
  const nodes = read.map(({ node, contents }): NodeResult => {
    if (typeof contents === 'string') return { node, state: 'unknown', reason: contents };
    const keys = [...known]
      .filter(([, { homes }]) => homes.includes(node))
      .flatMap(([key, { all }]) => keyDiff(key, all, findVersions(contents, key), rule))
      .toSorted((a, b) => compareText(a.key, b.key));
    const size = sizeOf([...contents.keys.values()]);
    return { node, state: keys.length === 0 ? 'equal' : 'behind', forked: false, keys, at: null, size };
  });
  const reference = describeJoinedReference(sizeOf(Array.from(known.values(), ({ all }) => all)));
  const isAnswered = nodes.some(({ state }) => state !== 'unknown');
  const sample = sampleKeys(known, ({ all }) => showValues(valuesOf(all)));
  return {
    reference: isAnswered ? reference : null,
    nodes,
    sample,
    placed: placedIn(known, nodes, read, rule),
  };
}

/** Keys that were deleted do not count. */
function sizeOf(keys: readonly KeyVersions[]): number {
  return keys.filter((one) => valuesOf(one).length > 0).length;
}

function placedIn(
  known: ReadonlyMap<string, KnownKey>,
  nodes: readonly NodeResult[],
  read: readonly ReadNode[],
  rule: VersionRule,
): readonly PlacedKey[] {
  const differing = new Set(
    nodes.flatMap((one) => (one.state === 'unknown' ? [] : one.keys.map(({ key }) => key))),
  );
  const isListed = (key: string): boolean =>
    differing.size === 0 ? known.size <= maxEqualKeys : differing.has(key);
  return [...known]
    .filter(([key]) => isListed(key))
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([key, one]) => ({ key, holdings: holdingsOf(key, one, read, rule) }));
}

/** Puts the nodes that lack something last. */
function holdingsOf(
  key: string,
  { all, homes }: KnownKey,
  read: readonly ReadNode[],
  rule: VersionRule,
): readonly Holding[] {
  const holdings = new Map<string, Holding>();
  for (const { node, contents } of read) {
    if (typeof contents === 'string' || !homes.includes(node)) continue;
    const own = findVersions(contents, key);
    const text = JSON.stringify([own.clock, own.siblings]);
    holdings.set(text, {
      nodes: [...(holdings.get(text)?.nodes ?? []), node],
      isBehind: !containsVersions(own, all, rule),
      versions: own.siblings.map((version) => ({ at: positionOfDot(version), value: version.value })),
    });
  }
  return [...holdings.values()].toSorted((a, b) => Number(a.isBehind) - Number(b.isBehind));
}

function keyDiff(key: string, all: KeyVersions, own: KeyVersions, rule: VersionRule): readonly KeyDiff[] {
  if (containsVersions(own, all, rule)) return [];
  const lacked = all.siblings.findLast((one) => !covers(own.clock, one));
  const changedAt = formatPosition(lacked === undefined ? newestPosition(all) : positionOfDot(lacked));
  return [
    {
      key,
      state: 'behind',
      reference: showValues(valuesOf(all)),
      node: showValues(valuesOf(own)),
      changedAt,
    },
  ];
}
