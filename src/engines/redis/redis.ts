import { respVariables } from '../../cluster/servers/client-variables.ts';
import { findLoneServer } from '../../cluster/servers/find-program.ts';
import { redisFilters, redisLeaderMode } from './mode.ts';
import { defineServerEngine } from '../engine-row.ts';

export const redisEngine = defineServerEngine({
  name: 'redis',
  aliases: ['valkey'],
  title: 'Redis',
  packages: { debian: 'redis-server', brew: 'redis' },
  schemes: ['redis', 'rediss', 'valkey', 'valkeys'],
  attaching: {
    loadUrlReader: async () => (await import('./url.ts')).readRedisUrl,
    checkServer: async (endpoint, signal) =>
      (await import('./standalone.ts')).requireStandalone(endpoint, signal),
  },
  wire: 'resp',
  shardedProduct: 'Redis Cluster',
  variables: respVariables,
  // redis-cli sends the user of a URL even if it is empty.
  databaseNames: { pattern: /^(?:\d|1[0-5])$/, expected: 'a number from 0 to 15', fallback: '0' },
  login: { user: 'default', database: null },
  isLoginRefusal: ({ message }) => message.startsWith('WRONGPASS'),
  lacks: { 'a baseline with ACL users, CONFIG SET or cached scripts': 'reset loads a snapshot of the data' },
  drops: 'the commands of the old leader, with --persistence aof',
  filters: redisFilters,
  modes: { 'single-leader': redisLeaderMode },
  find: (env) => findLoneServer(['redis-server', 'valkey-server'], env),
  dumps: {
    what: 'commands as redis-cli reads them',
    loadReader: async () => (await import('./command-file.ts')).redisCommandReader,
  },
  loadSettingTable: async () => (await import('./setting-table.ts')).redisSettingTable,
  loadDriver: async () => (await import('./driver.ts')).openRedisDriver,
});
