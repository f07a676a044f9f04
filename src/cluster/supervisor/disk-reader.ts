import type { NodeView } from '../../model/snapshot.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { DiscardedEntry } from '../../replication/discarded.ts';
import type { LogHistory } from '../../replication/survival.ts';
import { paths } from '../control/state-dir.ts';
import type { InspectedLog } from '../engines/engine.ts';
import { replabEngine } from '../engines/replab/replab.ts';

export interface DiskReader {
  log(other: LogHistory | null): InspectedLog | null;
  discarded(): readonly DiscardedEntry[];
}

/** Reads one shard from the files of a node. It runs in the command's process, so that the supervisor is not blocked. */
export function openDiskReader(
  cluster: { readonly dir: string; readonly spec: ClusterSpec },
  node: Pick<NodeView, 'id' | 'disk'>,
  shard: number,
): DiskReader {
  const { disk } = replabEngine;
  const dir = paths.nodeData(cluster.dir, node.id, node.disk);
  return {
    log: (other) => disk.inspectLog(dir, shard, other),
    discarded: () => disk.inspectDiscarded(dir, shard),
  };
}
