import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerCommands, ServerNode, ServerRecipe } from '../../cluster/servers/server.ts';
import type { LeaderControl } from '../../cluster/servers/leader-control.ts';
import { hasSourceAddresses } from '../../cluster/control/source-address.ts';
import { RedisControl } from './control.ts';
import {
  findRedisPort,
  listLiveRedisSettings,
  readSavedSource,
  saveSource,
  writeRedisConfig,
  type ConfigLine,
} from './files.ts';
import { readRedisOption } from './mode.ts';
import { prepareSentinel } from './sentinel.ts';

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
  // A replica whose first call fails waits a second for the next one.
  if (node.isFirstStart && source !== null) await node.awaitNode(source);
  const setting = node.readSetting();
  const persistence = readRedisOption(setting.options, 'persistence');
  // Every full copy leaves a snapshot at both ends, which Redis would load at its start.
  const stale = persistence === 'rdb' ? /^temp-/ : /^temp-|^dump\.rdb$/;
  for (const name of await readdir(node.dir)) if (stale.test(name)) await rm(join(node.dir, name));
  await saveSource(node.dir, source);
  const hub = setting.hubs[node.id]?.['server'];
  const config = await writeRedisConfig(node, 'redis.conf', [
    ['port', node.endpoint.port],
    ['masterauth', node.endpoint.password!],
    ...listPersistence(persistence, node),
    ...listLiveRedisSettings(setting),
    ...fixedSettings,
    ...(hub === undefined ? [] : [['replica-announce-port', hub]]),
    // Port 0 leads nowhere: the source has left the cluster, and the supervisor will name a new one.
    ...(source === null ? [] : [['replicaof', '127.0.0.1', findRedisPort(setting, source) ?? 0]]),
  ]);
  const { server } = node.installation;
  const companions = hasSentinels
    ? [[server, await prepareSentinel(node, source ?? node.id), '--sentinel']]
    : [];
  return { server: [server, config], companions };
}

const fixedSettings: readonly ConfigLine[] = [
  // A copy from a file has a known size, and its replica gets the stream at once.
  ['repl-diskless-sync', 'no'],
  // Without a backlog, the offset stands still and the next replica changes the id.
  ['repl-backlog-ttl', 0],
  // Redis notices the end of a snapshot only this often in a second.
  ['hz', 50],
  ['shutdown-timeout', 0],
  // Otherwise a replica ignores the signal while it writes its append-only file after a full copy.
  ['shutdown-on-sigterm', 'force'],
  ['enable-debug-command', 'local'],
];

function listPersistence(persistence: string, { durability }: ServerNode): readonly ConfigLine[] {
  if (persistence === 'rdb') return [['save', 3600, 1, 300, 100, 60, 10_000]];
  return [
    ['save', ''],
    ['appendonly', persistence === 'aof' ? 'yes' : 'no'],
    // With `everysec`, Redis holds writes back while a sync runs, and a kill would lose them.
    ['appendfsync', durability === 'full' ? 'always' : 'no'],
  ];
}
