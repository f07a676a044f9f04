import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shell } from './replab.ts';

test('a cluster with an engine that this version lacks counts as newer, running or kept', async () => {
  const { ok, json, say } = shell();
  const path = join((await json<{ dir: string }>('up', '--nodes', '1')).dir, 'cluster.json');
  const expectRefusal = async (command: string) => {
    writeFileSync(path, readFileSync(path, 'utf8').replace('"engine": "replab"', '"engine": "later"'));
    expect(await say([command])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/newer.*engine later/s),
    });
  };
  await expectRefusal('status');
  await ok('down', '--keep');
  await expectRefusal('up');
});
