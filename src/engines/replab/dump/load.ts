/**
 * Loads SQL files and dumps of `sqlite3` into the built-in nodes, for `--init` and `sql --file`. The statements go to the
 * leader in batches of 64 KiB, each of them one request. If a batch is refused, its halves are sent again, until one
 * statement is left: so the error names that statement's line.
 * Two kinds of state need extra work. The *write counters*, `last_insert_rowid()` and `changes()`, start at 0 in each
 * request, so they are carried over. And SQL cannot write `sqlite_sequence`, so its rows are applied by `raiseSequence`.
 */
import {
  DumpError,
  DumpLimitError,
  type Dump,
  type DumpStatement,
  type DumpTarget,
} from '../../../cluster/init/dumps/contract.ts';
import { batchStatements } from '../../../cluster/init/dumps/batch.ts';
import { decodeDumpText } from '../../../cluster/init/dumps/text.ts';
import { resultAs } from '../../../cluster/client/node-connection.ts';
import { summarizeSql, type SqlAnswer } from '../../../cluster/client/sql.ts';
import { hasErrorCode } from '../../../cluster/control/errors/errors.ts';
import type { InputLimit } from '../../../lib/input-limits.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { respBounds } from '../../../wire/resp/command-parser.ts';
import { InsertJoiner, selectUserSchema } from './join-inserts.ts';
import { carryWriteCounters, type WriteCounters } from './write-counters.ts';

export interface SqliteDumpStatement extends DumpStatement {
  readonly outline: string;
  /** `counter` is a row of `sqlite_sequence`, and `key` one of the table `kv` of a node. SQL can write neither. */
  readonly kind: 'sql' | 'counter' | 'key' | 'left-out';
}

export interface SqliteDump extends Dump {
  listStatements(): Iterable<SqliteDumpStatement>;
  /** It names `last_insert_rowid` or `changes`. */
  readonly readsWriteCounters: boolean;
  /** It deletes rows of `sqlite_sequence`, and inserts none afterwards. */
  readonly clearsSequences: boolean;
  readonly warnings: readonly string[];
}

export const statementLimit: InputLimit = {
  what: 'A statement for the built-in nodes',
  bytes: respBounds.argumentBytes,
};

/** A node does nothing else during a request, so a larger one could look like its failure. */
const requestBytes = 64 * 1024;

export async function loadSqliteDumps(dumps: Iterable<SqliteDump>, target: DumpTarget): Promise<void> {
  for (const dump of dumps) {
    for (const warning of dump.warnings) target.warn(warning);
    const requests = await loadStatements(dump, target);
    await warnOfCounters(dump, requests, target);
  }
}

/** Returns the number of batches. */
async function loadStatements(dump: SqliteDump, target: DumpTarget): Promise<number> {
  let counters: WriteCounters | null = dump.readsWriteCounters ? ['0', '0'] : null;
  let requests = 0;
  const joiner = new InsertJoiner(target);
  for (const batch of batchStatements(dump.listStatements(), ({ kind }) => kind === 'sql', requestBytes)) {
    const { at, kind, text } = batch[0]!;
    target.signal.throwIfAborted();
    target.advance(at);
    if (kind === 'sql') {
      // The start of a file stays as it is, so that a statement log shows a small file as the user wrote it.
      const isStart = requests === 0 || at < requestBytes;
      const joined = isStart || counters !== null ? null : await joiner.join(batch);
      counters = await writeBatch(batch, counters, target, joined);
      requests += 1;
    }
    if (kind === 'sql' || kind === 'left-out') continue;

    // An INSERT of keys or of sequences. The node evaluates its VALUES, and each row is then applied by itself.
    const values = decodeDumpText(text).replace(/^.*?(?=\bvalues\b)/is, '');
    const rows = await readTexts(target, `select column1, cast(column2 as text) from (${values}\n)`);
    for (const [key, value] of rows) {
      if (kind === 'counter') await raiseSequence(target, key!, value!);
      else
        await target.client.write(
          { kind: 'put', key: key!, value: value! },
          { at: target.node, withinMs: target.withinMs },
        );
    }
  }
  return requests;
}

/** Warns of a DELETE FROM sqlite_sequence, and of triggers, views and defaults that read the write counters. */
async function warnOfCounters(dump: SqliteDump, requests: number, target: DumpTarget): Promise<void> {
  if (requests < 2 && !dump.clearsSequences) return;
  for (const [name, sql] of await readTexts(target, selectUserSchema)) {
    if (name === 'sqlite_sequence' && dump.clearsSequences)
      target.warn(
        'DELETE FROM sqlite_sequence is left out, so AUTOINCREMENT goes on after the ids that it has given.',
      );
    if (requests > 1 && /\b(?:last_insert_rowid|changes)\s*\(\s*\)/i.test(sql!))
      target.warn(
        `${name} calls last_insert_rowid() or changes(), which give it 0 at the start of each request of a file.`,
      );
  }
}

