/**
 * The leader's part of the check `stale-reads` on MariaDB and MySQL. A read at a replica is *suspect* if the replica may have
 * lacked a write. This repeats such a read at the leader, and compares the rows: if the replica gave a balance of 10 and the
 * leader gives 20, the result is `differs`. It is `unknown`, with a reason, if the read cannot be repeated safely, or if it
 * may differ for another cause, as with RAND().
 */
import type { Endpoint } from '../../cluster/state/attachment.ts';
import { SerialQueue } from '../../lib/serial-queue.ts';
import { MysqlCatalog, mysqlSourceQuestions } from '../../wire/mysql/catalog.ts';
import { readMysqlColumn, splitMysqlRows } from '../../wire/mysql/reads/answer.ts';
import {
  asksForMysqlOrder,
  countMysqlDatalessColumns,
  findMysqlDoubt,
  findMysqlRepeatObstacle,
  type MysqlRepeat,
  type MysqlSuspectRead,
} from '../../wire/mysql/reads/repeatable.ts';
import { findMysqlSources } from '../../wire/mysql/sources.ts';
import { compareAnswers, type Compared } from '../../wire/reads/compare-answers.ts';
import { answerTooLong, qualifyTable, type Repeated } from '../../wire/reads/read.ts';
import { readGtids } from '../../wire/reads/visibility.ts';
import { MysqlConnection, MysqlError } from './connection.ts';
import { MysqlRawSession, type MysqlRawResult } from './raw-session.ts';
import { pickSql, quoteMysqlName, quoteMysqlText } from './sql-text.ts';

const maxConnections = 8;
const turnMs = 20_000;

const setLimits = `SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1, ${pickSql('max_statement_time = 5', 'max_execution_time = 5000')}`;
/** These GTIDs may have more than the snapshot, but never less. MySQL moves a GTID from the first list to the second. */
const askAboutSnapshot = `SELECT CURRENT_USER(),
  ${pickSql('@@global.gtid_binlog_state', "CONCAT(@@global.gtid_owned, ',', @@global.gtid_executed)")} LIMIT 1`;

/** Runs up to `maxConnections` reads at a time. Each has its own session, so no setting or lock outlasts it. */
export class MysqlReadRepeater {
  readonly #lanes = Array.from({ length: maxConnections }, () => ({ turns: new SerialQueue(), load: 0 }));

  /** The user of `endpoint` is that of programs, which has no right to steer the server. */
  repeat(endpoint: Endpoint, read: MysqlSuspectRead): Promise<Repeated> {
    const lane = this.#lanes.reduce((best, next) => (next.load < best.load ? next : best));
    lane.load += 1;
    return lane.turns.run(async () => {
      const connection = new MysqlConnection({ ...endpoint, database: null }, { turnsRaw: true });
      const timer = setTimeout(() => connection.close(new Error('it took more than 20 s')), turnMs);
      try {
        return await judgeAtLeader(connection, read);
      } catch (error) {
        if (!(error instanceof MysqlError)) throw error;
        return explainError(error);
      } finally {
        lane.load -= 1;
        await connection.quit();
        clearTimeout(timer);
      }
    });
  }
}

