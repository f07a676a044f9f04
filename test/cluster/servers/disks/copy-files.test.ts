import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyFiles } from '../../../../src/cluster/servers/disks/copy-files.ts';
import { tempDir } from '../../../support/until.ts';

test('a relative link in a copy works without the original, and a named pipe is left out', async () => {
  const [from, to] = [join(tempDir(), 'disk'), join(tempDir(), 'saved')];
  mkdirSync(from);
  writeFileSync(join(from, 'log.7'), 'entries');
  symlinkSync('log.7', join(from, 'current'));
  execFileSync('mkfifo', [join(from, 'pipe')]);
  await copyFiles(from, to);
  rmSync(from, { recursive: true });
  expect(readFileSync(join(to, 'current'), 'utf8')).toBe('entries');
  expect(readdirSync(to).toSorted()).toEqual(['current', 'log.7']);
});
