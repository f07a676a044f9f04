/**
 * `replab diff`: compares the data of all nodes with one reference, usually the leader, and tells replication lag from
 * divergence.
 *
 *     n1, the leader   x = 2   the reference
 *     n2               x = 1   behind: it only lacks the log entry that set x = 2
 *     n3               x = 7   diverged: catching up does not explain the difference
 *
 * The mode supplies the comparison (`loadDiff`), and builds it on `diffWithLeader` if one node can be the reference.
 * The functions come first in this file, and then the types of the result.
 */
import { compareText } from '../../lib/text.ts';
import { eachShard, ofShard } from '../../model/shard-view.ts';
import type { Snapshot, NodeView } from '../../model/snapshot.ts';
import type { Row } from '../../replication/log/entry.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Position } from '../../replication/log/position.ts';
import type { Version } from '../../replication/requests/request.ts';
import type { ListedConflict } from './listed-conflict.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { Patience } from './engine-access.ts';

/** Compares the nodes of every shard. It takes one shard after the other, because the nodes may hold much data. */
export async function diffShards(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  patience: Patience,
  limit: number,
): Promise<readonly ClusterDiff[]> {
  const diffs: ClusterDiff[] = [];
  for (const shard of eachShard(snapshot).keys())
    diffs.push(await diffShard(cluster, snapshot, shard, patience, limit));
  return diffs;
}

/** Compares the nodes of one shard. The reads bypass the proxy, so network faults do not affect them. */
export async function diffShard(
  cluster: ClusterConnection,
  whole: Snapshot,
  shard = 0,
  patience?: Patience,
  limit?: number,
): Promise<ClusterDiff> {
  const diff = await cluster.kind.rules.loadDiff();
  return await diff(ofShard(whole, shard), { cluster, shard, patience, limit });
}

/** The usual comparison. The reference is the leader, or the node with the newest data if no leader can be read. */
export async function diffWithLeader<Read extends { readonly view: NodeView }>(
  { nodes: views }: Snapshot,
  { leader, read, byNewest, compare, listPairs, describe }: DiffSteps<Read>,
): Promise<ClusterDiff> {
  // Read the nodes. The leader comes last, so that only a node with a forked log can be ahead of it.
  const readsOrReasons: (Read | string)[] = [];
  const readNode = async (view: NodeView): Promise<void> => {
    readsOrReasons[views.indexOf(view)] = view.state === 'running' ? await read(view) : `it is ${view.state}`;
  };
  await Promise.all(views.filter(({ id }) => id !== leader).map(readNode));
  await Promise.all(views.filter(({ id }) => id === leader).map(readNode));

  // Choose the reference, and compare each node with it.
  const reads = readsOrReasons.filter((result) => typeof result !== 'string');
  const reference = reads.find(({ view }) => view.id === leader) ?? reads.toSorted(byNewest)[0];
  const compareNode = async (result: Read | string, i: number): Promise<NodeResult> => {
    if (typeof result === 'string') return { node: views[i]!.id, state: 'unknown', reason: result };
    return compare(reference!, result);
  };
  const nodes = await Promise.all(readsOrReasons.map(compareNode));
  if (reference === undefined) return { reference: null, nodes };

  const { id } = reference.view;
  const { about, ...contents } = describe(reference, id === leader, nodes);
  return {
    reference: { name: id, about, node: id, ...contents, leads: id === leader },
    nodes,
    sample: sampleKeys(listPairs(reference, reads), (values) => values),
  };
}

/** The parts of `diffWithLeader` that depend on the engine. `Read` is what it has read from one node. */
interface DiffSteps<Read> {
  readonly leader: NodeId | undefined;
  /** Reads a node that runs. A text says why that has failed. */
  read(view: NodeView): Promise<Read | string>;
  /** Sorts the node with the newest data first. */
  byNewest(a: Read, b: Read): number;
  compare(reference: Read, node: Read): NodeResult | Promise<NodeResult>;
  listPairs(reference: Read, all: readonly Read[]): Iterable<KeyWithValues>;
  describe(
    reference: Read,
    leads: boolean,
    nodes: readonly NodeResult[],
  ): Omit<Reference, 'name' | 'node' | 'leads'>;
}

/** The reference of a mode in which no single node has the right contents. */
export function describeJoinedReference(keys: number): Reference {
  return {
    name: 'all nodes',
    about: 'what all nodes have together',
    node: null,
    at: null,
    keys,
    leads: false,
  };
}

const maxSampled = 1000;

/** The first thousand keys that exist, sorted. */
export function sampleKeys<T>(
  pairs: Iterable<readonly [string, T]>,
  show: (stored: T) => KeyValues,
): readonly KeyWithValues[] {
  const sample: KeyWithValues[] = [];
  for (const [key, stored] of pairs) {
    const values = show(stored);
    if (values !== null) sample.push([key, values]);
    if (sample.length === maxSampled) break;
  }
  return sample.toSorted(([a], [b]) => compareText(a, b));
}

