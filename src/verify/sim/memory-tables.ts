/**
 * The tables of the simulator's store in memory: keys and values, the log, and the recent writes of each client, by
 * which a node recognises a retry (dedupe). Before each change, a table tells the `Journal` how to undo it, so that a
 * failed turn rolls back as in SQLite.
 *
 * All tables share a `Head` with the two ends of the log. Its base is the last entry that was trimmed: with the base at
 * index 40, `rows[0]` is the entry 41.
 */
import { assert } from '../../lib/assert.ts';
import { addHash, subtractHash } from '../../lib/hash.ts';
import { compareText } from '../../lib/text.ts';
import { zeroChain, type Entry, type Sealed } from '../../replication/log/entry.ts';
import { dedupeWindow } from '../../replication/requests/limits.ts';
import { zeroPosition } from '../../replication/log/position.ts';
import type { Pair } from '../../replication/store/read-answer.ts';
import type { Result } from '../../replication/requests/request.ts';
import { asKeyChange, growth, keyChange } from '../../replication/store/rows.ts';
import type { DedupeTable, Head, KvTable, LogTable } from '../../replication/store/store-medium.ts';
import { cachedPairHash } from './memo.ts';
import type { Journal } from './memory-journal.ts';

/** A part of a store that can be copied, and can take over the contents of such a copy. */
export interface Copied<T> {
  copy(): T;
  /** The journal does not record it. */
  load(copy: T): void;
}

export function emptyHead(): Head {
  return {
    base: zeroPosition,
    baseChain: zeroChain,
    baseTotal: 0,
    last: zeroPosition,
    lastChain: zeroChain,
    lastTotal: 0,
    epochs: [],
    applied: 0,
    digest: 0,
    keys: 0,
  };
}

export type Values = ReadonlyMap<string, string>;

export function memoryKv(journal: Journal, head: Head): KvTable & Copied<Values> {
  const values = new Map<string, string>();
  /** The keys in order; null if they have to be sorted again. */
  let sorted: readonly string[] | null = null;

  function set(key: string, value: string | null): void {
    const changesKeys = value === null ? values.has(key) : !values.has(key);
    if (changesKeys) sorted = null;
    if (value === null) values.delete(key);
    else values.set(key, value);
  }

  function change(key: string, old: string | null, value: string | null): void {
    journal.write(() => set(key, old));
    set(key, value);
    const row = keyChange(key, old, value);
    if (old !== null) head.digest = subtractHash(head.digest, cachedPairHash(key, old));
    if (value !== null) head.digest = addHash(head.digest, cachedPairHash(key, value));
    head.keys += growth(row);
  }

  const get = (key: string): string | null => values.get(key.toWellFormed()) ?? null;
  return {
    get,
    assign(key, value) {
      const old = get(key);
      if (old !== null || value !== null) change(key, old, value);
      return old;
    },
    tryChange(row) {
      const wanted = asKeyChange(row);
      if (wanted === null || get(wanted.key) !== wanted.old) return false;
      change(wanted.key, wanted.old, wanted.new);
      return true;
    },
    *pairsAfter(after) {
      sorted ??= [...values.keys()].toSorted(compareText);
      const from = after?.toWellFormed() ?? null;
      for (const key of sorted) {
        if (from === null || compareText(key, from) > 0) yield [key, values.get(key)!] satisfies Pair;
      }
    },
    copy: () => new Map(values),
    load(copy) {
      values.clear();
      sorted = null;
      for (const [key, value] of copy) set(key, value);
    },
  };
}

export interface MeasuredEntry {
  readonly entry: Entry;
  /** The size of the log up to and including this entry, in characters. */
  readonly total: number;
}

export interface LogCopy {
  readonly rows: readonly MeasuredEntry[];
  /** The newest config entry up to the base. */
  readonly config: Entry | null;
}

/** The newest config entry at or before this index. */
export function configUpTo({ rows, config }: LogCopy, index: number): Entry | null {
  return (
    rows.findLast(({ entry }) => entry.body.kind === 'config' && entry.at.index <= index)?.entry ?? config
  );
}

