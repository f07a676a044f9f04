import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir } from '../../support/until.ts';

test('a line that fits only in part leaves nothing, so the next one is whole', () => {
  const file = join(tempDir(), 'lines');
  const source = import.meta.resolve('../../../src/cluster/os/append-line.ts');
  const program = `
    const { appendLine } = await import(${JSON.stringify(source)});
    const fd = fs.openSync(${JSON.stringify(file)}, 'a');
    appendLine(fd, 'first');
    try { appendLine(fd, 'x'.repeat(5000)) } catch (error) { console.log(error.code) }
    appendLine(fd, 'last');`;

  // A limit on the size of files gives the same short write as a full disk.
  const words = ['-c', 'ulimit -f 1 && exec "$@"', 'sh', process.execPath, '-e', program];
  expect(execFileSync('sh', words, { encoding: 'utf8' })).toBe('EFBIG\n');
  expect(readFileSync(file, 'utf8')).toBe('first\nlast\n');
});
