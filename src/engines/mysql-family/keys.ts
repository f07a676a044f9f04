/**
 * Runs operations on keys as SQL on the table `replab_kv`. A write such as `incr x` reads the key FOR UPDATE, computes the
 * new value here, and writes it back.
 */
import { answerRead, pageOf, type Pair } from '../../replication/store/read-answer.ts';
import {
  namedKeys,
  type KeyWriteOp,
  type Result,
  type StateReadOp,
} from '../../replication/requests/request.ts';
import type { OrRefused } from '../../replication/sql/tables.ts';
import { planWrite } from '../../replication/store/write-plan.ts';
import type { MysqlConnection } from './connection.ts';
import { quoteMysqlText } from './sql-text.ts';
import { mysqlKeyTable, maxMysqlKeyChars } from './tables.ts';

const selectPairs = `SELECT \`key\`, value FROM ${mysqlKeyTable}`;

function selectKeys(keys: readonly string[]): string {
  return `${selectPairs} WHERE \`key\` IN (${keys.map((key) => quoteMysqlText(key)).join(', ') || 'NULL'})`;
}

async function readPairs(connection: MysqlConnection, sql: string): Promise<readonly Pair[]> {
  return (await connection.readRows(sql)) as readonly Pair[];
}

export async function readMysqlKeys(connection: MysqlConnection, op: StateReadOp): Promise<Result> {
  if (op.kind === 'size') {
    const [row] = await connection.readRows(`SELECT COUNT(*) FROM ${mysqlKeyTable}`);
    return { kind: 'count', count: Number(row![0]) };
  }
  if (op.kind === 'scan') {
    const where = op.after === null ? '' : `WHERE \`key\` > ${quoteMysqlText(op.after)}`;
    const sql = `${selectPairs} ${where} ORDER BY 1 LIMIT ${Math.max(op.limit, 1) + 1}`;
    return pageOf(await readPairs(connection, sql), op.limit);
  }
  const found = new Map(await readPairs(connection, selectKeys(namedKeys(op)!)));
  return answerRead(op, {
    get: (key) => found.get(key.toWellFormed()) ?? null,
    size: () => found.size,
    pairsAfter: () => found,
  });
}

/** Changes keys in the open transaction. The built-in nodes decide the effect with the same function. */
export async function writeMysqlKeys(
  connection: MysqlConnection,
  op: KeyWriteOp,
): Promise<OrRefused<{ readonly result: Result }>> {
  if ('key' in op && Array.from(op.key).length > maxMysqlKeyChars)
    return {
      ok: false,
      code: 'too-large',
      detail: `a key on this engine has at most ${maxMysqlKeyChars} characters`,
    };
  const select = selectKeys(namedKeys(op)!);
  // A lock on a missing key locks the gap around it, and clients that then insert into that gap deadlock again and
  // again. So a new key is inserted without a lock, and the caller repeats the write if another client was faster.
  const isNew =
    (op.kind === 'incr' || op.kind === 'cas') && (await readPairs(connection, select)).length === 0;
  const found = new Map(
    op.kind === 'put' || isNew ? [] : await readPairs(connection, `${select} FOR UPDATE`),
  );
  const plan = planWrite(op, (key) => found.get(key) ?? null);
  if (!plan.ok) return plan;
  const orUpdate = isNew ? '' : ' ON DUPLICATE KEY UPDATE value = VALUES(value)';
  const statements = plan.assignments.map(({ key, value }) =>
    value === null
      ? `DELETE FROM ${mysqlKeyTable} WHERE \`key\` = ${quoteMysqlText(key)}`
      : `INSERT INTO ${mysqlKeyTable} VALUES (${quoteMysqlText(key)}, ${quoteMysqlText(value)})${orUpdate}`,
  );
  if (statements.length > 0) await connection.ask(statements.join(';'));
  return { ok: true, result: plan.result };
}
