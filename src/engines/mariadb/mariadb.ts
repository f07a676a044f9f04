/** The descriptor of MariaDB: its names, packages and modes. All code that talks to a server loads on demand. */
import { listKegs, readProgramVersion } from '../../cluster/servers/process/find-program.ts';
import type { Installation } from '../../cluster/servers/kind.ts';
import { sqlEngineOperations } from '../../cluster/servers/drivers/sql-operations.ts';
import { opensOlderData } from '../../cluster/servers/server-choice.ts';
import { defineServerEngine } from '../engine-descriptor.ts';
import { defineMeshEngineMode } from '../../replication/multi-leader/servers/mode.ts';
import { electionTimeout } from '../../replication/options/shared-options.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { binlogOption } from '../mysql-family/options.ts';
import { defineFamilyDescriptor, familyFacts, findTools } from '../mysql-family/descriptor.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import { pickLeaderOptions } from '../../replication/single-leader/servers/options.ts';

const syncOption: OptionSpec = {
  ...pickLeaderOptions('sync')[0]!,
  placeholder: 'none|1',
  check(text, members) {
    if (text === 'none' || text === '0') return null;
    if (text !== '1') return 'none or 1, because MariaDB waits only for the first follower that answers';
    return members.length > 1 ? null : 'none, because the cluster has no follower';
  },
};

const lagging: ServerMode['lagging'] = () => ({
  by: 'apply',
  delay: 'MASTER_DELAY',
  pause: 'a stopped SQL thread',
  stepMs: 1000,
  caveat: 'MariaDB counts whole seconds: replab rounds up, and the lag can be up to 1s shorter or longer.',
});

const leaderMode: ServerMode = {
  descriptor: defineFamilyDescriptor('MariaDB', syncOption),
  lagging,
  repeatsReads: () => true,
  loadRecipe: async () => (await import('./control.ts')).mariaLeaderRecipe,
};

const meshMode: ServerMode = {
  descriptor: defineMeshEngineMode({
    summary: 'each server takes writes and copies the binary logs of others; it resolves no conflicts',
    options: [binlogOption, electionTimeout],
    operations: sqlEngineOperations,
    unit: 'transaction',
  }),
  lagging,
  loadRecipe: async () => (await import('./mesh-control.ts')).mariaMeshRecipe,
};

export const mariadbEngine = defineServerEngine({
  ...familyFacts,
  name: 'mariadb',
  aliases: ['maria'],
  title: 'MariaDB',
  // The package `mariadb` of conda-forge is a client library.
  packages: { debian: 'mariadb-server', brew: 'mariadb' },
  schemes: ['mysql', 'mariadb'],
  urlForms: { hasGoForm: true, jdbc: { scheme: 'jdbc:mariadb', hostsScheme: 'jdbc:mariadb:sequential' } },
  sql: { ...familyFacts.sql, backslashClients: 'psql or the mariadb client' },
  lacks: {
    'a baseline with SET GLOBAL, MEMORY rows or sequence caches': 'reset starts from a copy of the disks',
  },
  drops: 'the rows and statements in the binary log of the old leader, if mariadb-binlog is installed',
  modes: {
    'single-leader': leaderMode,
    'multi-leader': meshMode,
  },
  majorParts: 2,
  opensKept: opensOlderData,
  search: { names: ['mariadbd'], versionedDirs: listKegs('mariadb'), inspect: inspectServer },
  dumps: {
    what: 'SQL, or a dump of mariadb-dump',
    loadReader: async () =>
      (await import('../mysql-family/dump/reader.ts')).createDumpReader({
        title: 'MariaDB',
        client: 'mariadb',
      }),
  },
  loadSettingTable: async () => (await import('./setting-table.ts')).mariaSettingTable,
  loadDriver: async () => (await import('./driver.ts')).openMariaDriver,
});

async function inspectServer(server: string, env: NodeJS.ProcessEnv): Promise<Installation | null> {
  const programs = findTools(
    server,
    env,
    ['mariadb-install-db', 'mariadb-dump', 'mariadb'],
    'mariadb-binlog',
  );
  const version = programs && (await readProgramVersion(server, ['--no-defaults']));
  return programs === null || version === null ? null : { version, server, programs };
}
