import { eachShard, ofShard } from '../../model/shard-view.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { Row } from '../../replication/entry.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Position } from '../../replication/position.ts';
import { diffServers } from './servers/diff-servers.ts';
import { isOnRealEngine } from './servers/drivers.ts';
import type { ListedConflict } from './listed-conflict.ts';
import { clientRules } from './client-rules.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { Patience } from './engine-access.ts';

/** The differences between the nodes of one shard. */
export interface ClusterDiff {
  /** The contents that the nodes are compared with; null when no node answered. */
  readonly reference: Reference | null;
  readonly nodes: readonly NodeResult[];
  /** In a mode that keeps versions: the keys that differ, or all keys if none does and there are few. */
  readonly placed?: readonly PlacedKey[];
  /** In a mode that lists them, the newest first. */
  readonly conflicts?: readonly ListedConflict[];
}

/** A key, and its versions on the nodes that keep it. */
export interface PlacedKey {
  readonly key: string;
  /** Nodes with the same versions are together. */
  readonly holdings: readonly Holding[];
}

export interface Holding {
  readonly nodes: readonly NodeId[];
  /** Another node has a version that these lack, or knows that one of theirs is replaced. */
  readonly isBehind: boolean;
  /** The oldest first. The value of a deletion is null. */
  readonly versions: readonly { readonly at: Position; readonly value: string | null }[];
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
  readonly keys: readonly KeyDiff[];
  /** Absent if neither side has tables. */
  readonly tables?: readonly TableDiff[];
  /** The node lacks entries, and replab cannot tell from them whether they explain all differences. */
  readonly mayHaveDiverged?: true;
  /** A server of a real engine applies no more transactions. */
  readonly hasHalted?: true;
}

export type NodeResult =
  | (NodeDiff & { readonly node: NodeId; readonly at: Position | null; readonly size: number })
  | { readonly node: NodeId; readonly state: 'unknown'; readonly reason: string };

/** Compares the nodes of every shard. It takes one shard after the other, because the nodes may hold much data. */
export async function diffShards(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  patience: Patience,
): Promise<readonly ClusterDiff[]> {
  if (isOnRealEngine(snapshot)) return [await diffServers(cluster, snapshot, patience)];
  const diffs: ClusterDiff[] = [];
  for (const shard of eachShard(snapshot).keys()) diffs.push(await diffCluster(snapshot, shard));
  return diffs;
}

/** Compares the first shard of a cluster of any engine. */
export function diffFirstShard(cluster: ClusterConnection, snapshot: Snapshot): Promise<ClusterDiff> {
  return isOnRealEngine(snapshot) ? diffServers(cluster, snapshot) : diffCluster(snapshot);
}

/** Reads every node past the proxy, and compares the contents in the way that the mode defines. */
async function diffCluster(whole: Snapshot, shard = 0): Promise<ClusterDiff> {
  return await clientRules(whole).diff(ofShard(whole, shard), shard);
}
