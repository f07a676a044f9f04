import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { clusterDirIn, recordIn } from './remains.ts';
import { shell } from './replab.ts';

test('a cluster that another version has started refuses all but down, and the two commands keep its data', async () => {
  const { env, ok, say, json } = shell();
  await ok('up', '-c', 'c1', '--nodes', '1', '--recording', 'off');
  await ok('put', 'x', '1');
  const record = recordIn(env, 'c1');

  // The first build of 0.1.0 records no version.
  for (const version of ['0.1.0', '0.6.0', '99.0.0']) {
    const recording = version === '0.1.0' ? undefined : { ...record.recording, version };
    writeFileSync(join(clusterDirIn(env, 'c1'), 'cluster.json'), JSON.stringify({ ...record, recording }));

    for (const line of ['put x 2', 'status', 'kill n1', 'reset', 'expect-exit 8 put x 2', 'up -c c1']) {
      const { exit, stderr } = await say(line.split(' '));
      expect(exit, line).toBe(8);
      expect(stderr, line).toContain(`runs replab ${version}, and this is ${packageJson.version}`);
      expect(stderr, line).toContain('`replab down --keep -c c1`, then `replab up -c c1`');
    }
    expect((await say(['doctor'])).stdout).toContain(`c1 runs replab ${version}`);
  }

  await ok('down', '--keep', '-c', 'c1');
  await ok('up', '-c', 'c1');
  expect(await json('get', 'x')).toMatchObject({ value: '1' });
});
