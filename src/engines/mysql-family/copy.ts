import { createReadStream } from 'node:fs';
import { rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pollUntil } from '../../cluster/control/poll.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { MysqlConnection, mysqlAdmin, mariaOwnSession } from './connection.ts';
import { cutGtidState, formatGtids, parseGtids, type Gtid } from '../mariadb/gtid.ts';
import { grantTables, listOwnDatabases } from './accounts.ts';
import { quoteMysqlName } from './sql-text.ts';
import { locateIncompleteMark } from '../mariadb/start.ts';

export interface SourceLog {
  /** The last transaction of each server that it contains. */
  readonly state: readonly Gtid[];
  /** The source can send only the transactions after this position. */
  readonly start: readonly Gtid[];
}

const askMs = 10_000;

/** Asks another server through the link. */
async function askSource<T>(
  node: ServerNode,
  source: NodeId,
  ask: (connection: MysqlConnection) => Promise<T>,
): Promise<T> {
  const port = node.readSetting().peers[source]!;
  const connection = new MysqlConnection({ ...node.endpoint, port, user: mysqlAdmin, database: null });
  const timer = setTimeout(() => connection.close(new Error(`${source} does not answer`)), askMs);
  try {
    return await ask(connection);
  } finally {
    clearTimeout(timer);
    connection.close();
  }
}

export function inspectSourceLog(node: ServerNode, source: NodeId): Promise<SourceLog> {
  return askSource(node, source, async (connection) => {
    const [first] = await connection.readRows('SHOW BINARY LOGS');
    const [row] = await connection.readRows(
      `SELECT @@gtid_binlog_state, BINLOG_GTID_POS('${String(first![0])}', 4)`,
    );
    return { state: parseGtids(row![0]), start: parseGtids(row![1]) };
  });
}

/** The tables of the database `mysql` that users fill. */
const systemTables = [
  ...grantTables,
  ...['', '_name', '_transition', '_transition_type', '_leap_second'].map((part) => `time_zone${part}`),
];

/** The snapshot of a dump covers neither the list of databases nor the accounts, so it is repeated if they change. */
async function dumpSource(
  node: ServerNode,
  source: NodeId,
  files: Readonly<Record<'login' | 'dump' | 'accounts', string>>,
): Promise<void> {
  const { programs, version } = node.installation;
  const look = (): Promise<{ readonly databases: readonly string[] }> =>
    askSource(node, source, async (connection) => ({
      databases: await listOwnDatabases(connection),
      sums: await connection.readRows(`CHECKSUM TABLE mysql.${systemTables.join(', mysql.')}`),
    }));
  const program = [
    programs['mariadb-dump']!,
    `--defaults-file=${files.login}`,
    `--port=${node.readSetting().peers[source]}`,
    '--single-transaction',
    '--hex-blob',
  ];
  for (;;) {
    const before = await look();
    await Promise.all([
      node.run([
        ...program,
        '--master-data=2',
        '--gtid',
        '--routines',
        '--events',
        // Older versions cannot copy the history of system-versioned tables.
        ...(version.localeCompare('10.11', 'en', { numeric: true }) >= 0 ? ['--dump-history'] : []),
        `--result-file=${files.dump}`,
        '--databases',
        '--',
        ...before.databases,
      ]),
      node.run([...program, '--skip-triggers', `--result-file=${files.accounts}`, 'mysql', ...systemTables]),
    ]);
    if (JSON.stringify(await look()) === JSON.stringify(before)) return;
  }
}

/** Replaces the data and the binary log of a server by a dump of `source`, which it takes through the link. */
export async function copyMariaData(node: ServerNode, source: NodeId, admin: MysqlConnection): Promise<void> {
  const began = performance.now();
  await pollUntil(() => node.reaches(source), { pauseMs: 100, signal: node.signal });
  const { programs } = node.installation;
  const [login, dump] = [join(node.dir, 'login.cnf'), join(node.dir, 'tmp', 'dump.sql')];
  const lines = [
    '[client]',
    'host=127.0.0.1',
    `user=${mysqlAdmin}`,
    `password=${node.endpoint.password}`,
    'max-allowed-packet=64M',
  ];
  await writeFile(login, `${lines.join('\n')}\n`, { mode: 0o600 });
  const accounts = join(node.dir, 'tmp', 'accounts.sql');
  await dumpSource(node, source, { login, dump, accounts });
  const position = await readDumpPosition(dump);
  const { state } = await inspectSourceLog(node, source);
  await writeFile(locateIncompleteMark(node), '');
  for (const name of await listOwnDatabases(admin))
    await admin.ask(
      `SET STATEMENT sql_log_bin = 0, foreign_key_checks = 0 FOR DROP DATABASE ${quoteMysqlName(name)}`,
    );
  for (const file of [accounts, dump])
    await node.run([
      '/bin/sh',
      '-c',
      'exec "$@" < "$0"',
      file,
      programs['mariadb']!,
      `--defaults-file=${login}`,
      `--port=${node.endpoint.port}`,
      '--database=mysql',
      // The bodies of triggers and routines must keep their comments, and no text in them may run as a command.
      '--comments',
      '--binary-mode',
      `--init-command=${mariaOwnSession}, sql_log_bin = 0`,
    ]);
  await admin.ask(`FLUSH LOCAL PRIVILEGES; RESET MASTER;
    SET GLOBAL gtid_binlog_state = '${formatGtids(cutGtidState(state, position))}';
    SET GLOBAL gtid_slave_pos = '${formatGtids(position)}'`);
  await rm(locateIncompleteMark(node));
  const { size } = await stat(dump);
  await Promise.all([rm(dump), rm(accounts)]);
  node.note('snapshot-installed', { from: source, bytes: size, ms: Math.round(performance.now() - began) });
}

/** The position is at the start of a dump in older versions, and at its end in newer ones. */
async function readDumpPosition(dump: string): Promise<readonly Gtid[]> {
  let position: string | null = null;
  for await (const line of createInterface({ input: createReadStream(dump) })) {
    position = /^-- SET GLOBAL gtid_slave_pos='(.*)';$/.exec(line)?.[1] ?? position;
  }
  if (position === null) throw new Error('the output of mariadb-dump has no GTID position');
  return parseGtids(position);
}
