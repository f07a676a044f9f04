import { expect, test } from 'vitest';
import type { Message } from '../../../src/replication/protocol.ts';
import { singleLeaderNotes } from '../../../src/replication/single-leader/message-notes.ts';
import { keyChange } from '../../../src/replication/store/rows.ts';
import { epochOf, followerOf } from './statuses.ts';

const [one, two] = [epochOf(1, 'n1'), epochOf(2, 'n2')];
const [nine, zero] = [followerOf('n1', 9).received, followerOf('n1', 0).received];
const change = keyChange('x', null, '1');

function explain(fields: object) {
  const message = fields as Message;
  return singleLeaderNotes.explain(message.class, singleLeaderNotes.take(message, 'n1'));
}

/** Entries from index 5 on, each of which writes x. */
function append(...epochs: readonly object[]) {
  const body = { kind: 'rows', changes: [change] };
  return { class: 'append', entries: epochs.map((epoch, i) => ({ at: { epoch, index: 5 + i }, body })) };
}

test.for<readonly [message: object, meaning: object]>([
  [{ class: 'heartbeat', last: nine }, { text: 'log ends at 1@n1/9' }],
  [{ class: 'subscribe', last: zero }, { text: 'empty log' }],
  [
    { class: 'ack', received: nine },
    { text: 'has 1@n1/9', confirms: [[-2, 9]] },
  ],
  [
    { class: 'ack', received: zero },
    { text: 'has no entries', confirms: [[-1, 0]] },
  ],
  [{ class: 'polled', wouldVote: true }, { text: 'would vote' }],
  [{ class: 'polled', wouldVote: false }, { text: 'would not vote' }],
  [{ class: 'vote', ballot: two }, { text: 'for epoch 2@n2' }],
  [{ class: 'snapshot', chunk: null }, { text: 'probe' }],
  [{ class: 'snapshot', chunk: {}, seq: 2 }, { text: 'chunk 3' }],
  [append(), { text: 'no entries', writes: [] }],
])('the recording explains %j', ([message, meaning]) => {
  expect(explain(message)).toEqual(meaning);
});

test.for<readonly [body: object, text: string]>([
  [{ kind: 'rows', changes: [change] }, '1@n1/9: x = 1'],
  [{ kind: 'changes', changes: [keyChange('x', '1', null)] }, '1@n1/9: delete x'],
  [{ kind: 'operation', op: { kind: 'put', key: 'x', value: '1' } }, '1@n1/9: x = 1'],
  [{ kind: 'operation', op: { kind: 'incr', key: 'x' } }, '1@n1/9'],
  [{ kind: 'rows', changes: [change, change] }, '1@n1/9'],
  [{ kind: 'rows', changes: [{ ...change, table: 'users' }] }, '1@n1/9'],
  [{ kind: 'epochStart' }, '1@n1/9'],
])('an entry shows a key only if it sets exactly one: %j', ([body, text]) => {
  expect(explain({ class: 'append', entries: [{ at: nine, body }] }).text).toBe(text);
});

test('an append of up to four entries keeps their keys, and a longer one only their positions', () => {
  expect(explain(append(one, one, one, one)).writes!.map(({ key }) => key)).toEqual(['x', 'x', 'x', 'x']);
  const long = append(one, one, two, two, two);
  expect(explain(long).writes).toEqual(
    ['1@n1/5', '1@n1/6', '2@n2/7', '2@n2/8', '2@n2/9'].map((at, i) => ({ at, mark: [-3, 5 + i] })),
  );
  expect(singleLeaderNotes.take(long as never, 'n1')).toHaveLength(2);
});
