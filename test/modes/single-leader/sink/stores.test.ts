import { readdirSync, readFileSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type SinkStore } from '../../../../src/modes/single-leader/sink/store.ts';
import { openSinkStore } from '../../../../src/modes/single-leader/sink/stores.ts';
import { longLimitMs } from '../../../support/limits.ts';
import { atEnd, tempDir } from '../../../support/until.ts';
import { hasPostgres, hasRedis, startPostgres, startRedis } from './servers.ts';
import { withoutPassword } from '../../../../src/lib/url-password.ts';

async function open(target: string, creates = true): Promise<SinkStore> {
  const store = await openSinkStore(target, {
    withinMs: longLimitMs,
    creates,
    ownFolder: () => Promise.resolve(tempDir()),
  });
  atEnd(() => store.close());
  return store;
}

test.for([
  ['json', 'json:copy'],
  ['redis', 'redis://HOST:PORT/DB'],
  ['copy', './copy'],
] as const)('%s is no store, but %s is', async ([word, meant]) => {
  await expect(open(word)).rejects.toThrow(`Did you mean ${meant}?`);
});

const kinds = [
  { name: 'a folder', isThere: true, start: () => Promise.resolve(tempDir()) },
  { name: 'Redis', isThere: hasRedis(), start: startRedis },
  { name: 'PostgreSQL', isThere: hasPostgres(), start: startPostgres },
];

test.for(kinds)('$name keeps the contract of a store', async ({ name, isThere, start }, { skip }) => {
  if (!isThere) skip(`${name} is not installed`);
  const target = await start();
  if (name === 'PostgreSQL')
    await expect(open(target, false)).rejects.toMatchObject({ code: 'no-such-store' });
  const [store, other] = await Promise.all([open(target), open(target)]);

  // Names that a path, a pattern or SQL could misread, and a text that jsonb would change or refuse.
  const names = ['a', 'A', '+a', '..', '../a', 'a:b', '*', "it's \\q", 'ü😀', '%61', '', 'я'.repeat(50)];
  const keys = names.flatMap((collection) => names.map((id) => ({ collection, id })));
  const documents = keys.map((key, i) => ({ ...key, text: `{ "z": ${i},\n "a": "\\u0000'😀" }\n` }));
  expect(await store.swap(documents.map(({ text, ...key }) => ({ ...key, before: null, after: text })))).toBe(
    true,
  );
  expect(new Set(await other.list(null))).toEqual(new Set(documents));
  expect(new Set(await other.list('*'))).toEqual(
    new Set(documents.filter(({ collection }) => collection === '*')),
  );

  // One document that is not as expected prevents all writes.
  const { text, ...first } = documents[0]!;
  const counter = { collection: 'counters', id: '1' };
  const removal = { ...first, before: text, after: null };
  expect(await store.swap([removal, { ...counter, before: '{}', after: '0' }])).toBe(false);
  expect([await other.read(first), await other.read(counter)]).toEqual([text, null]);
  expect(await store.swap([removal, { ...counter, before: null, after: '0' }])).toBe(true);
  expect([await other.read(first), await other.read(counter)]).toEqual([null, '0']);

  for (let n = 0; n < 10; n += 1) {
    const swaps = [{ ...counter, before: String(n), after: String(n + 1) }];
    const won = await Promise.all([store.swap(swaps), other.swap(swaps)]);
    expect(won.filter(Boolean)).toHaveLength(1);
  }
});

test.for([
  ['postgres://ro:se/cret@h:1/i', 'postgres://ro@h:1/i'],
  ['postgres://ro:1/c@t@h/i?user=a@b', 'postgres://ro@h/i?user=a@b'],
  ['postgres://ro:s/e?c=t@h/i', 'postgres://ro@h/i'],
  ['postgres://h:1/i?password=a@b&password=c', 'postgres://h:1/i?password=…&password=…'],
])('%s is shown without its password', ([target, shown]) => {
  expect(withoutPassword(target!)).toBe(shown);
});

test('a folder finishes a transaction that was broken off', async () => {
  const dir = tempDir();
  const store = await open(dir);
  await store.list(null);
  // The second file cannot be written, because its folder is a link to nothing.
  symlinkSync(join(dir, 'nowhere'), join(dir, 'b'));
  const swaps = ['a', 'b'].map((collection) => ({ collection, id: 'Bob', before: null, after: '{}' }));
  await expect(store.swap(swaps)).rejects.toMatchObject({ code: 'sink-failed' });
  expect(readFileSync(join(dir, 'a/+bob.json'), 'utf8')).toBe('{}');
  unlinkSync(join(dir, 'b'));
  expect(await (await open(dir)).read(swaps[1]!)).toBe('{}');
});

test('a folder with other files is left alone', async () => {
  const dir = tempDir();
  writeFileSync(join(dir, 'notes.txt'), '');
  await expect(open(dir)).rejects.toMatchObject({ code: 'usage' });
  expect(readdirSync(dir)).toEqual(['notes.txt']);
});
