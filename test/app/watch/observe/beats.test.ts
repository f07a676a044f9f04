import { expect, test } from 'vitest';
import { listBeats } from '../../../../src/app/watch/observe/motion/beats.ts';
import type { Happening } from '../../../../src/app/watch/observe/motion/happenings.ts';
import { operationsOf } from './seen.ts';

/** A message as `class from to`. An append has one entry without a key. */
function pass(line: string, kind: 'arrive' | 'lose' = 'arrive') {
  const [name, from, to] = line.split(' ');
  const writes = name === 'append' ? [{ at: '2@n3/4' }] : [];
  return { kind, message: { class: name, from, to, sentMs: 0, count: writes.length, writes } };
}

function write(key: string, toN3: 'arrive' | 'lose' = 'arrive') {
  const [command] = operationsOf(`al write ${key} 1`);
  const own = ['request', 'store', 'answer'].map((kind) => ({ kind, ...(kind !== 'store' && { command }) }));
  return [...own, pass('append n1 n2'), pass('append n1 n3', toN3)];
}

/** The summary of each beat, or else the kind of its first happening. */
function cut(parts: readonly object[], playsElections = false) {
  const happenings = parts.map((part, atMs) => ({ ...part, atMs }) as Happening);
  return listBeats(happenings, playsElections).map(({ from, summary }) => summary ?? happenings[from]!.kind);
}

const whole = ['request', 'store', 'answer', 'arrive'];

test('of equal writes only the first plays, in whatever order their copies arrive', () => {
  const [request, store, answer, ...copies] = write('b');
  expect(cut([...write('a'), request!, store!, ...copies, answer!, ...write('c')])).toMatchObject([
    ...whole,
    { kind: 'repeat', commands: [{ key: 'b' }, { key: 'c' }] },
  ]);
});

test('a write plays if it goes another way, or writes the same key again', () => {
  expect(cut([...write('a'), ...write('b', 'lose')])).toEqual([...whole, ...whole, 'lose']);
  expect(cut([...write('a'), ...write('a')])).toEqual([...whole, ...whole]);
});

test('an election is one beat unless a lab asks for it, and a timeout that leads nowhere stays', () => {
  const timeout = { kind: 'timeout', node: 'n3', untilMs: Infinity };
  const votes = ['poll n3 n2', 'polled n2 n3', 'ask-vote n3 n2', 'vote n2 n3'].map((line) => pass(line));
  const change = { kind: 'change', changes: [{ subject: 'n3', to: 'leader' }] };
  const following = ['heartbeat n3 n2', 'subscribe n2 n3', 'append n3 n2'].map((line) => pass(line));
  const election = [timeout, ...votes, change, ...following];
  const summary = { kind: 'election', leader: 'n3', hasTimedOut: true, isElected: true };
  expect(cut(election)).toEqual([summary]);
  expect(cut(election, true)).toHaveLength(election.length);
  expect(cut([timeout, change])).toEqual([{ ...summary, isElected: false }]);
  expect(cut([change])).toEqual([{ ...summary, hasTimedOut: false, isElected: false }]);
  expect(cut([timeout, ...votes])).toEqual(['timeout']);
});