/**
 * Returns the write counters after the batch; `counters` is null if the file does not use them. A refused request changes
 * nothing, so its halves can follow. `joined` has the batch's INSERTs as multi-row ones, and is not used for the halves.
 */
async function writeBatch(
  batch: readonly DumpStatement[],
  counters: WriteCounters | null,
  target: DumpTarget,
  joined: string | null = null,
): Promise<WriteCounters | null> {
  const texts = joined === null ? batch.map(({ text }) => decodeDumpText(text)) : [decodeDumpText(joined)];
  const carrying = counters && carryWriteCounters(texts, counters).join('\n;');
  const carries = carrying !== null && Buffer.byteLength(carrying) <= statementLimit.bytes;
  try {
    const answer = await write(target, carries ? carrying : texts.join('\n;'));
    target.countRows(answer.changed);
    for (const warning of answer.warnings) target.warn(warning);
    if (carries && !answer.more) return answer.statements.at(-1)!.rows[0] as WriteCounters;
    if (counters !== null)
      target.warn(
        'last_insert_rowid() and changes() restart at 0 after a very large statement or query result.',
      );
    return counters && ['0', '0'];
  } catch (error) {
    if (!hasErrorCode(error, 'sql-error', 'sql-not-allowed', 'sql-time-limit', 'too-large')) throw error;

    const detail = (error.given.detail ?? error.message).replace(/ \(statement 1\)$/, '');
    if (batch.length === 1)
      throw new (error.code === 'too-large' ? DumpLimitError : DumpError)(batch[0]!.at, detail);
    const half = batch.length >> 1;
    const countersAtHalf = await writeBatch(batch.slice(0, half), counters, target);
    return await writeBatch(batch.slice(half), countersAtHalf, target);
  }
}

async function write({ client, node, withinMs }: DumpTarget, sql: string): Promise<SqlAnswer> {
  return summarizeSql(resultAs('sql', await client.write({ kind: 'sql', sql }, { at: node, withinMs })));
}

async function readTexts(
  { client, node, withinMs }: DumpTarget,
  sql: string,
  ...params: readonly string[]
): Promise<readonly (readonly string[])[]> {
  const read = await client.read({ kind: 'query', sql, params }, { at: node, withinMs });
  return resultAs('sql', read).statements[0]!.rows as readonly (readonly string[])[];
}

/**
 * Makes AUTOINCREMENT of the table `name` go on after `last`, although the row with that id may have been deleted. Only an
 * insert raises the sequence on all nodes, so a row gets that id for a moment: the row with the highest id, which passes
 * all constraints, or in an empty table a row of zeros.
 */
async function raiseSequence(target: DumpTarget, name: string, last: string): Promise<void> {
  const reached = await readTexts(
    target,
    'select name from sqlite_sequence where name = ? and seq >= cast(? as integer)',
    name,
    last,
  );
  const columns = await readTexts(
    target,
    `select name, iif(pk, 'id', iif("notnull" and dflt_value is null, 'needed', '')) from pragma_table_info(?)`,
    name,
  );
  const pick = (...roles: readonly string[]): readonly string[] =>
    columns.filter(([, role]) => roles.includes(role!)).map(([column]) => quoteName(column!));
  const table = quoteName(name);
  const [id] = pick('id');
  const needed = pick('needed');
  const others = pick('needed', '');
  if (reached.length > 0 || id === undefined || !/^[1-9]\d*$/.test(last)) return;

  const [[top] = []] = await readTexts(
    target,
    `select cast(${id} as text) from ${table} order by ${id} desc limit 1`,
  );
  const sql =
    top === undefined
      ? `insert into ${table} (${[id, ...needed].join()}) values (${last}${', 0'.repeat(needed.length)}); delete from ${table}`
      : `replace into ${table} (${[id, ...others].join()}) select ${[last, ...others].join()} from ${table} where ${id} = ${top};
        delete from ${table} where ${id} = ${top}; update ${table} set ${id} = ${top} where ${id} = ${last}`;

  const warning = `AUTOINCREMENT of ${name} goes on after its highest id, and not after ${last}.`;
  // A trigger on the table would fire for these writes, so give up if there is one. A dump creates its triggers later.
  const triggers = await readTexts(
    target,
    "select name from sqlite_schema where type = 'trigger' and tbl_name = ? collate nocase",
    name,
  );
  if (triggers.length > 0) return target.warn(warning);
  await write(target, sql).catch((error: unknown) => {
    if (!hasErrorCode(error, 'sql-error')) throw error;
    target.warn(warning);
  });
}
