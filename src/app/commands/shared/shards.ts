import { shardCount } from '../../../model/shard-view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { maxShards } from '../../../replication/shard.ts';
import { shardWords } from './completes.ts';
import { completing, integer } from '../params.ts';

/** `--shard`; null if it is absent. */
export function shardOption(summary: string) {
  return completing(shardWords, integer('N', summary, 0, maxShards - 1));
}

/** Throws `no-such-shard` if the cluster has fewer shards. */
export function checkedShard(shard: number, snapshot: Snapshot): number {
  const shards = shardCount(snapshot);
  if (shard < shards) return shard;
  throw new ReplabError('no-such-shard', { cluster: snapshot.cluster, shard, shards });
}
