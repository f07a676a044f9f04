import { ofShard } from '../../../model/shard-view.ts';
import type { NodeView } from '../../../model/snapshot.ts';
import { readLogFormat } from '../../../replication/log/log-kinds.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { LogHistory } from '../../../replication/log/survival.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { paths } from '../../../cluster/state/state-dir.ts';
import { inspectRows } from '../../../node/store/inspect-disk.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { streamChanges } from '../client/change-stream.ts';
import { chooseLog } from '../client/choose-log.ts';
import { withLeaders } from '../client/view.ts';
import { applySnapshot, type SinkSnapshot } from './apply-snapshot.ts';
import { applyTransactions, UnfinishedSnapshot, type Sink, type SinkStep } from './apply.ts';
import { findResumption, readSinkProgress } from './progress.ts';
import { StoreTransaction } from './store-transaction.ts';

export interface CatchUp {
  /** Null: the leader. */
  readonly node: NodeId | null;
  /** The log of that node at the beginning. */
  readonly history: LogHistory;
  readonly follow: boolean;
  onProgress(text: string): void;
}

/** Applies the log, and a snapshot wherever the log does not reach back to the position of the store. */
export async function* catchUpStore(
  cluster: ClusterConnection,
  sink: Sink,
  asked: CatchUp,
): AsyncGenerator<SinkStep> {
  const { store, source, signal } = sink;
  const { node, follow } = asked;
  for (let { history } = asked; ;) {
    const progress = await readSinkProgress(new StoreTransaction(store, signal), source);
    try {
      const changes = { node, follow, signal, shard: source.shard, after: findResumption(progress, history) };
      if (!progress.isCopying) return yield* applyTransactions(streamChanges(cluster, changes), sink);
    } catch (error) {
      const isTrimmed = error instanceof ReplabError && error.code === 'changes-trimmed';
      if (!isTrimmed && !(error instanceof UnfinishedSnapshot)) throw error;
    }
    const view = chooseLog(
      ofShard(withLeaders(await cluster.freshSnapshot(), 'replication log'), source.shard),
      node,
    );
    const snapshot = readSnapshot(cluster, view, source.shard);
    if (cluster.incarnation() !== source.life) throw new ReplabError('sink-foreign');
    const step = await applySnapshot(snapshot, sink, (done, all) => {
      if (done < all) asked.onProgress(`copying a snapshot of ${view.id}: part ${done} of ${all}`);
    });
    history = { epochs: snapshot.epochs, last: snapshot.last };
    if (step === null) continue;
    yield step;
    // A run must end even if the node trims faster than the store can follow.
    if (step.fencedBy !== null || (!follow && snapshot.at.index >= asked.history.last.index)) return;
  }
}

function readSnapshot(
  { name, dir, spec }: ClusterConnection,
  { id: node, disk }: NodeView,
  shard: number,
): SinkSnapshot {
  const { publication } = readLogFormat(spec.options, node);
  try {
    return { node, shards: spec.shards, ...inspectRows(paths.nodeData(dir, node, disk), shard, publication) };
  } catch (error) {
    throw new ReplabError('turn-failed', { cluster: name, node, detail: (error as Error).message });
  }
}
