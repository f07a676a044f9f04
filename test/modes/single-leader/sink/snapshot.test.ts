import { expect, test } from 'vitest';
import { applySnapshot, type SinkSnapshot } from '../../../../src/modes/single-leader/sink/apply-snapshot.ts';
import type { Sink } from '../../../../src/modes/single-leader/sink/apply.ts';
import { readSinkProgress } from '../../../../src/modes/single-leader/sink/progress.ts';
import { nameOf, StoreTransaction } from '../../../../src/modes/single-leader/sink/store-transaction.ts';
import type { StoredText } from '../../../../src/modes/single-leader/sink/store.ts';
import { parsePosition } from '../../../../src/replication/log/position.ts';
import { shardOf } from '../../../../src/replication/shard.ts';

/** Its rule names each document after the value of its key. The store is in memory, because the tests need many rows. */
function createSink(): Sink {
  const texts = new Map<string, StoredText>();
  return {
    source: { life: 'a', shard: 0, rule: null },
    checksToken: true,
    signal: new AbortController().signal,
    rule: {
      file: null,
      hasMap: true,
      map: async ({ row }) => ({
        collection: 'by',
        id: row['value'] as string,
        document: { of: row['key'] },
      }),
      resolve: async ({ stored, incoming }) => ({ ...stored, ...incoming }),
    },
    store: {
      read: async (key) => texts.get(nameOf(key))?.text ?? null,
      list: async (only) =>
        [...texts.values()].filter(({ collection }) => (only ?? collection) === collection),
      async swap(swaps) {
        if (swaps.some((swap) => (texts.get(nameOf(swap))?.text ?? null) !== swap.before)) return false;
        for (const swap of swaps)
          if (swap.after === null) texts.delete(nameOf(swap));
          else texts.set(nameOf(swap), { ...swap, text: swap.after });
        return true;
      },
      close() {},
    },
  };
}

function snapshotAt(position: string, keys: readonly string[], shards = 1, prefix = ''): SinkSnapshot {
  const at = parsePosition(position)!;
  const items = keys.map((key, i) => ({ table: 'kv', rowid: null, row: { key, value: `${prefix}${i}` } }));
  return { node: 'n1', shards, at, last: at, epochs: [{ epoch: at.epoch, firstIndex: 1 }], items };
}

async function listKeys({ store }: Sink): Promise<readonly string[]> {
  const stored = (await store.list('by')).toSorted((a, b) => Number(a.id) - Number(b.id));
  return stored.map(({ text }) => (JSON.parse(text) as { of: string }).of);
}

async function put({ store }: Sink, collection: string, id: string, document: object): Promise<void> {
  const pending = new StoreTransaction(store);
  await pending.set({ collection, id }, document);
  await pending.commit();
}

const progressOf = ({ store, source }: Sink) => readSinkProgress(new StoreTransaction(store), source);
const many = Array.from({ length: 1010 }, (_, i) => `k${i}`);

test('after a crash in a snapshot the store has no position, and the next one moves documents between rows', async () => {
  const sink = createSink();
  const crashing = applySnapshot(snapshotAt('1@n1/5', many), sink, () => {
    throw new Error('crash');
  });
  await expect(crashing).rejects.toThrow('crash');
  expect(await progressOf(sink)).toMatchObject({ isCopying: true, positions: [] });
  const later = many.slice(1).toReversed();
  expect(await applySnapshot(snapshotAt('1@n1/9', later), sink)).toMatchObject({ conflicts: [] });
  expect(await listKeys(sink)).toEqual(later);
  expect(await progressOf(sink)).toMatchObject({ isCopying: false, positions: [{ index: 9 }] });
});

test('a snapshot gives way to another sink that writes first', async () => {
  const sink = createSink();
  const slow = applySnapshot(snapshotAt('1@n1/5', many), sink);
  await applySnapshot(snapshotAt('1@n1/9', ['a']), sink);
  expect(await slow).toBeNull();
  expect(await listKeys(sink)).toEqual(['a']);
});

test('a snapshot obeys the rule for conflicts, and the token of a store that names no format', async () => {
  const sink = createSink();
  await put(sink, 'replab_sink', 'progress', { life: 'a', rule: null, shards: { 0: ['2@n2/3'] } });
  await put(sink, 'by', '0', { note: 'kept' });
  expect((await applySnapshot(snapshotAt('1@n1/9', ['a']), sink))!.fencedBy).not.toBeNull();
  expect(await applySnapshot(snapshotAt('2@n2/9', ['b']), sink)).toMatchObject({
    conflicts: [{ stored: { note: 'kept' }, resolved: { note: 'kept', of: 'b' } }],
  });
});

test('a snapshot deletes only the keys of its own shard', async () => {
  const sink = createSink();
  const keys = many.slice(0, 8).flatMap((key) => [key, `1,${key}`, key.repeat(50)]);
  const keysOf = (shard: number) => keys.filter((key) => shardOf(key, 2) === shard);
  for (const shard of [0, 1])
    await applySnapshot(snapshotAt('1@n1/5', keysOf(shard), 2, `${shard}`), {
      ...sink,
      source: { ...sink.source, shard },
    });
  await applySnapshot(snapshotAt('1@n1/9', [], 2), sink);
  expect(await listKeys(sink)).toEqual(keysOf(1));
});
