import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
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
  expect([...seen, readRest()]).toEqual(['größe', '', 'too long: 0123456789', '0123456789', 'rest']);
});
