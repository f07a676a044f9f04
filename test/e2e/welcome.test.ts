import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { tempDir } from '../support/until.ts';
import { cluster, shell } from './replab.ts';

describe('replab without arguments', () => {
  test('lists a cluster without an answer from its supervisor', async () => {
    const own = await cluster('--nodes', '1');
    const { clusters } = await own.json<{ clusters: readonly { pid: number }[] }>('ls');
    const { pid } = clusters[0]!;
    process.kill(pid, 'SIGSTOP');
    try {
      expect(await own.run([])).toEqual({
        exit: 0,
        stdout: expect.stringMatching(/^1 cluster running\n {2}c1 +1 node +single-leader +engine replab$/m),
        stderr: '',
      });
    } finally {
      process.kill(pid, 'SIGCONT');
    }
  });

  test('still says what to try when the state directory cannot be read', async () => {
    const file = join(tempDir(), 'file');
    writeFileSync(file, '');
    expect(await shell().run([], { env: { XDG_STATE_HOME: file } })).toEqual({
      exit: 0,
      stdout: expect.stringMatching(/cannot be listed: `replab ls` says why[^]*replab lab next/),
      stderr: '',
    });
  });

  test('is no command for a script: `replab --json` is a usage error', async () => {
    const { exit, stdout } = await shell().say(['--json']);
    expect([exit, JSON.parse(stdout)]).toMatchObject([3, { error: { code: 'usage' } }]);
  });
});

test('`replab`, `lab`, `lab list` and `lab next` name the same lab, and without a terminal none runs it', async () => {
  const own = shell();
  expect(await own.ok()).toMatch(/lab next --tour\s.*stop 1 of \d+, leader-follower/s);
  expect(await own.ok('lab')).toMatch(/Stop 1 of \d+ is next: leader-follower/);
  expect(await own.ok('lab', 'list')).toMatch(/^> +1 +leader-follower/m);
  expect(await own.json('lab', 'next')).toMatchObject({
    done: 0,
    next: { number: 1, name: 'leader-follower' },
  });
});
