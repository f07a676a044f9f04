import { maxShards } from '../../../replication/shard.ts';
import { shardWords } from './completes.ts';
import { completing, integer } from '../params.ts';

/** `--shard`; null if it is absent. */
export function shardOption(summary: string) {
  return completing(shardWords, integer('N', summary, 0, maxShards - 1));
}
