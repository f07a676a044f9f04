import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../support/root.ts';

test('a slice of the soak: nodes, supervisors and commands killed under load; nothing is lost, damaged or left', () => {
  // This seed begins with three nodes and `--sync 1`.
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'test/soak/main.ts'), '--kills', '7', '--seed', '1', '--clusters', '1'],
    { encoding: 'utf8' },
  );
  expect({ status, stdout, stderr }).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^seed 1[^]*nothing is left running\nagain: npm run soak/),
  });
});

test('a slice of the failovers: three leaders are killed in a row, and no write is lost', () => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'test/soak/main.ts'), '--failovers', '3'],
    { encoding: 'utf8' },
  );
  expect({ status, stdout, stderr }).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^3 leaders killed, \d+ writes acknowledged, 0 lost/m),
  });
});
