import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  beginJunitFile,
  checkOutput,
  replaceUserFile,
  requireWritable,
  writeOutput,
} from '../../../src/cluster/user-files/replace.ts';
import { openFile } from '../../../src/cluster/os/open-file.ts';
import type { OutputKind } from '../../../src/cluster/user-files/own-output.ts';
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
  await expect(
    writeOutput('lab', pipe, 'JUnit report', 'a', AbortSignal.abort(new Error('ended'))),
  ).rejects.toThrow('ended');
  const [read, text] = [readFile(pipe, 'utf8'), 'a'.repeat(200_000)];
  await writeOutput('lab', pipe, 'JUnit report', text, new AbortController().signal);
  expect(await read).toBe(text);
});

/** How the outputs of the releases begin, and a similar file of a user. */
const outputs: readonly (readonly [OutputKind, string, string])[] = [
  [
    'JUnit report',
    '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="replab lab run" tests="3"',
    '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="pytest"><testsuite name="replab lab run"',
  ],
  [
    'HTML report',
    '<!doctype html>\n<html lang="en"><head><style>a{}\n</style></head><body><header><span><b>replab</b> 0.1.0',
    '<!doctype html>\n<html lang="en"><head></head><body><b>replab</b> 0.1.0 is what we use',
  ],
  [
    'slide',
    '<?xml version="1.0" encoding="UTF-8"?>\n<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1280 720" width="1280" height="720" role="img"><title>a</title><desc>b</desc><rect width="1280" height="720" fill="#fff"',
    '<?xml version="1.0" encoding="UTF-8"?>\n<svg viewBox="0 0 1280 720" role="img"><title>a</title><path d="M0 0"/>',
  ],
  [
    'playground',
    '<!doctype html>\n<html lang="en"><head><meta charset="utf-8"><title>replab playground</title>',
    '<!doctype html>\n<title>my playground</title>',
  ],
  [
    'exported history',
    '{:index 0 :type :invoke :process 0 :f :txn :value [[:append 1 1]]}\n',
    '{:index 0 :type :invoke :process 0 :f :txn :value [[:append 1 1]] :time 7}\n',
  ],
  ['answer file', '{\n  "schema": "replab.answers/1",\n', '{\n  "schema": "replab.status/1",\n'],
];

test.for(outputs)('a new %s replaces only an earlier one, or an empty file', async ([kind, own, similar]) => {
  const dir = tempDir();
  const [file, link] = [join(dir, 'file'), join(dir, 'link')];
  symlinkSync('file', link);
  const { signal } = new AbortController();

  for (const text of ['', own, `\uFEFF${own.replaceAll('\n', '\r\n')}`]) {
    writeFileSync(file, text);
    await writeOutput('lab', link, kind, 'new', signal);
    expect(readFileSync(file, 'utf8')).toBe('new');
  }

  const otherKinds = outputs.filter(([other]) => other !== kind).map(([, text]) => text);
  for (const text of [similar, ...otherKinds]) {
    writeFileSync(file, text);
    expect(() => checkOutput('lab', file, kind)).toThrow(`replab's own ${kind}`);
    await expect(writeOutput('lab', link, kind, 'new', signal)).rejects.toThrow('it stays as it is');
    expect(readFileSync(file, 'utf8')).toBe(text);
  }
});

test('the start of a JUnit report spares a file of the user, and replaces its own', () => {
  const dir = tempDir();
  const [pom, report] = [join(dir, 'pom.xml'), join(dir, 'new/report.xml')];
  writeFileSync(pom, '<project/>');
  expect(() => beginJunitFile('lab', pom)).toThrow("replab's own JUnit report");
  expect(readFileSync(pom, 'utf8')).toBe('<project/>');

  beginJunitFile('lab', report);
  beginJunitFile('sweep', report);
  expect(readFileSync(report, 'utf8')).toContain('replab sweep did not finish');
});

test('a descriptor such as /dev/stdout keeps what its file has', async () => {
  const log = join(tempDir(), 'build.log');
  writeFileSync(log, 'earlier\n');
  using file = openFile(log, 'a');
  await writeOutput('lab', `/dev/fd/${file.fd}`, 'JUnit report', 'report', new AbortController().signal);
  expect(readFileSync(log, 'utf8')).toBe('earlier\nreport');
});
