import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, test } from 'vitest';
import { disk, put, turn, write } from './kit.ts';
import { fastDir } from './sqlite-subject.ts';
import { openStore } from './open-store.ts';

/** The last answer of an audit. */
function audited(store: { audit(): Generator<void, string | null> }): string | null {
  const audit = store.audit();
  for (let step = audit.next(); ; step = audit.next()) if (step.done === true) return step.value;
}

/** Changes that another program may make to a file, and the message for each. */
const changes: readonly (readonly [change: string, says: RegExp])[] = [
  ["update kv set value = '9' where key = 'k7'", /a key or a value/],
  ["update kv set key = 'other' where key = 'k7'", /a key or a value/],
  ["delete from kv where key = 'k7'", /holds 199 keys, and its node wrote 200/],
  ['update replab_head set digest = digest + 1', /a key or a value/],
  ["update replab_log set body = replace(body, 'k7', 'k8') where idx = 8", /entry 8 of its log is not/],
  ['update replab_log set chain = chain + 1 where idx = 200', /entry 200 of its log is not/],
  ['update replab_log set wall = wall + 1 where idx = 9', /entry 9 of its log is not/],
  ['delete from replab_log where idx = 8', /entry 8 of its log is missing/],
  ["update replab_dedupe set result = '{}' where seq = 3", /identified writes does not match entry 4/],
  ["insert into replab_dedupe values ('bob', 1, 9, '{}')", /identified writes does not match its log/],
  ["update replab_version set text = 'w' where key = 'k7'", /versions of partition \d+ are not/],
  ["update replab_version set live = 0 where key = 'k7'", /versions of partition \d+ are not/],
  ["update replab_version set hash = 6 where key = 'k7'", /versions of partition \d+ are not/],
  ["update replab_version set digest = 1 where key = 'k7'", /versions of partition \d+ are not/],
  ['update replab_partition set digest = digest + 1', /versions of partition \d+ are not/],
  [
    `update replab_version_journal set changes = replace(changes, '"v"', '"w"')`,
    /versions of partition \d+ are not/,
  ],
];

test('an audit finds what another program has changed, and nothing while only the node writes', () => {
  const dir = join(fastDir(), 'store');
  const store = openStore({ dir, cluster: 'c1', disk, durability: 'normal' });
  for (let i = 0; i < 200; i += 1) {
    turn(store, () => {
      write(store, put(`k${i}`, 'v'), { client: 'alice', seq: i });
      store.versions.set({ key: `k${i}`, text: 'v', live: true });
    });
  }
  // A large row goes to the tables at once.
  turn(store, () => store.versions.set({ key: 'k7', text: 'v'.repeat(5000), live: true }));
  const version = store.fileVersion();
  const meanwhile = store.audit();
  meanwhile.next();
  turn(store, () => void write(store, put('k0', 'w')));
  let step = meanwhile.next();
  while (step.done !== true) step = meanwhile.next();
  expect([step.value, audited(store), store.fileVersion()]).toEqual([null, null, version]);

  const file = join(dir, 'data.db');
  const other = new DatabaseSync(file);
  for (const [change, says] of changes) {
    const before = store.fileVersion();
    const backup = [
      'kv',
      'replab_head',
      'replab_log',
      'replab_dedupe',
      'replab_version',
      'replab_partition',
      'replab_version_journal',
    ];
    for (const table of backup) other.exec(`create temp table old_${table} as select * from ${table}`);
    other.exec(change);
    expect(store.fileVersion(), change).not.toBe(before);
    expect(audited(store), change).toMatch(says);
    for (const table of backup) {
      other.exec(`delete from ${table}; insert into ${table} select * from old_${table}`);
      other.exec(`drop table old_${table}`);
    }
    expect(audited(store), change).toBeNull();
  }
  other.close();
  store.close();
});

test('a recovery opens the file again, and its version still shows only the writes of another program', () => {
  const dir = join(fastDir(), 'store');
  const store = openStore({ dir, cluster: 'c1', disk, durability: 'normal' });
  const failTurn = (): void => {
    store.begin();
    store.rollback();
    store.recover();
  };
  const version = store.fileVersion();
  turn(store, () => void write(store, put('k', 'v')));
  failTurn();
  expect(store.fileVersion()).toBe(version);

  const other = new DatabaseSync(join(dir, 'data.db'));
  other.exec("update kv set value = 'w'");
  other.close();
  failTurn();
  expect(store.fileVersion()).not.toBe(version);
  store.close();
});
