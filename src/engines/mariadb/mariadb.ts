import { findTool, listKegs, readProgramVersion } from '../../cluster/servers/find-program.ts';
import type { Installation } from '../../cluster/servers/kind.ts';
import { sqlEngineOperations } from '../../cluster/servers/sql-operations.ts';
import { defineServerEngine } from '../engine-row.ts';
import { defineMeshEngineMode } from '../../replication/multi-leader/servers/mode.ts';
import { electionTimeout, wordOption } from '../../replication/shared-options.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { binlogOption, mariaFilters } from '../mysql-family/options.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { pickLeaderOptions, supervisedOptions } from '../../replication/single-leader/servers/options.ts';
import { mysqlGrammar } from '../../lib/sql/mysql.ts';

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
  face: defineLeaderEngineMode({
    summary: 'followers copy the binary log of the leader by GTID, asynchronously or semi-synchronously',
    options: [
      syncOption,
      wordOption(
        'on-sync-lost',
        ['degrade', 'block'],
        'if no follower answers for --sync-timeout: continue without them, as MariaDB does by default, or wait',
      ),
      ...pickLeaderOptions('write-timeout', 'sync-timeout'),
      ...supervisedOptions,
      binlogOption,
    ],
    operations: sqlEngineOperations,
    unit: 'transaction',
  }),
  lagging,
  loadRecipe: async () => (await import('./control.ts')).mariaLeaderRecipe,
};

const meshMode: ServerMode = {
  face: defineMeshEngineMode({
    summary: 'each server takes writes and copies the binary logs of others; it resolves no conflicts',
    options: [binlogOption, electionTimeout],
    operations: sqlEngineOperations,
    unit: 'transaction',
  }),
  lagging,
  loadRecipe: async () => (await import('./mesh-control.ts')).mariaMeshRecipe,
};

export const mariadbEngine = defineServerEngine({
  name: 'mariadb',
  aliases: ['maria'],
  title: 'MariaDB',
  // The package `mariadb` of conda-forge is a client library.
  packages: { debian: 'mariadb-server', brew: 'mariadb' },
  schemes: ['mysql', 'mariadb'],
  databaseNames: {
    pattern: /^(?!(?:mysql|sys|(?:information|performance)_schema)$)\w[\w-]{0,62}$/i,
    expected:
      'a name of at most 63 letters, digits, dashes and underscores that the server does not use itself',
    fallback: 'replab',
    forPrograms: 'app',
  },
  login: { user: 'replab', database: 'replab' },
  urlForms: { hasGoForm: true, jdbc: { scheme: 'jdbc:mariadb', hostsScheme: 'jdbc:mariadb:sequential' } },
  adminUser: 'root',
  variables: {
    url: 'DATABASE_URL',
    list: ({ host, port, user, password, database }, saveFile) => ({
      MYSQL_HOST: host,
      MYSQL_TCP_PORT: port,
      MYSQL_USER: user,
      MYSQL_PWD: password,
      MYSQL_DATABASE: database,
      // The client has no variables for the user and the database, and the files of the system win over the others.
      MYSQL_HOME: saveFile(
        'my.cnf',
        `[client]\nhost=${host}\nport=${port}\nprotocol=tcp\nuser=${user}\n[mysql]\ndatabase="${database}"\n`,
      ),
      MARIADB_HOME: null,
      // These could lead to another server, or select its section of the user's files.
      MARIADB_HOST: null,
      MYSQL_GROUP_SUFFIX: null,
      MARIADB_GROUP_SUFFIX: null,
    }),
  },
  isLoginRefusal: ({ errno }) => errno === 1045,
  sql: {
    grammar: mysqlGrammar,
    listTables: `select if(table_schema = database(), table_name, concat(table_schema, '.', table_name)) as name
      from information_schema.tables where table_schema not in ('information_schema', 'mysql', 'performance_schema', 'sys')
      and left(table_name, 7) <> 'replab_' order by 1`,
    backslashClients: 'psql or the mariadb client',
  },
  lacks: {
    'a baseline with SET GLOBAL, MEMORY rows or sequence caches': 'reset starts from a copy of the disks',
  },
  drops: 'the rows and statements in the binary log of the old leader, if mariadb-binlog is installed',
  filters: mariaFilters,
  modes: {
    'single-leader': leaderMode,
    'multi-leader': meshMode,
  },
  majorParts: 2,
  search: { names: ['mariadbd'], versionedDirs: listKegs('mariadb'), inspect: inspectServer },
  dumps: {
    what: 'SQL, or a dump of mariadb-dump',
    loadReader: async () => (await import('../mysql-family/dump/reader.ts')).mariaDumpReader,
  },
  loadSettingTable: async () => (await import('./setting-table.ts')).mariaSettingTable,
  loadDriver: async () => (await import('../mysql-family/driver.ts')).openMariaDriver,
});

async function inspectServer(server: string, env: NodeJS.ProcessEnv): Promise<Installation | null> {
  const programs: Record<string, string> = {};
  for (const name of ['mariadb-install-db', 'mariadb-dump', 'mariadb']) {
    const path = findTool(name, server, env);
    if (path === null) return null;
    programs[name] = path;
  }
  const binlog = findTool('mariadb-binlog', server, env);
  if (binlog !== null) programs['mariadb-binlog'] = binlog;
  const version = await readProgramVersion(server, ['--no-defaults']);
  return version === null ? null : { version, server, programs };
}
