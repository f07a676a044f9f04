// @module-tag full
// Each script of docs/incidents ends with a status whose first line has the words that the table there promises.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { root } from '../../support/root.ts';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const folder = join(root, 'docs/incidents');
const table = readFileSync(join(folder, 'README.md'), 'utf8');
const rows = [...table.matchAll(/^\| \[.*?\]\((.*?)\) \|.*\| `(.*)` \|$/gm)];

test('the table has all six incidents', () => {
  expect(rows).toHaveLength(6);
});

for (const [, file, words] of rows) {
  const path = join(folder, file!);
  const engine = /--engine (\w+)/.exec(readFileSync(path, 'utf8'))![1]!;
  test.skipIf(!(await isEngineInstalled(engine)))(`${engine}: ${file}`, async () => {
    const { stdout } = await execa('sh', [path], { env: { ...shell().env, REPLAB_CLUSTER: 'example' } });
    expect(stdout.split('\n').findLast((line) => line.startsWith('example: '))).toContain(words);
  });
}
