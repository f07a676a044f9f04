/**
 * Reads all data of a cluster, so that two runs of a user's program can be compared by the rows and keys that they have left.
 * A node that cannot be read causes no error: the dataset is then empty, and `unread` has a reason such as "the cluster has
 * no leader".
 */
import { allDataName, type DataChoice, type Dataset, type StoredData } from '../../model/dataset.ts';
import { describeSilence, type NodeView, type Snapshot } from '../../model/snapshot.ts';
import { hasErrorCode, ReplabError } from '../control/errors/errors.ts';
import type { ReadTable } from '../servers/drivers/table-scan.ts';
import { explainUnread } from './exchange-errors.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { Patience } from './engine-access.ts';
import { waitFor } from './wait-for.ts';
import { listSilentSoleWriters } from './await-answers.ts';
import { firstMissing, type Unmet } from './condition.ts';

/** Reads all shards directly, so network faults do not matter. A string says why that is not possible. */
export type ReadStoredData = (
  snapshot: Snapshot,
  cluster: ClusterConnection,
  patience: Patience,
  only?: DataChoice,
  readTable?: ReadTable,
) => Promise<StoredData | string>;

/** Reads the effect of all committed writes. Call it while no client writes. */
export async function readDataset(
  cluster: ClusterConnection,
  patience: Patience,
  only?: DataChoice,
  readTable?: ReadTable,
): Promise<Dataset> {
  const { kind } = cluster;
  const read = await kind.rules.loadDataReader();

  // With several leaders, no node has all writes until they have caught up.
  const caughtUp = kind.rules.regional && kind.rules.conditions?.['caught-up']?.create([], kind);
  const findReasonToWait = (snapshot: Snapshot): Unmet | null => {
    if (patience.signal?.aborted === true) return null;
    return findSilentLeader(snapshot) ?? caughtUp?.(snapshot) ?? null;
  };
  const probe = () => cluster.request('snapshot', { fresh: true, skipsDigests: !caughtUp });
  const { snapshot, missing } = await waitFor(probe, findReasonToWait, patience.withinMs);

  const data =
    missing?.text ?? (await readOrExplain(() => read(snapshot, cluster, patience, only, readTable)));
  const readAtMs = Date.now();
  return typeof data === 'string'
    ? { tables: [], keys: [], unread: [{ name: allDataName, reason: data }], readAtMs }
    : { ...data, readAtMs };
}

/** Returns a reason, and no error, if the node is gone, because the user's program may kill or pause the leader. */
async function readOrExplain(read: () => Promise<StoredData | string>): Promise<StoredData | string> {
  try {
    return await read();
  } catch (error) {
    if (hasErrorCode(error, 'no-leader')) return 'the cluster has no leader';
    if (hasErrorCode(error, 'node-down', 'node-silent'))
      return `${error.facts.node} cannot be read: ${explainUnread(error)}`;
    throw error;
  }
}

/** The node that takes the writes of the shard. Throws `no-leader`. */
export function requireWriter({ cluster, nodes, health }: Snapshot, shard = 0): NodeView {
  const view = nodes.find(({ id }) => id === health.shards[shard]!.writers[0]);
  if (view === undefined) throw new ReplabError('no-leader', { cluster });
  return view;
}

function findSilentLeader(snapshot: Snapshot): Unmet | null {
  return firstMissing(listSilentSoleWriters(snapshot), describeSilence);
}
