import { expect, test } from 'vitest';
import { describeCarried, shortenForNote } from '../../../src/replication/messages/message-notes.ts';

test('a note keeps 64 characters of a text, and no half of a character', () => {
  const kept = 'v'.repeat(63);
  expect([null, `${kept}w`, `${kept}ww`, `${kept}😀`].map(shortenForNote)).toEqual([
    null,
    `${kept}w`,
    `${kept}w…`,
    `${kept}…`,
  ]);
});

test.for([
  ['', []],
  ['1@n1/5', [{ at: '1@n1/5' }]],
  ['1@n1/5: x', [{ at: '1@n1/5', key: 'x' }]],
  ['1@n1/5: x = 1', [{ at: '1@n1/5', key: 'x', value: '1' }]],
  ['1@n1/5: delete x', [{ at: '1@n1/5', key: 'x', value: null }]],
  ['1@n1/5 to 1@n1/6', [{ at: '1@n1/5', key: 'x' }, { at: '1@n1/6' }]],
] as const)('the writes of a message read "%s"', ([text, writes]) => {
  expect(describeCarried(writes)).toBe(text);
});
