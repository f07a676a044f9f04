import type { NodeView } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { DiscardedEntry } from '../../replication/log/discarded.ts';
import type { LogHistory } from '../../replication/log/survival.ts';
import { paths } from '../../cluster/state/state-dir.ts';
import { inspectDiscarded, inspectLog, type InspectedLog } from '../../node/store/inspect-disk.ts';

export interface DiskReader {
  log(other: LogHistory | null): InspectedLog | null;
  discarded(): readonly DiscardedEntry[];
}

/** Reads one shard from the files of a built-in node. It runs in the command's process, so that the supervisor is not blocked. */
export function openDiskReader(
  cluster: { readonly dir: string; readonly spec: ClusterSpec },
  node: Pick<NodeView, 'id' | 'disk'>,
  shard: number,
): DiskReader {
  const dir = paths.nodeData(cluster.dir, node.id, node.disk);
  return {
    log: (other) => inspectLog(dir, shard, other),
    discarded: () => inspectDiscarded(dir, shard),
  };
}
