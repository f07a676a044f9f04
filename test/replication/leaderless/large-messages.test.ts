import { expect, test } from 'vitest';
import { takeWithin } from '../../../src/replication/leaderless/batch.ts';
import { LargeMessages } from '../../../src/replication/leaderless/large-messages.ts';
import type { LeaderlessMessage } from '../../../src/replication/leaderless/message.ts';
import { key, version } from './solo.ts';

const incarnation = { disk: 2, boot: 1, startedAt: 0 };
const valueOf = (length: number, counter = 1) => version('n1', counter, 'v'.repeat(length));
const storeOf = (length: number, counter = 1) =>
  ({ class: 'store', id: 'm', for: incarnation, key, versions: valueOf(length, counter) }) as const;
const large = storeOf(4096);
const rows = [[key, valueOf(4096)]] as const;
const handoff = { class: 'handoff', id: 'm', for: incarnation, rows } as const;
const repaired = {
  class: 'repaired',
  id: 'm',
  answer: { about: 'keys', answered: 1, rows, floors: {} },
} as const;

test.for<readonly [string, LeaderlessMessage, LeaderlessMessage, boolean]>([
  ['a copy of a small write is sent', storeOf(4095), storeOf(4095), true],
  ['a copy of a large write is held back', large, large, false],
  ['a copy of a large handoff is held back', handoff, handoff, false],
  ['a copy of a large answer of anti-entropy is held back', repaired, repaired, false],
  ['a large write with a newer version is sent', large, storeOf(4096, 2), true],
  ['a large write for a new process is sent', large, { ...large, for: { ...incarnation, boot: 2 } }, true],
])('%s', ([, first, second, isSent]) => {
  const messages = new LargeMessages();
  expect([first, second].map((message) => messages.admit('n2', message, 0))).toEqual([true, isSent]);
});

test('10,000 characters are sent again after the 500 ms that a link of 20 kB/s needs', () => {
  const messages = new LargeMessages();
  const sent = [0, 499, 500].map((now) => {
    messages.forgetArrived(now);
    return messages.admit('n2', storeOf(10_000), now);
  });
  expect(sent).toEqual([true, false, true]);
});

test.for([
  [1, [2]],
  [5, [2, 3]],
  [6, [2, 3, 4]],
] as const)('a batch ends with the item that reaches its budget of %i', ([budget, taken]) => {
  expect(takeWithin([2, 3, 4, 5], budget, (cost) => cost)).toEqual(taken);
});
