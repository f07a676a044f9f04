import type { DatabaseSync, SQLInputValue } from 'node:sqlite';
import type { VersionTable } from '../../replication/store/store-medium.ts';
import type { VersionPartition, VersionRow } from '../../replication/store/versions.ts';

/** The index has all columns that anti-entropy compares, so a comparison reads neither keys nor values. */
export const versionTablesSchema = `
  create table replab_version (
    key text primary key not null, hash integer not null, digest integer not null,
    live integer not null, text text not null);
  create index replab_version_hash on replab_version (hash, digest, live);
  create table replab_partition (
    id integer primary key, digest integer not null, rows integer not null, live integer not null, clock text)`;

/** The tables of rows and partitions. They lack the changes that are still in the journal. */
export type VersionTables = Omit<VersionTable, 'hints' | 'partition' | 'usedPartitions'>;

/** `reading`: `Transaction.read`. */
export function versionTables(sql: DatabaseSync, reading: () => void): VersionTables {
  const select = (rest: string) => {
    const statement = sql.prepare(`select key, live, text from replab_version ${rest}`);
    return (...values: readonly SQLInputValue[]): readonly VersionRow[] => {
      reading();
      return statement.all(...values).map(versionOf);
    };
  };
  const get = select('where key = ?');
  const first = select('order by key limit ?');
  const after = select('where key > ? order by key limit ?');
  const tombstones = select('where hash >= ? and hash < ? and live = 0 order by hash');
  const set = sql.prepare(`
    insert into replab_version values (?, ?, ?, ?, ?)
    on conflict do update set digest = excluded.digest, live = excluded.live, text = excluded.text`);
  const remove = sql.prepare('delete from replab_version where key = ?');
  const removeRange = sql.prepare('delete from replab_version where hash >= ? and hash < ?');
  // The halves of the digests are added separately, because a sum of 32,768 whole ones could overflow.
  const digests = sql.prepare(`
    select (hash - :start) / :step as part,
      (((sum(digest >> 24) & 0xffffff) << 24) + sum(digest & 0xffffff)) & 0xffffffffffff as total
    from replab_version where hash >= :start and hash < :start + :width group by part order by part`);
  const setPartition = sql.prepare('insert or replace into replab_partition values (?, ?, ?, ?, ?)');
  const cache = new RowCache((key) => get(key)[0] ?? null);
  return {
    get: (key) => cache.get(key),
    set(row, { hash, digest }) {
      set.run(row.key, hash, digest, row.live ? 1 : 0, row.text);
      cache.set(row.key, row);
    },
    remove(key) {
      remove.run(key);
      cache.set(key, null);
    },
    removeRange({ from, width }) {
      removeRange.run(from, from + width);
      cache.clear();
    },
    setPartition: (id, { digest, rows, live, clock }) => void setPartition.run(id, digest, rows, live, clock),
    page: (from, limit) => (from === null ? first(limit) : after(from, limit)),
    withHash: select('where hash = ?'),
    tombstones: ({ from, width }) => tombstones(from, from + width),
    digests({ from, width }, step) {
      reading();
      // SQLite gets a JavaScript number as a real, and would not round the division.
      const parts = digests.all({ start: BigInt(from), width: BigInt(width), step: BigInt(step) });
      return parts.map(({ part, total }) => [Number(part), Number(total)]);
    },
  };
}

const cachedCharacters = 4 * 1024 * 1024;
/** Stands for the objects around the texts of a row. */
const rowOverhead = 100;

/** The rows that were read or written lately. A write reads its key several times at each home. */
class RowCache {
  readonly #read: VersionTables['get'];
  readonly #rows = new Map<string, VersionRow | null>();
  #characters = 0;

  constructor(read: VersionTables['get']) {
    this.#read = read;
  }

  get(key: string): VersionRow | null {
    let row = this.#rows.get(key);
    if (row === undefined) this.set(key, (row = this.#read(key)));
    return row;
  }

  set(key: string, row: VersionRow | null): void {
    if (this.#characters > cachedCharacters) this.clear();
    const old = this.#rows.get(key);
    if (old === undefined) this.#characters += key.length + rowOverhead;
    this.#characters += (row?.text.length ?? 0) - (old?.text.length ?? 0);
    this.#rows.set(key, row);
  }

  clear(): void {
    this.#rows.clear();
    this.#characters = 0;
  }
}

export function loadPartitions(sql: DatabaseSync): Map<number, VersionPartition> {
  const rows = sql.prepare('select * from replab_partition').all();
  return new Map(
    (rows as unknown as readonly (VersionPartition & { readonly id: number })[]).map(
      ({ id, ...partition }) => [id, partition],
    ),
  );
}

export function versionOf(row: unknown): VersionRow {
  const { key, live, text } = row as Omit<VersionRow, 'live'> & { readonly live: number };
  return { key, text, live: live === 1 };
}
