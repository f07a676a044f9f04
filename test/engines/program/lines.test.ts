import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readLines } from '../../../src/engines/program/lines.ts';

test.for([1, 2, 3, 7, 100])('lines are the same in chunks of %i bytes', async (size) => {
  const bytes = Buffer.from('größe\r\n\n0123456789abcdef\n0123456789\nrest');
  const [stream, seen] = [new PassThrough(), [] as string[]];
  const readRest = readLines(stream, 10, {
    onLine: (line) => seen.push(line),
    onTooLong: (start) => seen.push(`too long: ${start}`),
  });
  for (let at = 0; at < bytes.length; at += size) {
    stream.write(bytes.subarray(at, at + size));
    await setImmediate();
  }
  // After a stall of this process, the reader rests before it goes on.
  await once(stream.end(), 'end');
  expect([...seen, readRest()]).toEqual(['größe', '', 'too long: 0123456789', '0123456789', 'rest']);
});

test('costly lines leave turns to other work, and keep their order', async () => {
  const [stream, seen] = [new PassThrough(), [] as string[]];
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => seen.length * 1000);
  onTestFinished(() => clock.mockRestore());
  const onLine = (line: string) => {
    seen.push(line);
    void setImmediate().then(() => seen.push('turn'));
  };
  readLines(stream, 10, { onLine, onTooLong: () => {} });
  stream.write('a\nb\nc');
  await once(stream.end('d\n'), 'end');
  expect(seen.slice(0, 5)).toEqual(['a', 'turn', 'b', 'turn', 'cd']);
});
