import { expect, test } from 'vitest';
import { parseEdit } from '../../../src/replication/requests/edit.ts';

test.for([
  ['ADD a', { verb: 'add', name: 'a' }],
  ['remove a', { verb: 'remove', name: 'a' }],
  ['unset a', { verb: 'unset', name: 'a' }],
  ['set end 1', { verb: 'set', name: 'end', value: '1' }],
  ['insert end a', { verb: 'insert', at: 'end', text: 'a' }],
  ['insert 2 a', { verb: 'insert', at: 2, text: 'a' }],
  ['erase 2 3', { verb: 'erase', at: 2, length: 3 }],
] as const)('`%s` is an edit', ([text, edit]) => {
  expect(parseEdit(text.split(' '))).toEqual(edit);
});

test.for(['add', 'add 1 2', 'set a', 'set a b c', 'insert -1 a', 'erase end 1', 'erase 1 a'])(
  '`%s` is no edit',
  (text) => {
    expect(parseEdit(text.split(' '))).toBeNull();
  },
);
