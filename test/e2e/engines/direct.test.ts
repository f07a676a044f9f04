import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findEngine } from '../../../src/engines/engines.ts';
import { tempDir } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

/** Runs Redis with one more socket: each server after the first one connects to the real port of the first one. */
async function plantConnection(): Promise<string> {
  const dir = tempDir();
  const { server } = (await findEngine('redis')!.database!.find(process.env))!;
  const script = `#!/usr/bin/env bash
[ -f "$1" ] && port=$(grep -E '^"?port\\b' "$1" | tr -cd 0-9)
if [ -n "$port" ] && ! ln -s "$port" '${dir}/port'; then
  until exec 9<>"/dev/tcp/127.0.0.1/$(readlink '${dir}/port')"; do sleep 0.05; done
fi
exec '${server}' "$@"
`;
  writeFileSync(join(dir, 'redis-server'), script, { mode: 0o755 });
  return dir;
}

test.skipIf(!(await isEngineInstalled('redis')))(
  'up fails if a server has a direct connection to another one',
  async () => {
    const { run, json } = shell();
    const env = { REPLAB_ENGINE_PATH: await plantConnection() };
    const { exit, stderr } = await run(['up', '--engine', 'redis', '--nodes', '2'], { env });
    expect(stderr).toMatch(/A process of n\d is connected to port \d+ of n\d/);
    expect(exit).not.toBe(0);
    expect(await json('ls')).toMatchObject({ clusters: [] });
  },
);