async function judgeAtLeader(connection: MysqlConnection, read: MysqlSuspectRead): Promise<Repeated> {
  const { code, database, run } = read;
  await connection.ask(setLimits);
  await connection.ask('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ');
  await connection.ask('START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY');
  const [user, gtids] = (await connection.readRows(askAboutSnapshot))[0]!.map(String);

  // The replica may have older definitions, so only the leader's catalog can say what the repeat would run.
  const answers = await Promise.all(mysqlSourceQuestions.map((question) => connection.readRows(question)));
  const catalog = new MysqlCatalog(
    answers.flat().map((row) => row.map((cell) => String((cell as string | Buffer | null) ?? ''))),
  );
  const sources = findMysqlSources(catalog, code ?? '', database);
  const { codes, unfollowed } = sources;
  const isKnown = code !== null && sources.isComplete;
  const tables = isKnown ? sources.tables.map((table) => qualifyTable(table.database, table.name)) : null;

  // Is it safe to run? If `run` is a string, it says why the read cannot be sent again.
  if (unfollowed !== null) return { kind: 'unknown', reason: unfollowed };
  if (typeof run === 'string') return { kind: 'unknown', reason: run, tables };
  const obstacle = isKnown
    ? findMysqlRepeatObstacle(codes, Number(read.errorCode), user === read.user)
    : 'it uses a view or a routine whose code replab cannot read';
  if (obstacle !== null) return { kind: 'unknown', reason: obstacle, tables };

  // A read that may differ for another cause, such as RAND(), still runs: equal rows show that it was not stale. It
  // does not run if it reads no table, because it may be a call that waits for a log position of the replica.
  const otherCause = read.errorCode === null ? findMysqlDoubt(codes) : null;
  if (otherCause !== null && tables?.length === 0) return { kind: 'unknown', reason: otherCause, tables };

  const compared = await compareWithLeader(connection, read, run, codes).catch((error: unknown) => {
    if (!(error instanceof MysqlError)) throw error;
    return String(error.errno) === read.errorCode ? ({ kind: 'same' } as const) : explainError(error);
  });
  if (compared.kind === 'same') return compared;
  if (compared.kind === 'unknown') return { ...compared, tables };
  if (otherCause !== null) return { kind: 'unknown', reason: otherCause, tables };
  // A table without transactions has no snapshot.
  const hasSnapshot = sources.tables.every((table) => table.hasTransactions);
  return { ...compared, tables, snapshot: hasSnapshot ? { gtids: readGtids(gtids!) } : null };
}

/**
 * The first run has the replica's clock from just before the read, and the second a later one. So a value that depends on the
 * time either is right in the first run, or differs between the two.
 */
async function compareWithLeader(
  connection: MysqlConnection,
  { database, settings, errorCode, code }: MysqlSuspectRead,
  run: MysqlRepeat,
  codes: readonly string[],
): Promise<Compared> {
  if (database !== '') await connection.ask(`USE ${quoteMysqlName(database)}`);
  const session = new MysqlRawSession(connection);
  await session.query(`SET ${settings.map(formatSetting).join()}`);
  const first = await session.repeat(run);
  if (errorCode !== null) return { kind: 'differs', detail: 'the leader gave no error' };
  if (first === null) return { kind: 'unknown', reason: answerTooLong };

  const isBinary = run.way === 'execute';
  const columns = first.definitions.map((definition) => readMysqlColumn(definition, isBinary));
  const atReplica = splitMysqlRows(run.answer, columns, isBinary);
  const atFirst = splitMysqlRows(first, columns, isBinary);
  const shape = { isOrdered: asksForMysqlOrder(codes), dataless: countMysqlDatalessColumns(code!) };
  const compare = (second: MysqlRawResult): Compared =>
    compareAnswers(atReplica, [atFirst, splitMysqlRows(second, columns, isBinary)], columns, shape);
  if (compare(first).kind === 'same') return { kind: 'same' };

  const before = Number(new Map(settings).get('timestamp'));
  await session.query(`SET timestamp = ${(Math.max(before, Date.now() / 1000) + 1).toFixed(6)}`);
  const second = await session.repeat(run);
  return second === null ? { kind: 'unknown', reason: answerTooLong } : compare(second);
}

function formatSetting([name, value]: readonly [string, string]): string {
  if (value === '' && name === 'character_set_results') return `${name} = NULL`;
  return `${name} = ${/^\d[\d.]*$/.test(value) ? value : quoteMysqlText(value)}`;
}

function explainError({ message }: MysqlError): Extract<Compared, { kind: 'unknown' }> {
  return { kind: 'unknown', reason: `the leader could not repeat it: ${message}` };
}
