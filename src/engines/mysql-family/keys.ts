/**
 * Translates operations on keys into SQL on the table `replab_kv`. A write such as `incr x` reads the key FOR UPDATE, computes the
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
import type { MysqlAnswer } from './connection.ts';
import { quoteMysqlText } from './sql-text.ts';
import { mysqlKeyTable, maxMysqlKeyChars } from './tables.ts';

const selectPairs = `SELECT \`key\`, value FROM ${mysqlKeyTable}`;

/**
 * ON DUPLICATE KEY also fires for a unique index that a user has added, and would then overwrite the value of another key.
 * NULL is not allowed in the column, so the statement fails instead, under every `sql_mode`.
 */
const updateSameKey = ' ON DUPLICATE KEY UPDATE value = IF(`key` = VALUES(`key`), VALUES(value), NULL)';

function selectKeys(keys: readonly string[]): string {
  return `${selectPairs} WHERE \`key\` IN (${keys.map((key) => quoteMysqlText(key)).join(', ') || 'NULL'})`;
}

/** The query of a read, and the function that turns its rows into the result. */
export function planMysqlRead(op: StateReadOp): {
  readonly sql: string;
  readonly toResult: (rows: MysqlAnswer['rows']) => Result;
} {
  if (op.kind === 'size')
    return {
      sql: `SELECT COUNT(*) FROM ${mysqlKeyTable}`,
      toResult: ([row]) => ({ kind: 'count', count: Number(row![0]) }),
    };
  if (op.kind === 'scan') {
    const where = op.after === null ? '' : `WHERE \`key\` > ${quoteMysqlText(op.after)}`;
    return {
      sql: `${selectPairs} ${where} ORDER BY 1 LIMIT ${Math.max(op.limit, 1) + 1}`,
      toResult: (rows) => pageOf(rows as readonly Pair[], op.limit),
    };
  }
  return {
    sql: selectKeys(namedKeys(op)!),
    toResult(rows) {
      const found = new Map(rows as readonly Pair[]);
      return answerRead(op, {
        get: (key) => found.get(key.toWellFormed()) ?? null,
        size: () => found.size,
        pairsAfter: () => found,
      });
    },
  };
}

/**
 * The statements of a write, and its result. `readRows` runs a query in the write's transaction; a `put` needs none.
 * The built-in nodes decide the effect with the same function.
 */
export async function planMysqlWrite(
  op: KeyWriteOp,
  readRows: (sql: string) => Promise<MysqlAnswer['rows']>,
): Promise<OrRefused<{ readonly result: Result; readonly statements: readonly string[] }>> {
  if ('key' in op && Array.from(op.key).length > maxMysqlKeyChars)
    return {
      ok: false,
      code: 'too-large',
      detail: `a key on this engine has at most ${maxMysqlKeyChars} characters`,
    };
  const select = selectKeys(namedKeys(op)!);
  // A lock on a missing key locks the gap around it, and clients that then insert into that gap deadlock again and
  // again. So a new key is inserted without a lock, and the caller repeats the write if another client was faster.
  const isNew = (op.kind === 'incr' || op.kind === 'cas') && (await readRows(select)).length === 0;
  const found = new Map(
    op.kind === 'put' || isNew ? [] : ((await readRows(`${select} FOR UPDATE`)) as readonly Pair[]),
  );
  const plan = planWrite(op, (key) => found.get(key) ?? null);
  if (!plan.ok) return plan;
  const orUpdate = isNew ? '' : updateSameKey;
  const statements = plan.assignments.map(({ key, value }) =>
    value === null
      ? `DELETE FROM ${mysqlKeyTable} WHERE \`key\` = ${quoteMysqlText(key)}`
      : `INSERT INTO ${mysqlKeyTable} VALUES (${quoteMysqlText(key)}, ${quoteMysqlText(value)})${orUpdate}`,
  );
  return { ok: true, result: plan.result, statements };
}
