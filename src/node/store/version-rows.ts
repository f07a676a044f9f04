import type { DatabaseSync, SQLInputValue } from 'node:sqlite';
import type { VersionTable } from '../../replication/store-medium.ts';
import { emptyPartition } from '../../replication/versions-core.ts';
import type { VersionPartition, VersionRow } from '../../replication/versions.ts';
import { hintRows, hintSchema } from './hint-rows.ts';

/** The index has all columns that anti-entropy compares, so a comparison reads neither keys nor values. */
export const versionSchema = `
  create table replab_version (
    key text primary key not null, hash integer not null, digest integer not null,
    live integer not null, text text not null);
  create index replab_version_hash on replab_version (hash, digest, live);
  create table replab_partition (
    id integer primary key, digest integer not null, rows integer not null, live integer not null, clock text);
  ${hintSchema}`;

export interface VersionRows extends VersionTable {
  /** Writes the partitions that this turn changed. Call it right before the commit. */
  savePartitions(): void;
  /** Forgets the partitions in memory. */
  reload(): void;
}

/** `reading`: `Transaction.read`. */
export function versionRows(sql: DatabaseSync, reading: () => void): VersionRows {
  const savePartition = sql.prepare('insert or replace into replab_partition values (?, ?, ?, ?, ?)');
  const changed = new Set<number>();
  let partitions = loadPartitions(sql);
  return {
    ...keyRows(sql, reading),
    hints: hintRows(sql, reading),
    partition: (id) => partitions.get(id) ?? emptyPartition,
    usedPartitions: () => [...partitions.keys()],
    setPartition(id, partition) {
      partitions.set(id, partition);
      changed.add(id);
    },
    savePartitions() {
      for (const id of changed) {
        const { digest, rows, live, clock } = partitions.get(id)!;
        savePartition.run(id, digest, rows, live, clock);
      }
      changed.clear();
    },
    reload() {
      partitions = loadPartitions(sql);
      changed.clear();
    },
  };
}

type KeyRows = Omit<VersionTable, 'hints' | 'partition' | 'usedPartitions' | 'setPartition'>;

function keyRows(sql: DatabaseSync, reading: () => void): KeyRows {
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
  return {
    get: (key) => get(key)[0] ?? null,
    set: ({ key, live, text }, { hash, digest }) => void set.run(key, hash, digest, live ? 1 : 0, text),
    remove: (key) => void remove.run(key),
    removeRange: ({ from, width }) => void removeRange.run(from, from + width),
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
