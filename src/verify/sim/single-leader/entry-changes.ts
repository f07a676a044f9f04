import { isWriteEntry, type Entry, type RowChange } from '../../../replication/entry.ts';
import { formatPosition } from '../../../replication/position.ts';
import type { KeyWriteOp } from '../../../replication/request.ts';
import type { KeyChange } from '../../../replication/rows.ts';
import { must } from '../must.ts';

type Values = ReadonlyMap<string, string>;

/**
 * Works out the changes that an entry makes to `values`, which result from the log before it. This uses no code of the
 * stores, so that a mistake in their code is found.
 */
export function interpretEntry(entry: Entry, values: Values): readonly KeyChange[] {
  if (!isWriteEntry(entry)) return [];
  const changes = interpretBody(entry, values);
  must(changes.length > 0, 'a write in a log fits the values before it, and writes a key', () => ({
    at: formatPosition(entry.at),
    body: JSON.stringify(entry.body).slice(0, 300),
  }));
  return changes;
}

/** Empty if the entry does not fit. */
function interpretBody({ body }: Entry, values: Values): readonly KeyChange[] {
  if (body.kind === 'operation') return runOperation(body.op, values);
  if (body.kind !== 'rows' && body.kind !== 'changes') return [];
  const changes = body.changes.map((row) => readRow(row, values, body.kind === 'rows'));
  return changes.every((change) => change !== null) ? changes : [];
}

/** A logical log has the whole old row, and a trigger log only its key. */
function readRow(row: RowChange, values: Values, hasOldValue: boolean): KeyChange | null {
  const key = (row.old ?? row.new)?.['key'];
  const value = row.new?.['value'] ?? null;
  if (row.table !== 'kv' || typeof key !== 'string') return null;
  if (value !== null && typeof value !== 'string') return null;
  const old = values.get(key) ?? null;
  const fits =
    old === null
      ? row.old === null
      : row.old !== null && row.old['value'] === (hasOldValue ? old : undefined);
  return fits ? { key, old, new: value } : null;
}

function runOperation(op: KeyWriteOp, values: Values): readonly KeyChange[] {
  const write = (key: string, value: string | null): KeyChange => ({
    key,
    old: values.get(key) ?? null,
    new: value,
  });
  if (op.kind === 'put') return [write(op.key, op.value)];
  if (op.kind === 'del')
    return [...new Set(op.keys)].filter((key) => values.has(key)).map((key) => write(key, null));
  const old = values.get(op.key) ?? null;
  if (op.kind === 'cas')
    return old === op.expected && (old ?? op.value) !== null ? [write(op.key, op.value)] : [];
  if (op.kind !== 'incr' || !/^-?\d+$/.test(old ?? '0')) return [];
  return [write(op.key, String(BigInt(old ?? '0') + BigInt(op.by)))];
}
