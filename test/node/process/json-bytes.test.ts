import { expect, test } from 'vitest';
import { JsonBytes } from '../../../src/node/process/recording/json-bytes.ts';
import { shortenForNote } from '../../../src/replication/messages/message-notes.ts';
import { fc } from '../../support/property.ts';

const plain = fc.oneof(
  fc.string({ maxLength: 80, size: 'max' }),
  fc.stringMatching(/^[a-z]{63,66}$/),
  fc.string({ unit: 'binary', maxLength: 80, size: 'max' }),
  fc.maxSafeInteger(),
  fc.integer({ min: 0, max: 15 }).chain((power) => fc.constantFrom(10 ** power - 1, 10 ** power)),
  fc.double(),
  fc.constantFrom(null, undefined, true, { text: 'é'.repeat(20_000) }),
);
const lists = fc.array(fc.oneof(plain, fc.array(fc.oneof(plain, fc.array(plain)))));

function shorten(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shorten);
  return typeof value === 'string' ? shortenForNote(value) : value;
}

test('the bytes are those of `JSON.stringify`, with shortened texts', async () => {
  const json = new JsonBytes();
  await fc.assert(
    fc.property(fc.array(lists, { maxLength: 4 }), (items) => {
      for (const item of items) json.add(item);
      expect(`[${json.take().toString()}]`).toBe(JSON.stringify(shorten(items)));
    }),
  );
});
