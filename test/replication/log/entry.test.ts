import { expect, test } from 'vitest';
import { chainOf, entryBytes, seal, type EntryBody } from '../../../src/replication/log/entry.ts';
import type { Result } from '../../../src/replication/requests/request.ts';
import { fc } from '../../support/property.ts';

const at = { epoch: { number: 3, disk: 1026 }, index: 120 };
const body: fc.Arbitrary<EntryBody> = fc.oneof(
  fc.constant({ kind: 'epochStart' } as const),
  fc.jsonValue().map((config): EntryBody => ({ kind: 'config', config })),
  fc.string({ unit: 'binary' }).map((value): EntryBody => {
    return { kind: 'rows', changes: [{ table: 'kv', old: null, new: { key: value, value } }] };
  }),
);
const result: fc.Arbitrary<Result> = fc.string().map((value) => ({ kind: 'value', value }));

test('seal: size, texts and chain are those of the entry, and outlive a trip through JSON', async () => {
  await fc.assert(
    fc.property(
      body,
      fc.oneof(fc.maxSafeInteger(), fc.constantFrom(0, 9, 10, 1e12, 0.5)),
      fc.array(fc.record({ client: fc.string(), seq: fc.nat(), result })),
      (...given) => {
        const [made, wall, writes] = given;
        const { entry, ...sealed } = seal(99, {
          at,
          wall,
          ...(writes.length === 0 ? {} : { writes }),
          body: made,
        });
        expect(sealed).toEqual({
          body: JSON.stringify(made),
          writes: writes.length === 0 ? null : JSON.stringify(writes),
          bytes: JSON.stringify(entry).length,
        });
        const back = JSON.parse(JSON.stringify(entry)) as typeof entry;
        expect([entryBytes(entry), entryBytes(back)]).toEqual([sealed.bytes, sealed.bytes]);
        expect([chainOf(99, back), JSON.stringify(back)]).toEqual([entry.chain, JSON.stringify(entry)]);
        expect(chainOf(98, back)).not.toBe(entry.chain);
      },
    ),
  );
});

test('the chain covers place, time, writers, answers and contents', () => {
  const write = { client: 'c', seq: 1, result: { kind: 'written' } } as const;
  const draft = { at, wall: 5, writes: [write], body: { kind: 'epochStart' } } as const;
  const others = [
    { ...draft, at: { ...at, index: 121 } },
    { ...draft, at: { ...at, epoch: { number: 3, disk: 2 } } },
    { ...draft, wall: 6 },
    { ...draft, writes: [{ ...write, client: 'd' }] },
    { ...draft, writes: [{ ...write, seq: 2 }] },
    { ...draft, writes: [{ ...write, result: { kind: 'count', count: 1 } } as const] },
    { ...draft, writes: [write, { ...write, seq: 2 }] },
    { ...draft, body: { kind: 'config', config: {} } } as const,
  ];
  const chains = [draft, ...others].map((each) => chainOf(0, each));
  expect(new Set(chains).size).toBe(chains.length);
});

test.for([0, 9, 10, -10, 10.5])('the size of an entry with the time %d is that of its JSON', (wall) => {
  const writes = [{ client: 'c', seq: 1, result: { kind: 'written' } }] as const;
  const { entry, bytes } = seal(0, { at, wall, writes, body: { kind: 'epochStart' } });
  expect([bytes, entryBytes({ ...entry })]).toEqual([JSON.stringify(entry).length, bytes]);
});
