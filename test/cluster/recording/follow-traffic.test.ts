import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { maxWaiting, TrafficFollower } from '../../../src/cluster/recording/follow-traffic.ts';
import { findAnswerMs } from '../../../src/cluster/recording/traffic.ts';
import { createRecordingClock, readMachineMs } from '../../../src/node/process/recording/recording-clock.ts';
import { MessageRecorder } from '../../../src/node/process/recording/message-recorder.ts';
import type { MessageNotes } from '../../../src/replication/messages/message-notes.ts';
import { tempDir } from '../../support/until.ts';

const notes: MessageNotes = {
  take: () => [],
  explain: (name) => ({ text: '', writes: name === 'append' ? [{ at: '1@n1/3' }] : [] }),
};

function open(mostRead: number) {
  const root = tempDir();
  const place = { dir: join(root, 'recording'), zeroMs: readMachineMs(), mostBytes: 1 << 16 };
  mkdirSync(place.dir);
  const [n1, n2] = ['n1', 'n2'].map((node) => new MessageRecorder(place, node, notes));
  const follower = new TrafficFollower(root, notes, createRecordingClock(place.zeroMs), mostRead);
  const flush = () => [n1, n2].forEach((one) => one!.noteAlive());
  const send = () => n1!.noteSent('n2', 'log', { class: 'append' }, 0);
  const pass = (times: number) => {
    for (let i = 0; i < times; i += 1) {
      n2!.noteArrived('n1', 'append', send());
      flush();
    }
  };
  const read = () => {
    flush();
    return follower.read(follower.nowMs() + 1);
  };
  return { n1: n1!, n2: n2!, send, pass, read };
}

test('each look has the new messages, also across files, and a write stays until it arrives', () => {
  const { n2, send, pass, read } = open(1 << 20);
  const waitingUs = send();
  for (let look = 0; look < 4; look += 1) {
    pass(60);
    const { messages, wholeFromMs } = read();
    expect([messages.length, messages[0]!.arrivedMs, wholeFromMs]).toEqual([61, null, 0]);
  }
  n2.noteArrived('n1', 'append', waitingUs);
  expect(read().messages.map(({ arrivedMs }) => arrivedMs)).toEqual([expect.any(Number)]);
  expect(read().messages).toEqual([]);
});

test('a look that skips records says so, and calls no message under way whose arrival it has skipped', () => {
  const { n2, send, pass, read } = open(2000);
  const sentUs = send();
  read();
  n2.noteArrived('n1', 'append', sentUs);
  pass(100);
  const { messages, wholeFromMs } = read();
  expect(wholeFromMs).toBeGreaterThan(sentUs / 1000);
  expect(new Set(messages.map(({ arrivedMs }) => arrivedMs !== null))).toEqual(new Set([true]));
});

test('a look keeps only the first waiting writes of each link, and names the full links until these have arrived', () => {
  const { n1, n2, send, read } = open(1 << 20);
  const sentUs = Array.from({ length: maxWaiting + 10 }, send);
  n1.noteSent('n3', 'log', { class: 'append' }, 0);
  read();
  const sumUp = ({ messages, fullLinks } = read()) => [messages.length, ...fullLinks!];
  expect(sumUp()).toEqual([maxWaiting + 1, 'n1 n2']);
  for (const us of sentUs) n2.noteArrived('n1', 'append', us);
  expect(sumUp()).toEqual([maxWaiting + 1, 'n1 n2']);
  expect(sumUp()).toEqual([1]);
});

test('an operation gets the time of an answer only if no other answer fits', () => {
  const { n1, read } = open(1 << 20);
  for (const key of ['x', 'y', 'y'])
    n1.noteAnswered({ op: { kind: 'get', key } }, { type: 'refused', code: 'behind' });
  const { answers } = read();
  const find = (key: string) =>
    findAnswerMs({ key, isRead: true, startMs: 0, endMs: Infinity }, 'n1', answers);
  expect([find('x'), find('y'), find('z')]).toEqual([answers[0]!.atMs, null, null]);
});
