/**
 * Gives a MySQL or MariaDB server the data of another one, by a dump that it takes through the link. A new node needs that,
 * and so does one whose log has forked, or is older than the start of its source's log.
 * 1. Dump the databases and the accounts. The dumper connects through the *relay* of exact-dump.ts, which edits its queries
 *    so that values such as a FLOAT arrive unchanged.
 * 2. Dump again if the source has meanwhile changed something that the dump's snapshot does not cover, such as an account.
 * 3. Load the files without the binary log, and give the empty log the GTID position of the dump.
 */
import { rm, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { pollUntil } from '../../cluster/os/poll.ts';
import { copyReasons, type CopyReason } from '../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { listUserDatabases } from './accounts.ts';
import { MysqlConnection, mysqlAdmin } from './connection.ts';
import { listEdits, listExactColumns, withExactRelay, type ExactColumns } from './exact-dump.ts';
import { setAdminSession, pickSql, quoteMysqlName } from './sql-text.ts';
import { locateIncompleteMark } from './start.ts';
import { liftMysqlRowLimit } from './tables.ts';

/** The parts of a copy in which MariaDB and MySQL differ. */
export interface CopyPlan {
  /** The program that dumps, and the flags that each call needs. */
  readonly dumper: readonly [string, ...string[]];
  readonly client: string;
  /** More lines for the file from which both programs read how to log in. They must turn TLS off. */
  readonly loginLines: readonly string[];
  /** The tables of the database `mysql` that hold users, roles and their rights. */
  readonly grantTables: readonly string[];
  /** `run` dumps the databases into `file`. Returns the statements that give an empty log the position of that dump. */
  dump(run: (flags: readonly string[]) => Promise<unknown>, file: string): Promise<string>;
}

type CopyFiles = Readonly<Record<'login' | 'dump' | 'accounts', string>>;

const zoneTables = ['', '_name', '_transition', '_transition_type', '_leap_second'].map(
  (part) => `time_zone${part}`,
);
/** Even with `--defaults-file`, the programs of MySQL would take a host from the user's `.mylogin.cnf`. */
const programOptions = { env: { MYSQL_TEST_LOGIN_FILE: '/dev/null' } };

/**
 * The header of a dump sets an `sql_mode` that turns invalid dates, such as 2020-02-31, into zeros. `--compact` leaves
 * out the header, and `loadSession` replaces it. The other flags restore what `--compact` also turns off.
 */
const withoutHeader = ['--compact', '--add-drop-table', '--add-locks', '--disable-keys'];
const loadSession = `${setAdminSession}, NAMES utf8mb4, sql_log_bin = 0, time_zone = '+00:00', unique_checks = 0, foreign_key_checks = 0,
  sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES' ${pickSql(', check_constraint_checks = 0', '')}`;

const askMs = 10_000;
const maxDumps = 20;
const enginesWithRows = `'InnoDB', 'MyISAM', 'Aria', 'MEMORY', 'CSV', 'ARCHIVE', 'ROCKSDB'`;

/** Asks another server through the link. */
export async function askSource<T>(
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

/** What the snapshot of a dump does not cover. */
export interface SourceState {
  /** The checksums of the accounts and the time zones. */
  readonly sums: unknown;
  readonly databases: readonly string[];
  readonly columns: ExactColumns;
}

/**
 * Whether the source's state is the same before and after a dump, so that the relay has edited each query rightly. A
 * table that the dump lacks does not count, nor does one that is gone by now: the binary log creates or drops it.
 */
export function isDumpValid(
  before: SourceState,
  after: SourceState,
  dumpedTables: ReadonlySet<string>,
): boolean {
  const isSelectedRight = (path: string): boolean =>
    after.columns[path] === undefined ||
    isDeepStrictEqual(listEdits(before.columns[path]), listEdits(after.columns[path]));
  return (
    isDeepStrictEqual([before.sums, before.databases], [after.sums, after.databases]) &&
    [...dumpedTables].every(isSelectedRight)
  );
}

/**
 * A table whose rows needed the relay's edit, but whose query the relay has not seen; null if there is none. Views and
 * tables that only refer to others, such as MERGE tables, do not count, because a dump has no rows for them.
 */
export async function findUneditedTable(
  connection: Pick<MysqlConnection, 'readRows'>,
  { databases, columns }: SourceState,
  dumpedTables: ReadonlySet<string>,
): Promise<string | null> {
  const tables = await connection.readRows(`${liftMysqlRowLimit}; SELECT table_schema, table_name
    FROM information_schema.tables WHERE engine IN (${enginesWithRows})`);
  for (const [database, table] of tables) {
    const path = `${quoteMysqlName(String(database))}.${quoteMysqlName(String(table))}`;
    if (!databases.includes(String(database)) || dumpedTables.has(path)) continue;
    if (listEdits(columns[path]).length === 0) continue;
    if ((await connection.readRows(`SELECT 1 FROM ${path} LIMIT 1`)).length > 0) return path;
  }
  return null;
}

interface FinishedDump {
  /** The statements that give an empty log the position of the dump. */
  readonly adoptPosition: string;
  /** See `findUneditedTable`. */
  readonly unedited: string | null;
}

/**
 * Repeats `dump` until it is exact, and returns its `adoptPosition`. `dump` gives null if the source has changed in a way that
 * the snapshot does not cover. Throws if those changes do not end, or if the relay does not recognize the dumper's query.
 */
export async function repeatDump(
  source: NodeId,
  dumper: string,
  dump: () => Promise<FinishedDump | null>,
): Promise<string> {
  let lastUnedited: string | null = null;
  for (let dumps = 0; dumps < maxDumps; dumps += 1) {
    const finished = await dump();
    if (finished === null) continue;
    const { adoptPosition, unedited } = finished;
    if (unedited === null) return adoptPosition;

    // The dumper also misses a table that is dropped and created again meanwhile, so only the second miss counts.
    if (unedited === lastUnedited)
      throw new Error(
        `the query with which ${dumper} reads ${unedited} is unknown to replab, so a copy could change its values. Use another version of the server`,
      );
    lastUnedited = unedited;
  }
  throw new Error(
    `the accounts, databases or tables of ${source} changed during each of ${maxDumps} dumps. Try again when those changes have ended`,
  );
}

async function dumpSource(
  node: ServerNode,
  source: NodeId,
  files: CopyFiles,
  plan: CopyPlan,
): Promise<string> {
  const systemTables = [...plan.grantTables, ...zoneTables];
  const pollSource = (): Promise<SourceState> =>
    askSource(node, source, async (connection) => ({
      sums: await connection.readRows(
        `${liftMysqlRowLimit}; CHECKSUM TABLE mysql.${systemTables.join(', mysql.')}`,
      ),
      databases: await listUserDatabases(connection),
      columns: await listExactColumns(connection),
    }));
  const [dumper, ...usual] = plan.dumper;
  const program = [
    dumper,
    `--defaults-file=${files.login}`,
    '--single-transaction',
    '--hex-blob',
    ...withoutHeader,
    ...usual,
  ];

  return await repeatDump(source, basename(dumper), async () => {
    const before = await pollSource();
    const dumpedTables = new Set<string>();
    const findColumns = (path: string): ExactColumns[string] => {
      dumpedTables.add(path);
      return before.columns[path];
    };
    const run = (...flags: readonly string[]): Promise<string> =>
      withExactRelay(node.readSetting().peers[source]!, findColumns, (port) =>
        node.run([...program, `--port=${port}`, ...flags], programOptions),
      );
    const dataFlags = [
      '--routines',
      '--events',
      `--result-file=${files.dump}`,
      '--databases',
      '--',
      ...before.databases,
    ];
    const [adoptPosition] = await Promise.all([
      plan.dump((flags) => run(...flags, ...dataFlags), files.dump),
      run('--skip-triggers', `--result-file=${files.accounts}`, 'mysql', ...systemTables),
    ]);
    if (!isDumpValid(before, await pollSource(), dumpedTables)) return null;

    const unedited = await askSource(node, source, (connection) =>
      findUneditedTable(connection, before, dumpedTables),
    );
    return { adoptPosition, unedited };
  });
}

/** Replaces the data and the binary log of a server. */
export async function copyData(
  node: ServerNode,
  source: NodeId,
  admin: MysqlConnection,
  reason: CopyReason,
  plan: CopyPlan,
): Promise<void> {
  const began = performance.now();
  await pollUntil(() => node.reaches(source), { pauseMs: 100, signal: node.signal });
  const files = {
    login: join(node.dir, 'login.cnf'),
    dump: join(node.dir, 'tmp', 'dump.sql'),
    accounts: join(node.dir, 'tmp', 'accounts.sql'),
  };
  const lines = [
    '[client]',
    'host=127.0.0.1',
    `user=${mysqlAdmin}`,
    `password=${node.endpoint.password}`,
    'max-allowed-packet=64M',
    'default-character-set=utf8mb4',
    ...plan.loginLines,
  ];
  await writeFile(files.login, `${lines.join('\n')}\n`, { mode: 0o600 });
  const adoptPosition = await dumpSource(node, source, files, plan);

  // If a kill leaves this mark, the next start discards the data.
  await writeFile(locateIncompleteMark(node), '');
  const drops = (await listUserDatabases(admin)).map((name) => `DROP DATABASE ${quoteMysqlName(name)};`);
  await admin.ask(`SET sql_log_bin = 0, foreign_key_checks = 0; ${drops.join('')} SET sql_log_bin = 1`);
  for (const file of [files.accounts, files.dump])
    await node.run(
      [
        '/bin/sh',
        '-c',
        'exec "$@" < "$0"',
        file,
        plan.client,
        `--defaults-file=${files.login}`,
        `--port=${node.endpoint.port}`,
        '--database=mysql',
        // The bodies of triggers and routines must keep their comments, and no text in them may run as a command.
        '--comments',
        '--binary-mode',
        `--init-command=${loadSession}`,
      ],
      programOptions,
    );
  await admin.ask(`FLUSH LOCAL PRIVILEGES; ${adoptPosition}`);
  await rm(locateIncompleteMark(node));

  const { size } = await stat(files.dump);
  await Promise.all([rm(files.dump), rm(files.accounts)]);
  node.note('snapshot-installed', {
    from: source,
    bytes: size,
    ms: Math.round(performance.now() - began),
    why: copyReasons[reason],
  });
}
