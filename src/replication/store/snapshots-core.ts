/**
 * Reads a store as a series of chunks, and builds another store from them, for a follower that needs a full copy (a
 * snapshot). The logic is the same for every *medium* (SQLite, or the simulator's memory).
 *
 * The chunks have, in this order: the users' tables, the keys, the results of writes with idempotency keys, and the newest
 * entries of the log. The receiver puts them into staging tables, and computes the hashes again. If one value was changed
 * on the way, its digest differs from that in the header, and the copy is `damaged`.
 */
import { assert } from '../../lib/assert.ts';
import { addHash, hash48, type Hash48 } from '../../lib/hash.ts';
import { jsonBytes } from '../../lib/text.ts';
import { entryBytes, seal, type Entry } from '../log/entry.ts';
import type { TurnLog } from './log-core.ts';
import type { Pair } from './read-answer.ts';
import { rowHash } from './rows.ts';
import type {
  RememberedWrite,
  SnapshotChunk,
  SnapshotHeader,
  SnapshotReader,
  Snapshots,
  SnapshotWriter,
} from './snapshots.ts';
import { itemHash } from '../sql/tables.ts';
import type { FrozenTables, Head, Medium } from './store-medium.ts';

export function snapshotsOf(medium: Medium, log: TurnLog): Snapshots {
  return {
    take(base) {
      const head = medium.head();
      const isInLog = base.index >= head.base.index && log.contains(base) === 'yes';
      assert(isInLog && head.applied === head.last.index, 'a snapshot is taken of a log that is applied', {
        base,
      });
      const frozen = medium.copies.freeze(base.index, head.last.index);
      if (frozen === null) return null;
      const { chain: baseChain, total: baseTotal } = log.measureAt(base.index);
      return readerOf(log, { head: { ...head, base, baseChain, baseTotal }, config: frozen.config }, frozen);
    },
    receive: (header) => writerOf(medium, log, header),
    hasLeftovers: () => medium.copies.hasLeftovers(),
    purgeLeftovers: () => medium.copies.purgeLeftovers(),
  };
}

function readerOf(log: TurnLog, header: SnapshotHeader, frozen: FrozenTables): SnapshotReader {
  let writesHash = 0;
  return {
    header,
    release: frozen.release,
    next(limit) {
      const { base, last } = header.head;
      const hasEntries = log.base().index <= base.index && log.contains(last) === 'yes';
      assert(hasEntries, 'a log keeps the entries of a snapshot until it is released', { base, last });

      // The chunk takes rows from each source in turn until it is full. A null row is the medium's request to end it early.
      let bytes = 0;
      let isFull = false;
      function takeRows<T>(rows: Iterator<T | null>, sizeOf: (row: T) => number): readonly T[] {
        const taken: T[] = [];
        while (!isFull) {
          const row = rows.next();
          if (row.done === true) break;
          if (row.value !== null) {
            taken.push(row.value);
            bytes += sizeOf(row.value);
          }
          isFull = row.value === null || bytes >= limit;
        }
        return taken;
      }

      const items = takeRows(frozen.items, (item) => JSON.stringify(item).length);
      const pairs = takeRows(frozen.pairs, pairBytes);
      const writes = takeRows(frozen.writes, (write) => JSON.stringify(write).length);
      const entries = takeRows(frozen.entries, entryBytes);
      writesHash = writes.reduce(addWriteHash, writesHash);
      const end = isFull ? null : { writesHash };
      return { ...(items.length > 0 && { items }), pairs, writes, entries, bytes, end };
    },
  };
}

function writerOf(medium: Medium, log: TurnLog, header: SnapshotHeader): SnapshotWriter {
  const { head } = header;
  medium.write();
  const staged = medium.copies.stage();
  // These fields of the header are computed again from the chunks, and must be equal at the end.
  const computed = {
    digest: 0,
    keys: 0,
    lastChain: head.baseChain,
    lastTotal: head.baseTotal,
  } satisfies Partial<Head>;
  let writesHash = 0;
  let isComplete = false;

  function addEntry(entry: Entry): boolean {
    const sealed = seal(computed.lastChain, entry);
    if (sealed.entry.chain !== entry.chain) return false;
    computed.lastChain = entry.chain;
    computed.lastTotal += sealed.bytes;
    staged.addEntry(sealed, computed.lastTotal);
    for (const write of entry.writes ?? []) staged.addWrite({ ...write, index: entry.at.index });
    return true;
  }

  function addRows({ items = [], pairs, writes }: SnapshotChunk): void {
    for (const item of items) {
      staged.addItem(item);
      computed.digest = addHash(computed.digest, itemHash(item));
      if ('keys' in item) computed.keys += item.keys;
    }
    for (const [key, value] of pairs) {
      staged.addPair(key, value);
      computed.digest = addHash(computed.digest, rowHash('kv', { key, value }));
    }
    computed.keys += pairs.length;
    for (const write of writes) staged.addWrite(write);
    writesHash = writes.reduce(addWriteHash, writesHash);
  }

  return {
    add(chunk) {
      medium.write();
      addRows(chunk);
      if (!chunk.entries.every(addEntry)) return 'damaged';
      if (chunk.end === null) return 'more';
      const matchesHead = Object.entries(computed).every(
        ([name, value]) => head[name as keyof Head] === value,
      );
      isComplete = matchesHead && writesHash === chunk.end.writesHash;
      return isComplete ? 'complete' : 'damaged';
    },
    install() {
      assert(isComplete, 'only a complete snapshot is installed', { at: head.last });
      medium.keepPromise(medium.head().last.epoch);
      medium.write();
      staged.install(header);
      Object.assign(medium.head(), head);
      log.startTurn();
    },
    cancel: staged.cancel,
  };
}

function pairBytes([key, value]: Pair): number {
  return jsonBytes(key) + jsonBytes(value) + '["",""],'.length;
}

function addWriteHash(sum: Hash48, { client, seq, index, result }: RememberedWrite): Hash48 {
  return addHash(sum, hash48(JSON.stringify([client, seq, index, result])));
}
