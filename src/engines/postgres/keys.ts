/**
 * Translates operations on keys into SQL on the table `replab_kv (key, value)`, and reads the results. For example, a
 * compare-and-set of `x` from 1 to 2 is `update … set value = '2' where key = 'x' and value = '1' returning 1`, followed by
 * a SELECT that tells the current value if nothing was updated.
 */
import { unreachable } from '../../lib/assert.ts';
import { maxPageChars } from '../../replication/requests/limits.ts';
import type { KeyWriteOp, RefusedCode, Result, StateReadOp } from '../../replication/requests/request.ts';
import { quotePgText, type PgResult } from './connection.ts';

/** The statements of an operation on keys, and the meaning of their results. */
export interface PgKeyPlan {
  readonly sql: string;
  /** Null: another client came between the statements. Nothing was written, and the operation must run again. */
  read(results: readonly PgResult[]): Result | RefusedCode | null;
}

const quote = (text: string): string => quotePgText(text.toWellFormed());
const isAmong = (keys: readonly string[]): string =>
  `key = any (array[${keys.map(quote).join(', ')}]::text[])`;
const selectValue = (key: string): string => `select value from replab_kv where key = ${quote(key)}`;
const readFirst = (result: PgResult | undefined): string | null => result?.rows[0]?.[0] ?? null;
const readCount = ([result]: readonly PgResult[]): Result => ({
  kind: 'count',
  count: Number(readFirst(result)),
});

export function planPgKeys(op: StateReadOp | Exclude<KeyWriteOp, { readonly kind: 'edit' }>): PgKeyPlan {
  switch (op.kind) {
    case 'get':
      return { sql: selectValue(op.key), read: ([result]) => ({ kind: 'value', value: readFirst(result) }) };
    case 'mget':
    case 'exists':
      return planMany(op.kind, op.keys);
    case 'size':
      return { sql: 'select count(*) from replab_kv', read: readCount };
    case 'scan':
      return planScan(op.after, op.limit);
    case 'put':
      return {
        sql: `${insert(op.key, op.value)} do update set value = excluded.value`,
        read: () => ({ kind: 'written' }),
      };
    case 'del':
      return {
        sql: `with gone as (delete from replab_kv where ${isAmong(op.keys)} returning 1) select count(*) from gone`,
        read: readCount,
      };
    case 'incr':
      return planIncrement(op.key, op.by);
    case 'cas':
      return planSwap(op.key, op.expected?.toWellFormed() ?? null, op.value?.toWellFormed() ?? null);
    default:
      return unreachable(op);
  }
}

function insert(key: string, value: string): string {
  return `insert into replab_kv as old (key, value) values (${quote(key)}, ${quote(value)}) on conflict (key)`;
}

function planMany(kind: 'mget' | 'exists', keys: readonly string[]): PgKeyPlan {
  return {
    sql: `select key, ${kind === 'mget' ? 'value' : "''"} from replab_kv where ${isAmong(keys)}`,
    read([result]) {
      const found = new Map(result!.rows.map(([key, value]) => [key, value]));
      const values = keys.map((key) => found.get(key.toWellFormed()) ?? null);
      if (kind === 'mget') return { kind: 'values', values };
      return { kind: 'count', count: values.filter((value) => value !== null).length };
    },
  };
}

/**
 * A page ends at `limit` pairs or at `maxPageChars`; `upto` is the running sum of their sizes. The server sends one pair
 * more than the page holds, which shows that there are more.
 */
function planScan(after: string | null, limit: number): PgKeyPlan {
  const size = 'octet_length(key) + octet_length(value)';
  return {
    sql: `select key, value, upto from (
        select key, value, sum(${size}) over (order by key) as upto from (
          select key, value from replab_kv where ${after === null ? 'true' : `key > ${quote(after)}`} order by key limit ${limit + 1}
        ) as page
      ) as sized where upto - (${size}) <= ${maxPageChars} order by key`,
    read([result]) {
      const { rows } = result!;
      const page = rows.filter(([, , upto], i) => i < limit && (i === 0 || Number(upto) <= maxPageChars));
      // After a pair that fills a page alone, the server has not sent the next one.
      const more = page.length < rows.length || Number(rows.at(-1)?.[2]) > maxPageChars;
      return { kind: 'page', pairs: page.map(([key, value]) => [key!, value!]), more };
    },
  };
}

/** No row comes back if the old value is not a 64-bit integer. An overflow of the sum is an error of the server. */
function planIncrement(key: string, by: string): PgKeyPlan {
  return {
    sql: `${insert(key, by)} do update set value = (old.value::bigint + excluded.value::bigint)::text
      where case when old.value ~ '^(0|-?[1-9][0-9]{0,18})$'
        then old.value::numeric between -9223372036854775808 and 9223372036854775807 else false end
      returning value`,
    read([result]) {
      const value = readFirst(result);
      return value === null ? 'not-an-integer' : { kind: 'integer', value };
    },
  };
}

/** Compare-and-set. An `expected` of null means that the key must be absent, and a `value` of null deletes it. */
function planSwap(key: string, expected: string | null, value: string | null): PgKeyPlan {
  const match = expected === null ? 'false' : `key = ${quote(key)} and value = ${quote(expected)}`;
  let change = `delete from replab_kv where ${match}`;
  if (value !== null)
    change =
      expected === null
        ? `${insert(key, value)} do nothing`
        : `update replab_kv set value = ${quote(value)} where ${match}`;
  return {
    sql: `${change} returning 1; ${selectValue(key)}`,
    read([changed, current]) {
      const found = readFirst(current);
      if (changed!.rows.length > 0) return { kind: 'cas', swapped: true, value };
      if (found !== expected) return { kind: 'cas', swapped: false, value: found };
      if (expected === null && value === null) return { kind: 'cas', swapped: true, value };
      // The key has got the expected value only after the first statement.
      return null;
    },
  };
}
