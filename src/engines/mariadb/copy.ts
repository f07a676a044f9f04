import { createReadStream } from 'node:fs';
import { rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { MariaConnection, mariaAdmin } from './connection.ts';
import { cutGtidState, formatGtids, parseGtids, type Gtid } from './gtid.ts';
import { locateIncompleteMark } from './start.ts';

export interface SourceLog {
  /** The last transaction of each server that it contains. */
  readonly state: readonly Gtid[];
  /** The source can send only the transactions after this position. */
  readonly start: readonly Gtid[];
}

const askMs = 10_000;

/** Asks another server through the link. */
export async function inspectSourceLog(node: ServerNode, source: NodeId): Promise<SourceLog> {
  const port = node.readSetting().peers[source]!;
  const connection = new MariaConnection({ ...node.endpoint, port, user: mariaAdmin, database: null });
  const timer = setTimeout(() => connection.close(new Error(`${source} does not answer`)), askMs);
  try {
    const [first] = await connection.readRows('SHOW BINARY LOGS');
    const [row] = await connection.readRows(
      `SELECT @@gtid_binlog_state, BINLOG_GTID_POS('${String(first![0])}', 4)`,
    );
    return { state: parseGtids(row![0]), start: parseGtids(row![1]) };
  } finally {
    clearTimeout(timer);
    connection.close();
  }
}

/** Replaces the data and the binary log of a server by a dump of `source`, which it takes through the link. */
export async function copyMariaData(node: ServerNode, source: NodeId, admin: MariaConnection): Promise<void> {
  const began = performance.now();
  while (!node.reaches(source)) await wait(100, null, { signal: node.signal });
  const { programs } = node.installation;
  const [login, dump] = [join(node.dir, 'login.cnf'), join(node.dir, 'tmp', 'dump.sql')];
  const lines = [
    '[client]',
    'host=127.0.0.1',
    `user=${mariaAdmin}`,
    `password=${node.endpoint.password}`,
    'max-allowed-packet=64M',
  ];
  await writeFile(login, `${lines.join('\n')}\n`, { mode: 0o600 });
  await node.run([
    programs['mariadb-dump']!,
    `--defaults-file=${login}`,
    `--port=${node.readSetting().peers[source]}`,
    '--single-transaction',
    '--master-data=2',
    '--gtid',
    '--routines',
    '--events',
    '--hex-blob',
    // Older versions cannot copy the history of system-versioned tables.
    ...(node.installation.version.localeCompare('10.11', 'en', { numeric: true }) >= 0
      ? ['--dump-history']
      : []),
    '--add-drop-database',
    `--result-file=${dump}`,
    '--databases',
    'replab',
  ]);
  const position = await readDumpPosition(dump);
  const { state } = await inspectSourceLog(node, source);
  await writeFile(locateIncompleteMark(node), '');
  await node.run([
    '/bin/sh',
    '-c',
    'exec "$@" < "$0"',
    dump,
    programs['mariadb']!,
    `--defaults-file=${login}`,
    `--port=${node.endpoint.port}`,
    '--init-command=SET sql_log_bin = 0',
  ]);
  await admin.ask(`RESET MASTER;
    SET GLOBAL gtid_binlog_state = '${formatGtids(cutGtidState(state, position))}';
    SET GLOBAL gtid_slave_pos = '${formatGtids(position)}'`);
  await rm(locateIncompleteMark(node));
  const { size } = await stat(dump);
  await rm(dump);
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