/** Compares the data of the nodes in one shard. The snapshot shows only this shard. */
export type DiffNodes = (snapshot: Snapshot, context: DiffContext) => Promise<ClusterDiff>;

export interface DiffContext {
  readonly cluster: ClusterConnection;
  readonly shard: number;
  readonly patience: Patience | undefined;
  /** If set, the caller shows at most this many differences of a node, and no `sample`. */
  readonly limit?: number | undefined;
}

/** The differences between the nodes of one shard. */
export interface ClusterDiff {
  /** The contents that the nodes are compared with; null when no node answered. */
  readonly reference: Reference | null;
  readonly nodes: readonly NodeResult[];
  /** In a mode that keeps versions: the keys that differ, or all keys if none does and there are few. */
  readonly placed?: readonly PlacedKey[];
  /** In a mode that lists them, the newest first. */
  readonly conflicts?: readonly ListedConflict[];
  /** Keys of the reference with their values, also equal ones: see `sampleKeys`. */
  readonly sample?: readonly KeyWithValues[];
}

/** Null: the key does not exist. A list: it has siblings. */
export type KeyValues = string | readonly string[] | null;

type KeyWithValues = readonly [key: string, values: KeyValues];

/** If all nodes agree on all keys, `placed` lists them only if there are at most this many. */
export const maxEqualKeys = 100;

/** A key, and its versions on the nodes that keep it. */
export interface PlacedKey {
  readonly key: string;
  /** Nodes with the same versions are together. */
  readonly holdings: readonly Holding[];
}

/** The versions of a key that a group of nodes has. */
export interface Holding {
  readonly nodes: readonly NodeId[];
  /** Another node has a version that these lack, or knows that one of theirs is replaced. */
  readonly isBehind: boolean;
  /** The oldest first. The value of a deletion is null. */
  readonly versions: readonly Version[];
}

interface Reference {
  /** The title of the column that shows its values. */
  readonly name: string;
  /** Its description, in a form that can follow "compared with". */
  readonly about: string;
  /** Null: the reference is the joined contents of all nodes. */
  readonly node: NodeId | null;
  readonly at: Position | null;
  readonly keys: number;
  /** Absent if it has no tables. `publish`: the part of them that is compared; null for all. */
  readonly tables?: { readonly count: number; readonly rows: number; readonly publish: string | null };
  /** The only part of the servers that is compared, such as `the database app`. */
  readonly scope?: string;
  /** The node leads. */
  readonly leads: boolean;
}

/** `behind`: the difference goes away when the node catches up. `diverged`: it does not. */
export interface KeyDiff {
  readonly key: string;
  readonly state: 'behind' | 'diverged';
  /** Both nodes have a write that the other lacks, so catching up will cause a conflict. */
  readonly willConflict?: true;
  /** Null: the key does not exist there. A list: it has siblings. */
  readonly reference: string | readonly string[] | null;
  readonly node: string | readonly string[] | null;
  /** The newest entry after the node's position that touches the key; null when none does. */
  readonly changedAt: string | null;
}

/**
 * `missing`: only the reference has it. `extra`: only the node has it. For a `definition`, each side is `{ definition }`
 * or null, and `columns` is empty if it is a constraint of the table.
 */
export interface TableDiff {
  /** The name of the table, or a text such as `index by_name` for another object. */
  readonly table: string;
  readonly kind:
    | 'values'
    | 'definition'
    | 'primary-key'
    | `${'missing' | 'extra'}-${'row' | 'column' | 'table' | 'object'}`;
  /** The primary key of the row; null if there is none. */
  readonly key: Row | null;
  /** The columns that differ. `reference` and `node` have their values, or are null without such a row. */
  readonly columns: readonly string[];
  readonly reference: Row | null;
  readonly node: Row | null;
}

export interface NodeDiff {
  readonly state: 'equal' | 'behind' | 'diverged';
  /** The node's log holds entries the reference does not, so no log explains the differences. */
  readonly forked: boolean;
  /** On MySQL: the GTIDs of these entries. */
  readonly errant?: string;
  readonly keys: readonly KeyDiff[];
  /** Absent if neither side has tables. */
  readonly tables?: readonly TableDiff[];
  /** The number of further differences in tables, past `DiffContext.limit`. */
  readonly omitted?: number;
  /** The node lacks entries, and replab cannot tell from them whether they explain all differences. */
  readonly mayHaveDiverged?: true;
  /** A server of a real engine applies no more transactions. */
  readonly hasHalted?: true;
}

export type NodeResult =
  | (NodeDiff & { readonly node: NodeId; readonly at: Position | null; readonly size: number })
  | { readonly node: NodeId; readonly state: 'unknown'; readonly reason: string };