export function memoryLog(journal: Journal, head: Head): LogTable & Copied<LogCopy> {
  /** The entries after the base, in order. */
  let rows: MeasuredEntry[] = [];
  let config: Entry | null = null;
  const rowAt = (index: number): MeasuredEntry | undefined => rows[index - head.base.index - 1];
  const replace = (by: MeasuredEntry[]): void => {
    const before = { rows, config };
    journal.write(() => void ({ rows, config } = before));
    rows = by;
  };
  return {
    add({ entry }: Sealed, total) {
      journal.write(() => void rows.pop());
      rows.push({ entry, total });
    },
    // The head has the list of epochs, and no other is needed.
    addEpoch: () => undefined,
    measureAt(index) {
      const row = rowAt(index);
      return row === undefined ? undefined : { chain: row.entry.chain, total: row.total };
    },
    page(after, to, total) {
      const entries: Entry[] = [];
      for (let index = after + 1; index <= to; index += 1) {
        const row = rowAt(index);
        assert(row !== undefined, 'a log has an entry at every index between its base and its end', {
          index,
        });
        if (entries.length > 0 && row.total > total) break;
        entries.push(row.entry);
      }
      return entries;
    },
    newest: (kind) =>
      rows.findLast(({ entry }) => entry.body.kind === kind)?.entry ?? (kind === 'config' ? config : null),
    cutAfter(index) {
      const keep = index - head.base.index;
      const cut = rows.slice(keep);
      replace(rows.slice(0, keep));
      return cut.map(({ entry }) => entry).toReversed();
    },
    trimTo({ index }) {
      const kept = configUpTo({ rows, config }, index);
      replace(rows.slice(index - head.base.index));
      config = kept;
    },
    copy: () => ({ rows: [...rows], config }),
    load(copy) {
      rows = [...copy.rows];
      ({ config } = copy);
    },
  };
}

/** A write that a client has identified by `seq`, with the index of its entry and its result. */
export interface Remembered {
  readonly seq: number;
  readonly index: number;
  readonly result: Result;
  /** The highest seq of the client up to this entry. */
  readonly newest: number;
}

export type RememberedWrites = ReadonlyMap<string, readonly Remembered[]>;

export function memoryDedupe(journal: Journal): DedupeTable & Copied<RememberedWrites> {
  /** The rows of each client, in the order of the log. */
  const clients = new Map<string, Remembered[]>();
  const rowsOf = (client: string): Remembered[] => {
    const rows = clients.get(client) ?? [];
    clients.set(client, rows);
    return rows;
  };
  return {
    find(client, seq) {
      const rows = clients.get(client) ?? [];
      const newest = rows.at(-1)?.newest ?? 0;
      if (seq > newest || seq <= newest - dedupeWindow) return null;
      return rows.findLast((row) => row.seq === seq) ?? null;
    },
    add({ at, writes = [] }) {
      for (const { client, seq, result } of writes) {
        const rows = rowsOf(client);
        const newest = Math.max(seq, rows.at(-1)?.newest ?? seq);
        journal.write(() => void rowsOf(client).pop());
        rows.push({ seq, index: at.index, result, newest });
      }
    },
    remove({ at, writes = [] }) {
      for (const { client } of writes) {
        const rows = rowsOf(client);
        const removed = rows.at(-1);
        assert(removed?.index === at.index, 'only the entry that was applied last is undone', { at });
        journal.write(() => void rowsOf(client).push(removed));
        rows.pop();
      }
    },
    trim(base) {
      for (const [client, rows] of clients) {
        const trimmed = rows.findLast(({ index }) => index <= base);
        if (trimmed === undefined) continue;
        journal.write(() => void clients.set(client, rows));
        clients.set(
          client,
          // Entries above the base may still be undone, so their rows stay even if the seq is old.
          rows.filter(({ seq, index }) => index > base || seq > trimmed.newest - dedupeWindow),
        );
      }
    },
    copy: () => new Map([...clients].map(([client, rows]) => [client, [...rows]])),
    load(copy) {
      clients.clear();
      for (const [client, rows] of copy) clients.set(client, [...rows]);
    },
  };
}
