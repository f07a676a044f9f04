/**
 * The descriptor of Redis and its fork Valkey: names, packages and abilities. All code that talks to a server loads on demand.
 */
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { respVariables } from '../../cluster/servers/client-variables.ts';
import { inspectLoneServer, listKegs } from '../../cluster/servers/process/find-program.ts';
import type { Installation, Product } from '../../cluster/servers/kind.ts';
import { redisFilters, redisLeaderMode } from './mode.ts';
import { defineServerEngine } from '../engine-descriptor.ts';

const valkey: Product = {
  name: 'valkey',
  title: 'Valkey',
  packages: { debian: 'valkey-server', brew: 'valkey', conda: ['valkey-server'] },
};

export const redisEngine = defineServerEngine({
  name: 'redis',
  aliases: ['valkey'],
  title: 'Redis',
  packages: { debian: 'redis-server', brew: 'redis', conda: ['redis-server'] },
  variant: valkey,
  schemes: ['redis', 'rediss', 'valkey', 'valkeys'],
  attaching: {
    loadUrlReader: async () => (await import('./url.ts')).readRedisUrl,
    checkServer: async (endpoint, signal) =>
      (await import('./standalone.ts')).requireStandalone(endpoint, signal),
  },
  wire: 'resp',
  shardedProduct: 'Redis Cluster',
  variables: respVariables,
  databaseNames: { pattern: /^(?:\d|1[0-5])$/, expected: 'a number from 0 to 15', fallback: '0' },
  // URLs name the user `default`, because redis-cli sends the user of a URL even if it is empty.
  login: { user: 'default', database: null },
  isLoginRefusal: ({ message }) => message.startsWith('WRONGPASS'),
  lacks: { 'a baseline with ACL users, CONFIG SET or cached scripts': 'reset loads a snapshot of the data' },
  drops: 'the commands of the old leader, with --persistence aof',
  filters: redisFilters,
  modes: { 'single-leader': redisLeaderMode },
  majorParts: 1,
  opensKept: async (server, kept) => (await import('./rdb-format.ts')).readsRedisData(server, kept),
  search: {
    names: ['redis-server', 'valkey-server'],
    versionedDirs: [...listKegs('redis'), ...listKegs('valkey')],
    inspect: inspectServer,
  },
  dumps: {
    what: 'commands as redis-cli reads them',
    loadReader: async () => (await import('./command-file.ts')).redisCommandReader,
  },
  loadSettingTable: async () => (await import('./setting-table.ts')).redisSettingTable,
  loadReloader: async () => (await import('./loading.ts')).whileRedisLoads,
  loadDriver: async () => (await import('./driver.ts')).openRedisDriver,
});

/** Valkey also installs a link with the name `redis-server`. */
async function inspectServer(server: string): Promise<Installation | null> {
  const found = await inspectLoneServer(server);
  if (found === null || !basename(realpathSync(server)).startsWith('valkey-')) return found;
  return { ...found, variant: valkey.name };
}
