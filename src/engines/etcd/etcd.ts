import { findProgram, readProgramVersion } from '../../cluster/servers/find-program.ts';
import { etcdLeaderMode } from './mode.ts';
import { nameSecretHost } from './secret-host.ts';
import { defineServerEngine } from '../engine-row.ts';

export const etcdEngine = defineServerEngine({
  name: 'etcd',
  aliases: [],
  title: 'etcd',
  packages: { debian: 'etcd-server', brew: 'etcd' },
  schemes: ['http', 'https', 'etcd', 'etcds'],
  attaching: { loadUrlReader: async () => (await import('./url.ts')).readEtcdUrl },
  nameHost: nameSecretHost,
  namesSuspects: 'none',
  warning: 'etcd runs without a login: every user of this machine can read and write this cluster.',
  login: { user: null, database: null },
  modes: { 'single-leader': etcdLeaderMode },
  async find(env) {
    const server = findProgram(['etcd'], env);
    const version = server === null ? null : await readProgramVersion(server);
    return server === null || version === null ? null : { version, server, programs: {} };
  },
  loadDriver: async () => (await import('./driver.ts')).openEtcdDriver,
});
