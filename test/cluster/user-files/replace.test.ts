import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  beginJunitFile,
  replaceUserFile,
  requireWritable,
  writeUserFile,
} from '../../../src/cluster/user-files/replace.ts';
import { tempDir } from '../../support/until.ts';

test('a dangling link, a long name and the mode stay, and the check creates nothing', () => {
  const dir = tempDir();
  const [link, target] = [join(dir, 'link'), join(dir, 'x'.repeat(255))];
  symlinkSync('x'.repeat(255), link);
  requireWritable('lab', link);
  expect(readdirSync(dir)).toEqual(['link']);
  replaceUserFile('lab', link, 'old');
  chmodSync(target, 0o660);
  replaceUserFile('lab', link, 'new');
  expect([readFileSync(target, 'utf8'), statSync(target).mode & 0o777]).toEqual(['new', 0o660]);
});

test('a writable file in a read-only folder is written', () => {
  const dir = tempDir();
  const file = join(dir, 'a.xml');
  writeFileSync(file, 'the old text');
  chmodSync(dir, 0o500);
  try {
    requireWritable('lab', file);
    replaceUserFile('lab', file, 'new');
  } finally {
    chmodSync(dir, 0o700);
  }
  expect(readFileSync(file, 'utf8')).toBe('new');
});

test('a pipe gets only the result, and a signal ends the wait for its reader', async () => {
  const pipe = join(tempDir(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  beginJunitFile('lab', pipe);
  await expect(writeUserFile('lab', pipe, 'a', AbortSignal.abort(new Error('ended')))).rejects.toThrow(
    'ended',
  );
  const [read, text] = [readFile(pipe, 'utf8'), 'a'.repeat(200_000)];
  await writeUserFile('lab', pipe, text, new AbortController().signal);
  expect(await read).toBe(text);
});
