import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

/** Sends SIGTERM at the first output of a script, and reads no further. Returns the exit code. */
async function terminate(script: string): Promise<unknown> {
  const cwd = tempDir();
  writeFileSync(join(cwd, 'a.json'), '{}');
  const child = spawn(join(root, 'bin/replab'), ['shell'], {
    cwd,
    env: { ...process.env, XDG_STATE_HOME: cwd },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  child.stdin.end(script);
  await once(child.stdout, 'readable');
  child.kill('SIGTERM');
  return (await once(child, 'exit'))[0];
}

test.for([
  ['a long simulation', 'sim --nodes 64 --steps 1000000000'],
  ['lines that never wait', 'help put\n'.repeat(200_000)],
  ['output that nothing reads', `expect --from a.json '$pad("", 5000000) = ""'`],
] as const)('SIGTERM ends %s', async ([, script]) => {
  expect(await terminate(script)).toBe(143);
});
