import { createHash } from 'node:crypto';
import { MysqlError, mysqlAdmin, type MysqlConnection } from './connection.ts';
import { quoteMysqlName } from './sql-text.ts';

/** The accounts that each server creates at its start, all for 127.0.0.1. `root` is that of `url --admin`. */
export const mysqlLogins: readonly string[] = [mysqlAdmin, 'root', 'replab'];

/** The tables of the database `mysql` that hold users, roles and their rights. */
export const grantTables: readonly string[] = [
  'global_priv',
  'db',
  'tables_priv',
  'columns_priv',
  'procs_priv',
  'proxies_priv',
  'roles_mapping',
];

export const systemDatabases: readonly string[] = [
  'information_schema',
  'mysql',
  'performance_schema',
  'sys',
];

/** With these, a client could write at a follower, steer replication, or act as another user who can. */
const adminRights = [
  'SUPER',
  'READ_ONLY ADMIN',
  'SET USER',
  'BINLOG ADMIN',
  'BINLOG REPLAY',
  'CONNECTION ADMIN',
  'FEDERATED ADMIN',
  'REPLICATION MASTER ADMIN',
  'REPLICATION SLAVE ADMIN',
  'SHUTDOWN',
  'FILE',
];

const tableDenied = 1142;

/** They also bring the accounts of older data up to date, and keep the roles that an account has. */
export function listLoginStatements(password: string): readonly string[] {
  const hash = createHash('sha1')
    .update(createHash('sha1').update(password).digest())
    .digest('hex')
    .toUpperCase();
  return [
    ...mysqlLogins.map(
      (user) => `GRANT ALL ON *.* TO ${user}@'127.0.0.1' IDENTIFIED BY PASSWORD '*${hash}' WITH GRANT OPTION`,
    ),
    `REVOKE ${adminRights.join(', ')} ON *.* FROM replab@'127.0.0.1'`,
  ];
}

/** All databases but those of the server itself. `replab` is one of them. */
export async function listOwnDatabases(connection: MysqlConnection): Promise<readonly string[]> {
  const names = (await connection.readRows('SHOW DATABASES')).map(([name]) => String(name));
  return names.filter((name) => !systemDatabases.includes(name)).toSorted();
}

/** The installer makes `mariadb.sys`, and accounts for the socket, whose password is the word `invalid`. */
const selectOwnAccounts = `SELECT user, host FROM mysql.global_priv
  WHERE NOT (host = '127.0.0.1' AND user IN ('${mysqlLogins.join("', '")}')) AND user <> 'mariadb.sys'
    AND NOT JSON_VALUE(priv, '$.authentication_string') <=> 'invalid' ORDER BY 1, 2`;

/** One line for each user and role that a client has created, with a hash of its password and its rights. */
export async function describeOwnAccounts(connection: MysqlConnection): Promise<readonly string[]> {
  const accounts = await connection.readRows(selectOwnAccounts).catch((error: unknown) => {
    // On servers that an older replab has started, clients can neither see nor create accounts.
    if (error instanceof MysqlError && error.errno === tableDenied) return [];
    throw error;
  });
  const lines: string[] = [];
  for (const row of accounts) {
    const parts = row.map(String).filter((part) => part !== '' || row[0] === '');
    const grants = await connection
      .readRows(`SHOW GRANTS FOR ${parts.map(quoteMysqlName).join('@')}`)
      .catch((error: unknown) => {
        // The account has gone meanwhile, or exists only as a row.
        if (error instanceof MysqlError) return [];
        throw error;
      });
    // The server lists the columns of a grant in no fixed order.
    const words = grants
      .map((grant) =>
        String(grant)
          .split(/[\s(),]+/)
          .toSorted()
          .join(),
      )
      .toSorted();
    const hash = createHash('sha256').update(words.join('\n')).digest('hex').slice(0, 8);
    lines.push(`${parts.length === 1 ? 'role' : 'user'} ${parts.join('@')} ${hash}`);
  }
  return lines;
}
