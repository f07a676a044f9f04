/**
 * Chooses the shard of a client's operation. The key alone decides: `GET x` goes to the shard of x. `MGET x y` is refused
 * if the keys are in different shards, because it reads at one log position, and two logs have no common position.
 */
import type { Op } from '../../replication/requests/request.ts';
import { shardOf } from '../../replication/shard.ts';

/** The number of a shard. `every`: all shards run it, as for DBSIZE. `apart`: its keys are in several shards, so it is refused. */
export type ShardRoute = number | 'every' | 'apart';

/** `named`: for an operation without a key, the n of the command's `SHARD n`. */
export function routeOf(op: Op, shards: number, named = 0): ShardRoute {
  if (shards === 1) return 0;
  switch (op.kind) {
    case 'size':
      return 'every';
    case 'scan':
    case 'scan-versions':
    case 'hints':
    case 'copies':
    case 'sql':
    case 'query':
    case 'tables':
      return named;
    case 'mget':
    case 'exists':
    case 'del': {
      const found = new Set(op.keys.map((key) => shardOf(key, shards)));
      return found.size === 1 ? [...found][0]! : 'apart';
    }
    default:
      return shardOf(op.key, shards);
  }
}
