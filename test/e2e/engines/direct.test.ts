import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findEngine } from '../../../src/engines/engines.ts';
import { tempDir } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

/** Runs etcd with one more socket: each server after the first one connects to the real port of the first one. */
async function plantConnection(): Promise<string> {
  const dir = tempDir();
  const { server } = (await findEngine('etcd')!.database!.find(process.env))!;
  const script = `#!/usr/bin/env bash
[ "$1" = --config-file ] && port=$(grep listen-client-urls "$2" | tr -d '", ' | cut -d: -f4)
if [ -n "$port" ] && ! ln -s "$port" '${dir}/port'; then
  until exec 9<>"/dev/tcp/127.0.0.1/$(readlink '${dir}/port')"; do sleep 0.05; done
fi
exec '${server}' "$@"
`;
  writeFileSync(join(dir, 'etcd'), script, { mode: 0o755 });
  return dir;
}

test.skipIf(!(await isEngineInstalled('etcd')))(
  'up fails if a server has a direct connection to another one',
  async () => {
    const { run, json } = shell();
    const env = { REPLAB_ENGINE_PATH: await plantConnection() };
    const { exit, stderr } = await run(['up', '--engine', 'etcd', '--nodes', '2'], { env });
    expect(stderr).toMatch(/A process of n\d is connected to port \d+ of n\d/);
    expect(exit).not.toBe(0);
    expect(await json('ls')).toMatchObject({ clusters: [] });
  },
);
