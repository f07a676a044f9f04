import { expect, test } from 'vitest';
import { shell } from './replab.ts';

test('the summary keeps what happened before a reset, and takes the reset for no fault', async () => {
  const steps = ['isolate n1', 'put x 1', 'kill n1', 'failover', 'reset'].map((line) => `replab ${line}`);
  const { stderr } = await shell().run(['run', '--nodes', '2', '--', 'sh', '-c', steps.join(' && ')]);
  expect(stderr).toContain('isolate n1, kill n1, failover to n2, with 1 reset of the data\n');
  expect(stderr).toMatch(/not possible for \S+: no leader\n/);
  expect(stderr).toContain('the program never connected');
  expect(stderr).toMatch(/1 committed change\n +set x 1\n/);
});
