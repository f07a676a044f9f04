/** For `replab attach`: refuses a Sentinel and a node of a Redis Cluster, with advice on which servers to name instead. */
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { formatServerAddress } from '../../model/address.ts';
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { RedisConnection } from './connection.ts';
import { parseRedisInfo } from './info.ts';
import { useAndClose } from '../../cluster/servers/drivers/closing.ts';

const otherModes = new Map([
  [
    'sentinel',
    {
      what: 'a Sentinel, which has no data',
      advice:
        'Name the master and its replicas. The Sentinel lists them with SENTINEL MASTERS and SENTINEL REPLICAS.',
    },
  ],
  [
    'cluster',
    {
      what: 'a node of a Redis Cluster, which replab does not support',
      advice: 'Name a master and its replicas that run without cluster-enabled.',
    },
  ],
]);

export async function requireStandalone(endpoint: Endpoint, signal: AbortSignal): Promise<void> {
  // Select no database, because a Sentinel and a node of a Redis Cluster refuse SELECT.
  const connection = await RedisConnection.open({ ...endpoint, database: null }, signal);
  const info = parseRedisInfo(await useAndClose(connection, signal, (open) => open.call(['INFO', 'server'])));
  // The second name is that of Valkey.
  const other = otherModes.get(info.get('redis_mode') ?? info.get('server_mode') ?? '');
  if (other === undefined) return;
  const detail = `The server at ${formatServerAddress(endpoint)} is ${other.what}`;
  throw new ReplabError('attach-failed', { detail, advice: other.advice });
}
