import type { EntryBody, Row, Entry } from '../../../replication/log/entry.ts';
import type { KeyWriteOp } from '../../../replication/requests/request.ts';
import { changesOf, writesKeys, asKeyChange, type KeyChange } from '../../../replication/store/rows.ts';

/** The write of one key, as far as an entry shows it. */
export interface KeyWrite {
  readonly key: string;
  /** Null for a deletion. If `operation` is not null, this is its argument. */
  readonly value: string | null;
  /** Not null if the entry does not have the new value. */
  readonly operation: string | null;
  readonly was: string | null;
  /** False if the entry does not have the old value. Then `was` is null. */
  readonly wasKnown: boolean;
}

/** Empty for a write of tables, and for pages, which name no keys. */
export function readKeyWrites(body: EntryBody): readonly KeyWrite[] {
  if (body.kind === 'operation') return readOperation(body.op);
  const changes = changesOf(body);
  if (!writesKeys(changes)) return [];
  return changes.map(({ old, new: now }) => ({
    key: (old ?? now)!['key'] as string,
    value: valueIn(now),
    operation: null,
    was: valueIn(old),
    wasKnown: old === null || 'value' in old,
  }));
}

function valueIn(row: Row | null): string | null {
  const value = row?.['value'];
  return typeof value === 'string' ? value : null;
}

function readOperation(op: KeyWriteOp): readonly KeyWrite[] {
  const unknown = { operation: null, was: null, wasKnown: false };
  if (op.kind === 'put') return [{ ...unknown, key: op.key, value: op.value }];
  if (op.kind === 'del') return [...new Set(op.keys)].map((key) => ({ ...unknown, key, value: null }));
  // A compare-and-set that fails is not logged.
  if (op.kind === 'cas')
    return [{ ...unknown, key: op.key, value: op.value, was: op.expected, wasKnown: true }];
  const value = op.kind === 'incr' ? op.by : JSON.stringify(op.edit);
  return [{ ...unknown, key: op.key, value, operation: op.kind }];
}

/** The changes that an entry made to keys, in order. Empty for an entry that changes no key. */
export function keyChanges(entry: Entry): readonly KeyChange[] {
  return entry.body.kind === 'rows' ? entry.body.changes.flatMap((change) => asKeyChange(change) ?? []) : [];
}

/** True if the entry may change keys, and does not have their old and new values. */
export function hidesKeyChanges({ body }: Entry): boolean {
  if (body.kind === 'changes') return body.changes.some(({ table }) => table === 'kv');
  return body.kind === 'operation' || body.kind === 'pages';
}
