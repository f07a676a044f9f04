import { copyFileSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

test('a clone installs once, and again after a failure or a new lockfile', async () => {
  const clone = tempDir();
  const changeAt = (path: string, time: Date) => utimesSync(join(clone, path), time, time);
  const [past, future] = [new Date(0), new Date(Date.now() + 86_400_000)];
  for (const dir of ['.config', 'bin', 'dist', 'node_modules']) mkdirSync(join(clone, dir));
  copyFileSync(join(root, '.config/setup.sh'), join(clone, '.config/setup.sh'));
  for (const path of ['package-lock.json', '.config/check-node.sh', 'dist/cli.cjs']) {
    writeFileSync(join(clone, path), '');
    changeAt(path, past);
  }
  // Like npm with ignore-scripts, this one does not run prepare.sh.
  writeFileSync(join(clone, 'bin/npm'), '#!/bin/sh\nexit "$NPM_EXIT"\n', { mode: 0o755 });
  const setUp = async (npmExit = '0') => {
    const env = { PATH: `${join(clone, 'bin')}:${process.env['PATH']}`, NPM_EXIT: npmExit };
    const { failed, stdout } = await execa('sh', ['.config/setup.sh'], { cwd: clone, env, reject: false });
    if (failed) return 'fails';
    return stdout.startsWith('Installing') ? 'installs' : 'is installed';
  };

  expect([await setUp('1'), await setUp(), await setUp()]).toEqual(['fails', 'installs', 'is installed']);
  changeAt('package-lock.json', future);
  expect(await setUp()).toBe('installs');
});
