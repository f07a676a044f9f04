import { maxShards } from '../../../replication/shard.ts';
import { shardWords } from '../../cli/cluster-words.ts';
import { withCompletion, integer } from '../../cli/params.ts';

/** `--shard`; null if it is absent. */
export function shardOption(summary: string) {
  return withCompletion(shardWords, integer('N', summary, 0, maxShards - 1));
}
