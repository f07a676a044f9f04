/**
 * How commands reach replab's built-in nodes: they send operations in RESP, the protocol of Redis, and read a node's keys
 * and log past the proxy.
 */
import { type EngineAccess, scanPrefix } from '../../cluster/client/engine-access.ts';
import { openReplabConnection } from './connection.ts';
import { parseEpoch } from '../../replication/log/position.ts';
import { openNodeReader, tryReading } from './node-reader.ts';

const pageKeys = 1000;

export const replabAccess: EngineAccess = {
  connect: ({ password }, { address, asApp }) => openReplabConnection(address, password, asApp),
  readLog: async (...asked) => (await import('./read-log.ts')).readNodeLog(...asked),
  checkpoint: (cluster, view) => tryReading(view, cluster, (reader) => reader.checkpoint()),
  roundTrips: 1,
  /** The epoch in which the node leads this shard; null if it does not lead, or does not reply. */
  async askLedEpoch({ password }, { address }, shard, withinMs) {
    const connection = openReplabConnection(address, password);
    const answer = await connection.who(shard, withinMs);
    connection.close();
    if (answer.type !== 'told') return null;
    const { role, holding, epoch = null } = answer.told;
    // During a promotion there may be no leader for a moment. The old one holds writes back until it knows the new one.
    return (role === 'leader' || holding === true) && epoch !== null ? parseEpoch(epoch) : null;
  },
  async readKeys(cluster, _snapshot, view, prefix) {
    const found = new Map<string, string>();
    for (const { shard } of view.replicas) {
      using reader = openNodeReader(view, { cluster, shard });
      await scanPrefix(prefix, (after) => reader.page(after || null, pageKeys), found);
    }
    return found;
  },
  async readLogPositions(cluster, view, shard) {
    using reader = openNodeReader(view, { cluster, shard });
    return await reader.contents();
  },
  // The URL names the user `default`, because redis-cli sends the user of a URL even if it is empty.
  revealUrl: ({ password }, { address }) => ({ url: `redis://default:${password}@${address}` }),
};
