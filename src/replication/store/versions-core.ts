/**
 * The data of a mode without a log: one row of versions for each key. The logic is the same for every *medium* (SQLite, or
 * the simulator's memory).
 *
 * The top 8 bits of a key's hash choose one of 256 *partitions*. Each partition keeps its number of rows, and a *digest*:
 * the sum of their hashes. A `set` subtracts the old row and adds the new one, so two nodes can compare a partition without
 * reading it.
 */
import { assert } from '../../lib/assert.ts';
import { addHash, hash48, subtractHash, type Hash48 } from '../../lib/hash.ts';
import type { Medium, RowHashes } from './store-medium.ts';
import type { HashRange, HintTable, VersionPartition, VersionRow, Versions } from './versions.ts';

export const versionPartitions = 256;

export const partitionWidth = 2 ** 40;

export const emptyPartition: VersionPartition = { digest: 0, rows: 0, live: 0, clock: null };

export function partitionOfHash(hash: Hash48): number {
  return Math.floor(hash / partitionWidth);
}

export function rangeOfPartition(partition: number): HashRange {
  return { from: partition * partitionWidth, width: partitionWidth };
}

export function versionsOf({ write, versions: table }: Medium): Versions {
  const savePartition = (id: number, partition: VersionPartition): void => {
    const valid = Number.isInteger(id) && id >= 0 && id < versionPartitions;
    assert(valid, 'a partition is a number from 0 to 255', { partition: id });
    write();
    table.setPartition(id, partition);
  };
  return {
    get: (key) => table.get(key.toWellFormed())?.text ?? null,
    set({ key, text, live }) {
      const row = { key: key.toWellFormed(), text: text.toWellFormed(), live };
      const old = table.get(row.key);
      if (old?.text === row.text && old.live === live) return;
      const hashes = hashesOfRow(row);
      const id = partitionOfHash(hashes.hash);
      const withoutOld =
        old === null ? table.partition(id) : countRow(table.partition(id), old, hashesOfRow(old), -1);
      savePartition(id, countRow(withoutOld, row, hashes, 1));
      table.set(row, hashes);
    },
    remove(key) {
      const old = table.get(key.toWellFormed());
      if (old === null) return;
      const hashes = hashesOfRow(old);
      const id = partitionOfHash(hashes.hash);
      savePartition(id, countRow(table.partition(id), old, hashes, -1));
      table.remove(old.key);
    },
    page: (after, limit) => table.page(after?.toWellFormed() ?? null, limit),
    withHash: (hash) => table.withHash(hash),
    digests: (range, step) => table.digests(range, step),
    partition: (id) => table.partition(id),
    usedPartitions: () => table.usedPartitions().toSorted((a, b) => a - b),
    setClock(partition, clock) {
      const { digest, rows, live } = table.partition(partition);
      savePartition(partition, { digest, rows, live, clock });
    },
    tombstones(partition) {
      const { rows, live } = table.partition(partition);
      return rows === live ? [] : table.tombstones(rangeOfPartition(partition));
    },
    drop(partition) {
      savePartition(partition, { digest: 0, rows: 0, live: 0, clock: table.partition(partition).clock });
      table.removeRange(rangeOfPartition(partition));
    },
    hints: hintsOf(table.hints, write),
  };
}

/** The partition with a row added (`sign` 1) or taken out (-1). `live` counts the rows that are no tombstones. */
function countRow(
  { digest, rows, live, clock }: VersionPartition,
  row: VersionRow,
  hashes: RowHashes,
  sign: 1 | -1,
): VersionPartition {
  return {
    digest: (sign === 1 ? addHash : subtractHash)(digest, hashes.digest),
    rows: rows + sign,
    live: live + (row.live ? sign : 0),
    clock,
  };
}

function hintsOf(table: HintTable, write: () => void): HintTable {
  return {
    ...table,
    set(row) {
      write();
      table.set(row);
    },
    remove(home, key) {
      write();
      table.remove(home, key);
    },
  };
}

/** `hash` covers the key and places the row. `digest` covers key and text, and the digest of a range is their sum. */
export function hashesOfRow({ key, text }: VersionRow): RowHashes {
  const hash = hash48(key);
  return { hash, digest: hash48(text, hash) };
}
