import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { supervisedDirs } from '../../../src/cluster/state/stray-processes.ts';
import { isLinux } from '../../support/missing.ts';
import { root } from '../../support/root.ts';
import { tempDir, until } from '../../support/until.ts';

// Otherwise `doctor --fix` would end the nodes of a healthy cluster.
test.runIf(isLinux())('a supervisor that runs from the source is recognised', async () => {
  const [entry, state] = [join(root, 'src/app/main/processes/supervisor.ts'), tempDir()];
  expect(existsSync(entry)).toBe(true);
  const child = spawn(process.execPath, ['-e', 'process.stdin.resume()', entry, join(state, 'c1')]);
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  await until('the supervisor', () => supervisedDirs(state).length > 0);
  expect(supervisedDirs(state)).toEqual([join(state, 'c1')]);
});
