import { expect, test } from 'vitest';
import { bodyWithChanges, type Change } from '../../../src/replication/multi-leader/data/change.ts';
import { multiLeaderNotes } from '../../../src/replication/multi-leader/message-notes.ts';
import type { Message } from '../../../src/replication/protocol.ts';
import { markInLog } from '../../../src/replication/single-leader/message-notes.ts';
import { changeOf, clockOf, originOf, versionOf } from './changes.ts';

function explain(message: object) {
  const { class: name } = message as Message;
  return multiLeaderNotes.explain(name, multiLeaderNotes.take(message as Message, 'n1'));
}

const puts = (length: number) => Array.from({ length }, (_, i) => changeOf(versionOf(`n1/${i + 1}`, 'v')));
const at = (index: number) => ({ epoch: { number: 2, disk: 1 }, index });
const append = (...entries: readonly (readonly Change[])[]) => ({
  class: 'append',
  entries: entries.map((changes, i) => ({ at: at(7 + i), body: bodyWithChanges([], changes) })),
});

test.for([
  ['1@n1/1: x = v', { class: 'changes', changes: puts(1) }],
  ['1@n1/1: x', { class: 'changes', changes: [changeOf(versionOf('n1/1', '5', { type: 'counter' }))] }],
  ['2 changes', { class: 'changes', changes: puts(2) }],
  ['1@n1/1: x = v', append(puts(1))],
  ['1 entry', append(puts(2))],
  ['2 entries', append(puts(1), [])],
  ['has 1@n1/2, 1@n3/1', { class: 'have', have: clockOf('n1/2 n3/1') }],
  ['has no changes', { class: 'have', have: [] }],
  ['part 1 of 3', { class: 'state', part: 0, parts: 3 }],
  ['sees a conflict', { class: 'prepared', id: 'q', agrees: false }],
  ['has 2@n1/7', { class: 'ack', received: at(7) }],
] as const)('a recorded message reads "%s" (%#)', ([text, message]) => {
  expect(explain(message).text).toBe(text);
});

test('a question about a key and its answer have the same id', () => {
  expect(explain({ class: 'prepare', id: 'q', keys: ['x'] })).toEqual({
    text: 'x',
    id: 'q',
    serves: { key: 'x', isForward: false },
  });
  expect(explain({ class: 'prepared', id: 'q', agrees: true })).toEqual({ text: 'agrees', id: 'q' });
});

test('`have` confirms a change between leaders, and an ack confirms its entry within a region', () => {
  expect(explain({ class: 'changes', changes: puts(1) }).writes![0]!.mark).toEqual([originOf('n1'), 1]);
  expect(explain(append(puts(1))).writes![0]!.mark).toEqual(markInLog(2, 7));
});

test('a note has keys only for up to four writes', () => {
  expect([4, 5].map((length) => explain(append(puts(length))).writes![0]!.key)).toEqual(['x', undefined]);
});
