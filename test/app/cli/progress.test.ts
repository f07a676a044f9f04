import { expect, onTestFinished, test, vi } from 'vitest';
import { createProgress } from '../../../src/app/cli/progress.ts';

function stream(isTTY: boolean) {
  const written: string[] = [];
  return { isTTY, columns: 20, written, write: (text: string) => written.push(text) };
}

function fakeTime(): void {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
}

test('nothing about what is quick', () => {
  fakeTime();
  const to = stream(false);
  const progress = createProgress(to, true);
  progress.say('starting');
  vi.advanceTimersByTime(900);
  progress.end();
  vi.advanceTimersByTime(5000);
  expect(to.written).toEqual([]);
});

test('a notice breaks between its words on a terminal', () => {
  const to = { ...stream(true), columns: 40 };
  const progress = createProgress(to, true);
  progress.announce('word '.repeat(9).trim());
  progress.end();
  expect(to.written).toEqual([`${'word '.repeat(8).trim()}\nword\n\n`]);
});

test('after a second the newest line, then each new one once', () => {
  fakeTime();
  const to = stream(false);
  const progress = createProgress(to, true);
  progress.say('starting');
  progress.say('waiting for n3');
  vi.advanceTimersByTime(1000);
  progress.say('waiting for n3');
  progress.say('waiting for n2');
  progress.end();
  expect(to.written).toEqual(['waiting for n3\n', 'waiting for n2\n']);
});

test('on a terminal in one line, cut to its width, and gone at the end', () => {
  fakeTime();
  const to = stream(true);
  const progress = createProgress(to, true);
  progress.say('waiting for n3 to catch up with n1');
  vi.advanceTimersByTime(1000);
  progress.end();
  expect(to.written).toEqual(['\r\u001B[Kwaiting for n3 to c', '\r\u001B[K']);
});

test('switched off by --quiet and --json', () => {
  fakeTime();
  const to = stream(false);
  const progress = createProgress(to, false);
  progress.say('starting');
  vi.advanceTimersByTime(5000);
  progress.end();
  expect(to.written).toEqual([]);
});

test("the log of a user's program gets one line in five seconds", () => {
  fakeTime();
  const to = stream(false);
  const progress = createProgress(to, true, true);
  for (let second = 1; second <= 12; second += 1) {
    progress.say(`step ${second}`);
    vi.advanceTimersByTime(1000);
  }
  progress.end();
  expect(to.written).toEqual(['step 5\n', 'step 10\n']);
});

test('a terminal redraws the lines above the progress, and a log leaves them out', () => {
  fakeTime();
  const [terminal, log] = [stream(true), stream(false)];
  for (const to of [terminal, log]) {
    const progress = createProgress(to, true);
    progress.say('0 of 2', ['sync', '0']);
    vi.advanceTimersByTime(1000);
    progress.say('1 of 2', ['sync', '0  16']);
    progress.end();
  }
  const eraseThree = '\r\u001B[K\u001B[A\u001B[K\u001B[A\u001B[K';
  expect(terminal.written).toEqual([
    '\r\u001B[Ksync\n0\n0 of 2',
    `${eraseThree}sync\n0  16\n1 of 2`,
    eraseThree,
  ]);
  expect(log.written).toEqual(['0 of 2\n', '1 of 2\n']);
});
