import { DumpError, type DumpStatement, type DumpTarget } from '../../../cluster/client/dumps/contract.ts';
import { batchStatements, decodeDumpText } from '../../../cluster/client/dumps/scan.ts';
import { resultAs } from '../../../cluster/client/node-connection.ts';
import { summarizeSql, type SqlAnswer } from '../../../cluster/client/sql.ts';
import { hasErrorCode } from '../../../cluster/control/errors/errors.ts';
import { quoteName } from '../../../replication/sql/statements.ts';

export interface SqliteDumpStatement extends DumpStatement {
  /** `counter` is a row of `sqlite_sequence`, and `key` one of the table `kv` of a node. SQL can write neither. */
  readonly kind: 'sql' | 'counter' | 'key' | 'left-out';
}

/** A node does nothing else during a request, so a larger one could look like its failure. */
const requestBytes = 64 * 1024;

export async function loadSqliteDump(
  statements: readonly SqliteDumpStatement[],
  target: DumpTarget,
): Promise<void> {
  for (const batch of batchStatements(statements, ({ kind }) => kind === 'sql', requestBytes)) {
    const { at, kind, text } = batch[0]!;
    target.signal.throwIfAborted();
    target.advance(at);
    if (kind === 'sql') await writeBatch(batch, target);
    if (kind === 'sql' || kind === 'left-out') continue;
    const values = decodeDumpText(text).replace(/^.*?(?=\bvalues\b)/is, '');
    for (const [key, value] of await readTexts(
      target,
      `select column1, cast(column2 as text) from (${values}\n)`,
    )) {
      if (kind === 'counter') await raiseCounter(target, key!, value!);
      else
        await target.client.write(
          { kind: 'put', key: key!, value: value! },
          { at: target.node, withinMs: target.withinMs },
        );
    }
  }
}

/** A refused request changes nothing. Its halves then find the statement, or fit the limits of a request. */
async function writeBatch(batch: readonly DumpStatement[], target: DumpTarget): Promise<void> {
  try {
    const { changed, warnings } = await write(
      target,
      decodeDumpText(batch.map(({ text }) => text).join('\n;')),
    );
    target.countRows(changed);
    for (const warning of warnings) target.warn(warning);
  } catch (error) {
    if (!hasErrorCode(error, 'sql-error', 'sql-not-allowed', 'sql-time-limit', 'too-large')) throw error;
    if (batch.length === 1) throw new DumpError(batch[0]!.at, String(error.given.detail ?? error.message));
    await writeBatch(batch.slice(0, batch.length >> 1), target);
    await writeBatch(batch.slice(batch.length >> 1), target);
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
 * AUTOINCREMENT never uses the id of a deleted row again. Only an insert raises its counter on all nodes, so a row gets
 * that id for a moment: the last one, which passes all checks, or else one of zeros.
 */
async function raiseCounter(target: DumpTarget, name: string, last: string): Promise<void> {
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
  const [table, id, needed, rest] = [quoteName(name), pick('id')[0], pick('needed'), pick('needed', '')];
  if (reached.length > 0 || id === undefined || !/^[1-9]\d*$/.test(last)) return;
  const [[top] = []] = await readTexts(
    target,
    `select cast(${id} as text) from ${table} order by ${id} desc limit 1`,
  );
  const sql =
    top === undefined
      ? `insert into ${table} (${[id, ...needed].join()}) values (${last}${', 0'.repeat(needed.length)}); delete from ${table}`
      : `replace into ${table} (${[id, ...rest].join()}) select ${[last, ...rest].join()} from ${table} where ${id} = ${top};
        delete from ${table} where ${id} = ${top}; update ${table} set ${id} = ${top} where ${id} = ${last}`;
  const warning = `AUTOINCREMENT of ${name} goes on after its highest id, and not after ${last}.`;
  // A dump creates its triggers later. One that exists would see these writes.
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
