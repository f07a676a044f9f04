import { expect, test } from 'vitest';
import { addHash, hash48 } from '../../../src/lib/hash.ts';
import { partitionOf } from '../../../src/replication/leaderless/ring.ts';
import type { HostStore } from '../../../src/replication/store/store.ts';
import type { HintRow, VersionRow } from '../../../src/replication/store/versions.ts';
import { allVersions, observe, put, turn, write, type MakeSubject, countLive } from './kit.ts';

function version(key: string, text: string, live = true): VersionRow {
  return { key, text, live };
}

/** Writes all rows in one turn. */
function set(store: HostStore, ...rows: readonly VersionRow[]): void {
  expect(turn(store, () => rows.forEach((row) => store.versions.set(row)))).toEqual([]);
}

/** Versions by key, which no log holds. */
export function versionCases(make: MakeSubject): void {
  test('a version is read back, overwritten, and kept when its key is deleted', () => {
    const { store, restart } = make();
    const { versions } = store;
    expect([versions.get('a'), countLive(versions), versions.page(null, 9)]).toEqual([null, 0, []]);
    set(store, version('a', '1'), version('b', '1'), version('a', '2'));
    expect([store.versions.get('a'), countLive(store.versions)]).toEqual(['2', 2]);
    set(store, version('a', '3', false));
    restart();
    expect([store.versions.get('a'), countLive(store.versions)]).toEqual(['3', 1]);
    expect(allVersions(store)).toEqual([version('a', '3', false), version('b', '1')]);
  });

  test('a turn that only writes versions has no entry, and leaves the log and the keys alone', () => {
    const { store } = make();
    turn(store, () => write(store, put('a', 'logged')));
    const before = observe(store) as object;
    set(store, version('a', '1'));
    expect(observe(store)).toEqual({
      ...before,
      versions: [version('a', '1')],
      partitions: [[{ digest: hash48('1', hash48('a')), rows: 1, live: 1, clock: null }, []]],
      digests: [[partitionOf('a') >> 6, hash48('1', hash48('a'))]],
      live: 1,
    });
  });

  test('pages go by code point, from after a key, deleted keys too', () => {
    const { store } = make();
    const keys = ['b', 'a', '\u{1f600}', '\uffee', 'é', 'B', 'ab', ''];
    set(store, ...keys.map((key, i) => version(key, key, i % 2 === 0)));
    const sorted = keys.toSorted((x, y) => Buffer.compare(Buffer.from(x), Buffer.from(y)));
    for (const limit of [1, 3, keys.length, 100])
      expect(allVersions(store, limit).map(({ key }) => key)).toEqual(sorted);
    expect(store.versions.page('aa', 2).map(({ key }) => key)).toEqual(['ab', 'b']);
    expect(store.versions.page('\u{10ffff}', 1)).toEqual([]);
  });

  test('the digests of ranges are the sums of their rows, whatever the order of writes was', () => {
    const { store, restart } = make();
    const keys = Array.from({ length: 40 }, (_, i) => `k${i}`);
    set(store, ...keys.map((key) => version(key, 'old')));
    restart();
    set(store, ...keys.toReversed().map((key) => version(key, 'new')));
    const sumOf = (isIn: (key: string) => boolean): number =>
      keys.filter(isIn).reduce((sum, key) => addHash(sum, hash48('new', hash48(key))), 0);
    const { versions } = store;
    expect(versions.digests({ from: 2 ** 47, width: 2 ** 47 }, 2 ** 46)).toEqual(
      [0, 1].map((part) => [part, sumOf((key) => partitionOf(key) >> 6 === 2 + part)]),
    );
    for (const id of keys.map(partitionOf))
      expect(versions.partition(id).digest).toBe(sumOf((key) => partitionOf(key) === id));
    expect(versions.withHash(hash48('k7'))).toEqual([version('k7', 'new')]);
  });

  test('rows go one by one or with their partition, whose clock stays', () => {
    const { store, restart } = make();
    set(store, version('a', '1', false), version('b', '1'), version('c', '1'));
    expect(['a', 'b'].map((key) => store.versions.tombstones(partitionOf(key)))).toEqual([
      [version('a', '1', false)],
      [],
    ]);
    turn(store, () => {
      store.versions.remove('a');
      store.versions.setClock(partitionOf('b'), 'kept');
      store.versions.drop(partitionOf('b'));
    });
    restart();
    expect(allVersions(store)).toEqual([version('c', '1')]);
    expect(['a', 'b'].map((key) => store.versions.partition(partitionOf(key)))).toEqual(
      [null, 'kept'].map((clock) => ({ digest: 0, rows: 0, live: 0, clock })),
    );
  });

  test('hints are apart from the keys, one for each home and key', () => {
    const { store, restart } = make();
    turn(store, () => {
      for (const row of [hint('n2', 'a', 1), hint('n2', 'b', 2), hint('n3', 'a', 3), hint('n2', 'a', 4.5)])
        store.versions.hints.set(row);
      store.versions.hints.remove('n3', 'a');
    });
    restart();
    const { hints } = store.versions;
    expect(hints.oldest('n2', 9)).toEqual([hint('n2', 'b', 2), hint('n2', 'a', 4.5)]);
    expect([hints.count(), hints.get('n3', 'a'), allVersions(store)]).toEqual([{ n2: 2 }, null, []]);
  });

  test('text that UTF-8 cannot hold is stored and found as U+FFFD', () => {
    const { store } = make();
    set(store, version('k\ud800', 'v\udc00'));
    expect(store.versions.get('k\ud800')).toBe('v\ufffd');
    expect(allVersions(store)).toEqual([version('k\ufffd', 'v\ufffd')]);
    expect(store.versions.partition(partitionOf('k\ufffd')).digest).toBe(
      hash48('v\ufffd', hash48('k\ufffd')),
    );
  });

  test('a version is written only within a turn, and only to one of 256 partitions', () => {
    const { store } = make();
    expect(() => store.versions.set(version('a', '1'))).toThrow('between begin and commit');
    expect(() => store.versions.hints.set(hint('n2', 'a', 1))).toThrow('between begin and commit');
    store.begin();
    for (const partition of [-1, 256, 0.5])
      expect(() => store.versions.setClock(partition, '')).toThrow('from 0 to 255');
  });
}

function hint(home: string, key: string, wall: number): HintRow {
  return { home, key, wall, text: `at ${wall}` };
}
