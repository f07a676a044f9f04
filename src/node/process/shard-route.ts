import type { Op } from '../../replication/requests/request.ts';
import { shardOf } from '../../replication/shard.ts';

/** The shard that executes an operation. `every`: all shards do. `apart`: its keys are in several, so it is refused. */
export type ShardRoute = number | 'every' | 'apart';

/** `named`: the shard that the command named, for an operation without a key. */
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
