import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { awaitExiting } from '../../../src/cluster/os/exiting-processes.ts';
import { within } from '../../../src/cluster/os/poll.ts';
import { longLimitMs } from '../../support/limits.ts';

test('a process that is running is not waited for', async () => {
  const child = spawn('sleep', ['600'], { detached: true });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  const wait = awaitExiting(child.pid!, Infinity).then(() => 'returned');
  expect(await within(wait, longLimitMs)).toBe('returned');
});
