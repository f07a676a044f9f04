import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { namedFile, namesOfFiles } from '../../../src/cluster/state/file-names.ts';
import { tempDir } from '../../support/until.ts';

test('names get different files where the file system ignores case and the form of accents', () => {
  const dir = tempDir();
  const names = ['Alice', 'alice', 'ALICE', '+alice', 'Zo\u00EB', 'Zoe\u0308', '../x'];
  for (const name of names) writeFileSync(namedFile(dir, name, '.json'), '');
  expect(new Set(readdirSync(dir).map((file) => file.normalize().toLowerCase())).size).toBe(names.length);
  expect(namesOfFiles(dir, '.json')).toEqual(names.toSorted());
});

test('a file whose name is not encoded stays in use', () => {
  const dir = tempDir();
  writeFileSync(join(dir, 'A.b.json'), '');
  expect(namedFile(dir, 'A.b', '.json')).toBe(join(dir, 'A.b.json'));
  expect(namesOfFiles(dir, '.json')).toEqual(['A.b']);
});
