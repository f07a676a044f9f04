import { fstatSync, ftruncateSync, writeSync } from 'node:fs';
import { expect, test } from 'vitest';
import { OutputFile } from '../../../../src/app/testing/program/output-file.ts';
import { tempDir, until } from '../../../support/until.ts';

test('a huge output loses its start, and later positions stay valid', async () => {
  const output = new OutputFile(tempDir());
  const [, file] = output.stdio;
  ftruncateSync(file, 200e6);
  writeSync(file, 'old ');
  await until('a small file', () => fstatSync(file).size < 1e6);
  writeSync(file, 'new');
  expect(output.read(200e6)).toBe('old new');
  output.close();
});
