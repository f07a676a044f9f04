/**
 * The simulator's own copy of one disk's log, and of the keys and values that result from it. The rules compare a
 * replica with this copy, which is read from the store after each turn, and never from the replica's status.
 *
 * A mirror never trims, and keeps the old value of each change. So it can tell the value of a key at any position, for
 * every kind of log: after `put x 1` and `incr x 2`, `valueAt` gives 1 at the first entry and 3 at the second.
 */
import { zeroChain, type Entry, isWriteEntry, type RowChange } from '../../../replication/log/entry.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import {
  compareEpochs,
  formatPosition,
  samePosition,
  zeroEpoch,
  zeroPosition,
  type Epoch,
  type Position,
} from '../../../replication/log/position.ts';
import type { KeyChange } from '../../../replication/store/rows.ts';
import type { MemoryStore } from '../memory-store.ts';
import { must } from '../must.ts';
import type { KeyWriteOp } from '../../../replication/requests/request.ts';

type Values = ReadonlyMap<string, string>;

/** The entry that was written at a position, and the disks that have had it. All mirrors of a world share it. */
export interface KnownEntry {
  readonly entry: Entry;
  readonly previous: KnownEntry | null;
  /** A disk had trimmed it when a snapshot of another history arrived, so that disk cannot list it as discarded. */
  wasUnlisted: boolean;
  /** The disks on which it was ever durable, even if they have lost or cut it since. */
  readonly heldBy: Set<Mirror>;
}

export class Mirror {
  readonly node: NodeId;
  readonly disk: DiskId;
  readonly store: MemoryStore;
  /** False once the disk was replaced. */
  present = true;
  /** The highest epoch whose leader the disk has promised to follow. */
  promised: Epoch = zeroEpoch;
  appliedIndex = 0;
  /** The real log has trimmed its entries up to this index. */
  baseIndex = 0;
  /** The whole history, including the entries up to the base. The entry with index i is at i − 1. */
  readonly entries: Entry[] = [];
  /** The keys and values that result from the whole log. */
  readonly values = new Map<string, string>();
  /** The index of each write that has an identity, by `client#seq`. */
  readonly identities = new Map<string, number>();
  /** The changes of each entry, with the old values, which only the entries of a logical log contain. */
  readonly #changes: (readonly KeyChange[])[] = [];

  constructor(node: NodeId, disk: DiskId, store: MemoryStore) {
    this.node = node;
    this.disk = disk;
    this.store = store;
  }

  get last(): Position {
    return this.entries.at(-1)?.at ?? zeroPosition;
  }

  /** `chain` is a hash of the whole log up to the entry, so all earlier entries match too. */
  holds({ at, chain }: Pick<Entry, 'at' | 'chain'>): boolean {
    const entry = this.entries[at.index - 1];
    return entry !== undefined && entry.chain === chain && samePosition(entry.at, at);
  }

  at(position: Position): Entry | null {
    const entry = this.entries[position.index - 1];
    return entry !== undefined && samePosition(entry.at, position) ? entry : null;
  }

  /** The entry must be in this log. */
  changesOf({ at }: Entry): readonly KeyChange[] {
    return this.#changes[at.index - 1]!;
  }

  /** The value of `key` at a position of this log. The old values of later changes undo them. */
  valueAt(key: string, position: Position): string | null {
    let value = this.values.get(key) ?? null;
    for (let i = this.entries.length - 1; i >= position.index; i -= 1) {
      for (const change of this.#changes[i]!.toReversed()) if (change.key === key) value = change.old;
    }
    return value;
  }

  append(entry: Entry): void {
    const changes = interpretEntry(entry, this.values);
    this.entries.push(entry);
    this.#changes.push(changes);
    for (const change of changes) this.#set(change.key, change.new);
    for (const identity of identitiesOf(entry)) {
      must(!this.identities.has(identity), 'a write with an identity is executed once in a log', {
        node: this.node,
        identity,
        first: this.identities.get(identity),
        again: formatPosition(entry.at),
      });
      this.identities.set(identity, entry.at.index);
    }
  }

  removeLast(): Entry {
    const entry = this.entries.pop()!;
    for (const change of this.#changes.pop()!.toReversed()) this.#set(change.key, change.old);
    for (const identity of identitiesOf(entry)) this.identities.delete(identity);
    return entry;
  }

  chainBefore(index: number): number {
    return this.entries[index - 2]?.chain ?? zeroChain;
  }

  /** True if the disk has promised an epoch above this one, so that it may have cut entries of this one. */
  promisedBeyond(epoch: Epoch): boolean {
    return compareEpochs(this.promised, epoch) > 0;
  }

  #set(key: string, value: string | null): void {
    if (value === null) this.values.delete(key);
    else this.values.set(key, value);
  }
}

function identitiesOf({ writes = [] }: Entry): readonly string[] {
  return writes.map(({ client, seq }) => `${client}#${seq}`);
}

/**
 * Works out the changes that an entry makes to `values`, which result from the log before it. This uses no code of the
 * stores, so that a mistake in their code is found.
 */
function interpretEntry(entry: Entry, values: Values): readonly KeyChange[] {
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
  const expectedOld = hasOldValue ? old : undefined;
  const fits = old === null ? row.old === null : row.old !== null && row.old['value'] === expectedOld;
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
  if (op.kind === 'cas') {
    const deletesNothing = old === null && op.value === null;
    return old === op.expected && !deletesNothing ? [write(op.key, op.value)] : [];
  }
  if (op.kind !== 'incr' || !/^-?\d+$/.test(old ?? '0')) return [];
  return [write(op.key, String(BigInt(old ?? '0') + BigInt(op.by)))];
}
