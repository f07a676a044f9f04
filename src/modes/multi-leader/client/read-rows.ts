import type { ClusterLogin } from '../../../cluster/client/cluster-connection.ts';
import { compareText } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ConflictRecord } from '../../../replication/multi-leader/data/conflicts.ts';
import { parseTotals, rowNames, type RegionTotals } from '../../../replication/multi-leader/data/rows.ts';
import { parseStoredKey, type StoredKey } from '../../../replication/multi-leader/data/stored-key.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Pair } from '../../../replication/store/read-answer.ts';
import { tryReading, type NodeReader } from '../../../engines/replab/node-reader.ts';

const pageRows = 1000;

/** The data of one node. */
export interface NodeRows {
  readonly node: NodeId;
  /** From after the other rows were read. */
  readonly totals: RegionTotals;
  /** False if the node applied changes while it was read. */
  readonly isStill: boolean;
  readonly keys: ReadonlyMap<string, StoredKey>;
  readonly conflicts: readonly ConflictRecord[];
}

export interface ClusterRows {
  readonly read: readonly NodeRows[];
  readonly silent: readonly { readonly node: NodeId; readonly reason: string }[];
}

/** Reads the keys that begin with `prefix` at the nodes, past the proxy. */
export async function readClusterRows(
  nodes: Snapshot['nodes'],
  cluster: ClusterLogin,
  prefix = '',
): Promise<ClusterRows> {
  const all = await Promise.all(
    nodes.map((view) => tryReading(view, cluster, (reader) => readNodeRows(reader, prefix))),
  );
  return {
    read: all.filter((one) => typeof one !== 'string'),
    silent: all.flatMap((reason, i) => (typeof reason === 'string' ? [{ node: nodes[i]!.id, reason }] : [])),
  };
}

async function readNodeRows(reader: NodeReader, prefix: string): Promise<NodeRows> {
  const readTotalsText = async (): Promise<string | null> =>
    (await readPrefix(reader, rowNames.totals))[0]?.[1] ?? null;
  const before = await readTotalsText();
  const conflicts = await readPrefix(reader, rowNames.conflict);
  const keys = await readPrefix(reader, rowNames.key + prefix);
  const after = await readTotalsText();
  return {
    node: reader.node,
    totals: parseTotals(after),
    isStill: before === after,
    keys: new Map(keys.map(([name, text]) => [name.slice(rowNames.key.length), parseStoredKey(text)])),
    conflicts: conflicts.map(([, text]) => JSON.parse(text) as ConflictRecord),
  };
}

async function readPrefix(reader: NodeReader, prefix: string): Promise<readonly Pair[]> {
  const found: Pair[] = [];
  // A page begins after a name, and the prefix itself can be a name.
  for (let after = Array.from(prefix).slice(0, -1).join(''); ;) {
    const { rows, more } = await reader.versions(after, pageRows);
    found.push(...rows.filter(([name]) => name.startsWith(prefix)));
    if (!more) return found;
    after = rows.at(-1)![0];
    if (compareText(after, prefix) > 0 && !after.startsWith(prefix)) return found;
  }
}
