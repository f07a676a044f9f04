/**
 * How to start a Redis node: `prepare` cleans its directory and writes redis.conf, with `replicaof` if the node has a
 * `source` to follow. With `--failover sentinel`, a Sentinel runs beside each server.
 */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerCommands, ServerNode, ServerRecipe } from '../../cluster/servers/server.ts';
import type { LeaderControl } from '../../cluster/servers/leader-control.ts';
import { hasSourceAddresses } from '../../cluster/os/source-address.ts';
import { RedisControl } from './control.ts';
import { findRedisPort, readSavedSource, saveSource, writeRedisConfig } from './files.ts';
import { readRedisOption } from './mode.ts';
import { prepareSentinel } from './sentinel.ts';
import { resolveSettings } from '../../cluster/servers/setting-table.ts';
import { redisServerSettings } from './setting-table.ts';
import { placeRedisBaseline } from './baseline.ts';

export function createRedisRecipe(hasSentinels: boolean): ServerRecipe<LeaderControl> {
  return {
    ...(hasSentinels ? { services: ['server', 'sentinel'], dialsFromOwnAddress: hasSourceAddresses } : {}),
    stopSignal: 'SIGTERM',
    prepare: (node) => prepare(node, hasSentinels),
    control: (view) => new RedisControl(view, hasSentinels),
  };
}

async function prepare(node: ServerNode, hasSentinels: boolean): Promise<ServerCommands> {
  const source = node.leads ? null : (node.source ?? (await readSavedSource(node.dir)));
  // Let the source start first, because a replica that fails to connect waits a second before it tries again.
  if (node.isFirstStart && source !== null) await node.awaitNode(source);

  const setting = node.readSetting();
  const persistence = readRedisOption(setting.options, 'persistence');
  // Every full copy leaves a snapshot at both ends, which Redis would load at its start.
  const stale = persistence === 'rdb' ? /^temp-/ : /^temp-|^dump\.rdb$/;
  for (const name of await readdir(node.dir)) if (stale.test(name)) await rm(join(node.dir, name));
  await placeRedisBaseline(node.dir, persistence === 'aof');

  await saveSource(node.dir, source);
  const config = await writeRedisConfig(node, 'redis.conf', [
    ...Object.entries(resolveSettings(redisServerSettings, node)),
    // Port 0 leads nowhere: the source has left the cluster, and the supervisor will name a new one.
    ...(source === null ? [] : [['replicaof', '127.0.0.1', findRedisPort(setting, source) ?? 0]]),
  ]);
  const { server } = node.installation;
  const companions = hasSentinels
    ? [[server, await prepareSentinel(node, source ?? node.id), '--sentinel']]
    : [];
  return { server: [server, config], companions };
}
