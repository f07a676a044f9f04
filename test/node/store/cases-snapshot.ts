import { expect, test } from 'vitest';
import { compareText } from '../../../src/lib/text.ts';
import { zeroPosition } from '../../../src/replication/log/position.ts';
import type { SnapshotChunk, SnapshotReader } from '../../../src/replication/store/snapshots.ts';
import type { HostStore } from '../../../src/replication/store/store.ts';
import {
  append,
  at,
  contents,
  digestOf,
  epoch1,
  epochOf,
  follow,
  leaderLog,
  memorySubject,
  observe,
  put,
  puts,
  rewind,
  turn,
  write,
  type MakeSubject,
} from './kit.ts';

const epoch2 = epochOf(2);

/** 203 entries. The configs are at 1 and 202, and the writes in between fill more than a client's window. */
export function fillSender(store: HostStore): HostStore {
  const writes = Array.from({ length: 200 }, (_, i) => put(`k${i % 50}`, `"é${i}`));
  leaderLog([{ kind: 'config', config: 'first' }, ...writes], epoch1, store);
  turn(store, () => {
    append(store, epoch2, { kind: 'config', config: 'second' });
    write(store, put('k0', 'last'), { client: 'd', seq: 1 }, epoch2);
  });
  return store;
}

function readChunks(reader: SnapshotReader): readonly SnapshotChunk[] {
  const chunks = [reader.next(500)];
  while (chunks.at(-1)!.end === null) chunks.push(reader.next(500));
  reader.release();
  return JSON.parse(JSON.stringify(chunks)) as SnapshotChunk[];
}

/** Each chunk has a turn of its own. */
export function receiveSnapshot(
  store: HostStore,
  reader: SnapshotReader,
  change = (chunk: SnapshotChunk) => chunk,
) {
  store.begin();
  const writer = store.snapshots.receive(reader.header);
  store.commit();
  let outcome = 'more';
  for (const chunk of readChunks(reader))
    if (outcome === 'more') turn(store, () => void (outcome = writer.add(change(chunk))));
  return { outcome, install: writer.install };
}

function dataOf(store: HostStore): unknown {
  return { ...(observe(store, ['c', 'd'], 202) as object), local: null, discarded: null };
}

export function snapshotCases(make: MakeSubject): void {
  const takeSnapshot = (): SnapshotReader => fillSender(make().store).snapshots.take(at(190))!;

  test.for([zeroPosition, at(190), at(203, epoch2)])(
    'the receiver is the sender as it was, trimmed to $index',
    (base) => {
      const sender = fillSender(make().store);
      const reader = sender.snapshots.take(base)!;
      leaderLog([put('k1', 'later'), { kind: 'del', keys: ['k2'] }], epoch2, sender);
      turn(sender, () => sender.log.trimTo(base));
      const { store, restart } = make();
      leaderLog(puts('old'), epoch1, store);
      turn(store, receiveSnapshot(store, reader).install);
      const expected = fillSender(memorySubject().store);
      turn(expected, () => expected.log.trimTo(base));
      expect(dataOf(store)).toEqual(dataOf(expected));
      restart();
      expect(dataOf(store)).toEqual(dataOf(expected));
      follow(store, sender);
      expect(contents(store)).toEqual(contents(sender));
    },
  );

  test('writes between the chunks change nothing: behind the reader, ahead of it, and whole ranges of keys', () => {
    const keysOf = (prefix: string): string[] => Array.from({ length: 700 }, (_, i) => `${prefix}${i}`);
    const sender = leaderLog(
      puts('', 'a\0b', '😀', '\uffff', ...['a', 'c', 'e'].flatMap(keysOf)),
      epoch1,
      make().store,
    );
    const before = contents(sender);
    const reader = sender.snapshots.take(sender.log.last())!;
    const added = keysOf('b').map((key) => put(key, 'x'.repeat(1000)));
    leaderLog([{ kind: 'del', keys: [...keysOf('c'), '😀'] }, ...added, put('', 'new')], epoch1, sender);
    const chunks: SnapshotChunk[] = [];
    while (chunks.at(-1)?.end == null) {
      chunks.push(reader.next(500));
      leaderLog(
        ['a', 'c', 'e'].map((prefix) => put(`${prefix}${(chunks.length * 256) % 720}`, 'new')),
        epoch1,
        sender,
      );
    }
    expect(chunks.flatMap(({ pairs }) => pairs).toSorted(([a], [b]) => compareText(a, b))).toEqual(before);
  });

  test('the receiver can rewind to the base, and then lead', () => {
    const { store } = make();
    turn(store, receiveSnapshot(store, takeSnapshot()).install);
    turn(store, () => rewind(store, at(190)));
    expect(store.log.newest('config')?.body).toEqual({ kind: 'config', config: 'first' });
    expect([61, 62, 190].map((seq) => store.state.repeated('c', seq)?.at)).toEqual([
      undefined,
      at(63),
      undefined,
    ]);
    turn(store, () => write(store, put('k1', 'mine'), null, epochOf(3)));
    expect(store.state.digest().value).toBe(digestOf(contents(store)));
  });

  test.for(['rollback', 'crash'])('the old data stay until the install is committed: %s', (end) => {
    const { store, restart } = make();
    const before = dataOf(leaderLog(puts('old'), epoch1, store));
    const { install } = receiveSnapshot(store, takeSnapshot());
    expect(dataOf(store)).toEqual(before);
    store.begin();
    write(store, put('new', '1'), { client: 'c', seq: 5 });
    install();
    if (end === 'crash') restart();
    else store.rollback();
    expect(dataOf(store)).toEqual(before);
    turn(store, receiveSnapshot(store, takeSnapshot()).install);
    expect(store.state.size()).toBe(50);
  });

  test('the vote stays, and so does the promise that the old log made', () => {
    const { store, restart } = make();
    leaderLog(puts('old'), epochOf(5), store);
    turn(store, () => store.local.vote(epochOf(6)));
    turn(store, receiveSnapshot(store, takeSnapshot()).install);
    restart();
    expect(store.local.get()).toMatchObject({ promised: epochOf(5), voted: epochOf(6) });
  });

  test.for(['pairs', 'writes', 'entries'] as const)(
    'a snapshot that lacks some %s is not installed',
    (part) => {
      const { store } = make();
      const damage = (chunk: SnapshotChunk): SnapshotChunk => ({ ...chunk, [part]: chunk[part].slice(1) });
      const { outcome, install } = receiveSnapshot(store, takeSnapshot(), damage);
      expect(outcome).toBe('damaged');
      expect(() => turn(store, install)).toThrow('only a complete snapshot');
    },
  );

  test('a turn that has written takes no snapshot', () => {
    const { store } = make();
    store.begin();
    write(store, put('a', '1'));
    expect(store.snapshots.take(zeroPosition)).toBeNull();
  });

  test('trimming keeps the newest config, and the one that a rewind can bring back', () => {
    const { store, restart } = make();
    fillSender(store);
    for (const index of [1, 100, 201]) turn(store, () => store.log.trimTo(at(index)));
    turn(store, () => rewind(store, at(201)));
    restart();
    expect([store.log.newest('config')?.at, store.log.last()]).toEqual([at(1), at(201)]);
  });

  test('a step of trimming leaves the bytes to keep, and takes at least one entry', () => {
    const { log } = fillSender(make().store);
    expect(log.findTrimIndex(log.bytes(), 1000)).toBe(0);
    expect(log.findTrimIndex(1, 1)).toBe(1);
    expect(log.findTrimIndex(1, log.bytes())).toBe(202);
  });
}
