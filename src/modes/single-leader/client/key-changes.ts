import type { Entry } from '../../../replication/entry.ts';
import { asKeyChange, type KeyChange } from '../../../replication/rows.ts';

/** The changes that an entry made to keys, in order. Empty for an entry that changes no key. */
export function keyChanges(entry: Entry): readonly KeyChange[] {
  return entry.body.kind === 'rows' ? entry.body.changes.flatMap((change) => asKeyChange(change) ?? []) : [];
}

/** True if the entry may change keys, and does not have their old and new values. */
export function hidesKeyChanges({ body }: Entry): boolean {
  if (body.kind === 'changes') return body.changes.some(({ table }) => table === 'kv');
  return body.kind === 'operation' || body.kind === 'pages';
}
