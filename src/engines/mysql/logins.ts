/** replab's accounts on a MySQL server. They use `caching_sha2_password` on all versions, because version 9 has nothing else. */
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { mysqlLogins } from '../mysql-family/accounts.ts';
import { MysqlConnection } from '../mysql-family/connection.ts';
import { quoteMysqlText } from '../mysql-family/sql-text.ts';

/** With none of these can a client write at a follower, steer replication, or act as another user who can. */
const clientRights = `SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, RELOAD, PROCESS, REFERENCES, INDEX, ALTER, SHOW DATABASES,
  CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, REPLICATION SLAVE, REPLICATION CLIENT, CREATE VIEW, SHOW VIEW,
  CREATE ROUTINE, ALTER ROUTINE, CREATE USER, EVENT, TRIGGER, CREATE TABLESPACE, CREATE ROLE, DROP ROLE,
  ROLE_ADMIN, SHOW_ROUTINE, XA_RECOVER_ADMIN`;

export function listLoginStatements(password: string): readonly string[] {
  return [
    // The installation leaves this account without a password.
    'ALTER USER IF EXISTS root@localhost ACCOUNT LOCK',
    ...mysqlLogins.flatMap((user) => [
      `CREATE USER IF NOT EXISTS ${user}@'127.0.0.1'`,
      `ALTER USER ${user}@'127.0.0.1' IDENTIFIED BY ${quoteMysqlText(password)}`,
      `GRANT ${user === 'replab' ? clientRights : 'ALL'} ON *.* TO ${user}@'127.0.0.1' WITH GRANT OPTION`,
    ]),
  ];
}

/** The counters of the statements that can remove an account from the cache of logins. */
export const loginCounters: readonly string[] = [
  'Com_flush',
  'Com_alter_user',
  'Com_set_password',
  'Com_grant',
  'Com_revoke',
];

/**
 * Without TLS, most drivers can log in only to an account that has logged in since the server's start, because they do not
 * fetch its RSA key by default. So replab logs in first.
 */
export async function fillLoginCache(endpoint: Endpoint): Promise<void> {
  const connections = mysqlLogins.map((user) => new MysqlConnection({ ...endpoint, user, database: null }));
  // A client may have changed or dropped an account.
  await Promise.allSettled(connections.map((connection) => connection.ask('DO 0')));
  for (const connection of connections) connection.close();
}
