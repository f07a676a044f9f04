/**
 * The tables in which a leaderless node stores its keys. A row has the key's versions as `text`, a 48-bit `hash` of the key,
 * and a 48-bit `digest` of the whole row; `live` is 0 for a deleted key. A partition is a range of hashes.
 *
 * Anti-entropy compares two nodes by the sums of the digests in such ranges. `digests({ from: 0, width: 1000 }, 100)`
 * returns a sum for each of the parts 0–99, 100–199, … that has rows. A row with the hash 250 counts in part 2.
 */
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

/**
 * The sum of the digests modulo 2^48. `sum(digest)` could overflow SQLite's 64 bits beyond 32,768 rows, so the upper and the
 * lower 24 bits are added up separately. The upper sum is cut to 24 bits and shifted back, and the total is cut to 48.
 */
const sumOfUpperHalves = '(sum(digest >> 24) & 0xffffff) << 24';
const sumOfLowerHalves = 'sum(digest & 0xffffff)';
const sumOfDigests = `((${sumOfUpperHalves}) + ${sumOfLowerHalves}) & 0xffffffffffff`;

/** The tables lack the newest changes, which are still in the journal (`version-journal.ts`). */
export type VersionTables = Omit<VersionTable, 'hints' | 'partition' | 'usedPartitions'>;

/** `beginRead` is called before each read, so that the reads of one turn share a transaction. */
export function versionTables(sql: DatabaseSync, beginRead: () => void): VersionTables {
  const select = (rest: string) => {
    const statement = sql.prepare(`select key, live, text from replab_version ${rest}`);
    return (...values: readonly SQLInputValue[]): readonly VersionRow[] => {
      beginRead();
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
  const digests = sql.prepare(`
    select (hash - :start) / :step as part, ${sumOfDigests} as total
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
      beginRead();
      // SQLite gets a JavaScript number as a real, and would not round the division.
      const parts = digests.all({ start: BigInt(from), width: BigInt(width), step: BigInt(step) });
      return parts.map(({ part, total }) => [Number(part), Number(total)]);
    },
  };
}

const cachedCharacters = 4 * 1024 * 1024;
/** Stands for the objects around the texts of a row. */
const rowOverhead = 100;

/** The rows that were read or written lately, because one write reads its key several times. A full cache is emptied. */
class RowCache {
  readonly #read: VersionTables['get'];
  readonly #rows = new Map<string, VersionRow | null>();
  #characters = 0;

  constructor(read: VersionTables['get']) {
    this.#read = read;
  }

  get(key: string): VersionRow | null {
    let row = this.#rows.get(key);
    if (row === undefined) {
      row = this.#read(key);
      this.set(key, row);
    }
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
  type PartitionRow = VersionPartition & { readonly id: number };
  const rows = sql.prepare('select * from replab_partition').all() as unknown as readonly PartitionRow[];
  return new Map(rows.map(({ id, ...partition }) => [id, partition]));
}

export function versionOf(row: unknown): VersionRow {
  const { key, live, text } = row as Omit<VersionRow, 'live'> & { readonly live: number };
  return { key, text, live: live === 1 };
}
