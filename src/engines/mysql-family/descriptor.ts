/**
 * The parts of an engine's descriptor that MariaDB and MySQL share: logins, URLs, variables and the options of `single-leader`.
 */
import { findTool } from '../../cluster/servers/process/find-program.ts';
import type { Installation } from '../../cluster/servers/kind.ts';
import type { ServerEngine } from '../../cluster/servers/server-engine.ts';
import { sqlEngineOperations } from '../../cluster/servers/drivers/sql-operations.ts';
import { mysqlGrammar, notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import type { ModeDescriptor, OptionSpec } from '../../replication/mode.ts';
import { wordOption } from '../../replication/options/shared-options.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { pickLeaderOptions, supervisedOptions } from '../../replication/single-leader/servers/options.ts';
import { binlogFilters, binlogOption } from './options.ts';

export const familyFacts: Pick<
  ServerEngine,
  | 'attaching'
  | 'databaseNames'
  | 'login'
  | 'adminUser'
  | 'variables'
  | 'isLoginRefusal'
  | 'sql'
  | 'filters'
  | 'wire'
> = {
  attaching: {
    loadUrlReader: async () => (await import('./url.ts')).readMysqlUrl,
    identifyServer: async (...args) => (await import('./attaching.ts')).identifyServer(...args),
  },
  databaseNames: {
    pattern: /^(?!(?:mysql|sys|(?:information|performance)_schema)$)\w[\w-]{0,62}$/i,
    expected:
      'a name of at most 63 letters, digits, dashes and underscores that the server does not use itself',
    fallback: 'replab',
    forPrograms: 'app',
  },
  login: { user: 'replab', database: 'replab' },
  adminUser: 'root',
  variables: {
    url: 'DATABASE_URL',
    words: ['mysql', 'mariadb', 'mysql2', 'trilogy'],
    defaultPort: 3306,
    // ProxySQL, and MySQL Router for writes and for reads.
    otherPorts: [6033, 6446, 6447],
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
      from information_schema.tables where table_schema ${notOfMysqlSystem}
      and left(table_name, 7) <> 'replab_' order by 1`,
  },
  filters: binlogFilters,
  wire: 'mysql',
};

export function defineFamilyDescriptor(title: string, syncOption: OptionSpec): ModeDescriptor {
  return defineLeaderEngineMode({
    summary: 'followers copy the binary log of the leader by GTID, asynchronously or semi-synchronously',
    options: [
      syncOption,
      wordOption(
        'on-sync-lost',
        ['degrade', 'block'],
        `if no follower answers for --sync-timeout: continue without them, as ${title} does by default, or wait`,
      ),
      ...pickLeaderOptions('write-timeout', 'sync-timeout'),
      ...supervisedOptions,
      binlogOption,
    ],
    operations: sqlEngineOperations,
    unit: 'transaction',
  });
}

/** The tools of a server; null if one of `needed` is missing. */
export function findTools(
  server: string,
  env: NodeJS.ProcessEnv,
  needed: readonly string[],
  optional: string,
): Installation['programs'] | null {
  const found = [...needed, optional].flatMap((name) => {
    const path = findTool(name, server, env);
    return path === null ? [] : [[name, path] as const];
  });
  const programs = Object.fromEntries(found);
  return needed.every((name) => name in programs) ? programs : null;
}
