import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { ProgramScope } from '../../../../../src/app/commands/shared/program/program-tree.ts';
import { startUserProgram } from '../../../../../src/app/commands/shared/program/user-program.ts';
import { identify, killIdentity } from '../../../../../src/cluster/os/process-identity.ts';
import { defineSetsid } from '../../../../support/setsid.ts';
import { longLimitMs, testLimitMs } from '../../../../support/limits.ts';
import { tempDir, until } from '../../../../support/until.ts';

/** The processes that carry a mark are Node.js, because macOS hides the environment of its own programs, such as `sleep`. */
const runInNode = (code: string) => `'${process.execPath}' -e '${code}'`;

/** A worker notes its pid once it has its final group and environment. */
const notePid = 'fs.appendFileSync(process.argv[1], process.pid + os.EOL)';
const worker = `${runInNode(`${notePid}; setInterval(process.exit, ${testLimitMs})`)} "$0"`;

/** `supervise COMMAND...` leads a new process group in the same session, and waits for the command, as `timeout` does. */
const parent = runInNode('child_process.spawnSync(process.argv[1], process.argv.slice(2))');
const defineSupervise = `supervise() { exec perl -e 'setpgrp; exec @ARGV' ${parent} -- "$@"; }`;

const listRunning = (pids: readonly number[]) => pids.filter((pid) => identify(pid) !== null);

function prepare(script: string) {
  const file = join(tempDir(), 'pids');
  writeFileSync(file, '');
  const read = () => readFileSync(file, 'utf8').split('\n').filter(Boolean).map(Number);
  const workers = async (count: number) => {
    await until('the workers', () => read().length >= count);
    for (const one of read().flatMap((pid) => identify(pid) ?? []))
      onTestFinished(() => void killIdentity(one, 'SIGKILL'));
    return read();
  };
  return { words: ['sh', '-c', `${defineSetsid}; ${defineSupervise}; ${script}`, file], workers };
}

function start(scope: ProgramScope, script: string) {
  const { words, workers } = prepare(script);
  const program = startUserProgram(words, {}, 'ignore', scope);
  onTestFinished(() => program.end());
  return { program, workers };
}

/** Linux can stand in for macOS, because it has `ps` too. macOS has no /proc. */
const platforms: readonly NodeJS.Platform[] = process.platform === 'linux' ? ['linux', 'darwin'] : ['darwin'];

describe.for(platforms)('on %s', (platform) => {
  const simulate = () => {
    const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    onTestFinished(() => spy.mockRestore());
  };

  test.for([
    ['group', '', '', 0],
    ['group', 'env -i', 'wait', 0],
    ['group', 'supervise', '', 1],
    ['session', 'supervise env -i', '', 0],
    ['session', 'setsid', 'wait', 1],
    ['own-group', 'env -i', '', 0],
    ['own-group', 'setsid', '', 0],
    ['own-group', 'setsid env -i', 'wait', 0],
  ] as const)(
    '%s: of `%s worker & %s`, %i stay; another program stays',
    async ([scope, prefix, last, left]) => {
      simulate();
      const { program, workers } = start(scope, `${prefix} ${worker} & ${last}`);
      const others = await start(scope, worker).workers(1);
      const pids = await workers(1);
      if (last === '') await program.exit;
      await program.end();
      expect(listRunning(pids)).toHaveLength(left);
      expect(listRunning(others)).toEqual(others);
    },
  );

  test.for([
    ['session', ''],
    ['server', 'setsid'],
  ] as const)(
    '%s: a worker without its variables ends after its parent has died',
    async ([scope, prefix]) => {
      simulate();
      vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
      onTestFinished(() => void vi.useRealTimers());
      const { program, workers } = start(scope, `${prefix} env -i ${worker} & wait`);
      const pids = [program.pid, ...(await workers(1))];
      vi.advanceTimersToNextTimer();
      // This end shares the look that the timer has begun.
      await start('group', 'true').program.end();
      process.kill(program.pid, 'SIGKILL');
      await program.exit;
      await program.end();
      expect(listRunning(pids)).toEqual([]);
    },
  );

  test('a worker that starts after SIGTERM ends too', async () => {
    simulate();
    const { program, workers } = start('session', `trap : TERM; for i in 1 2 3; do env -i ${worker}; done`);
    await workers(1);
    const graceMs = longLimitMs;
    const ended = program.end(graceMs);
    await workers(2);
    // The grace period ends now, however long the second worker took to start.
    const realNow = performance.now.bind(performance);
    const now = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + graceMs);
    onTestFinished(() => now.mockRestore());
    await ended;
    expect(listRunning(await workers(2))).toEqual([]);
  });
});

test('on macOS, `run` follows a process that shows no environment for as long as its parent lives', async () => {
  const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => spy.mockRestore());
  onTestFinished(() => void vi.useRealTimers());
  const { program, workers } = start('group', `env -i ${worker} & wait`);
  const pids = await workers(1);
  vi.advanceTimersToNextTimer();
  // This end shares the poll that the timer has begun.
  await start('group', 'true').program.end();
  process.kill(program.pid, 'SIGKILL');
  await program.exit;
  await program.end();
  expect(listRunning(pids)).toEqual([]);
});

test('a program with its own group ends when SIGKILL ends replab', async () => {
  const { words, workers } = prepare(
    `(env -i ${worker} &); (setsid ${worker} &); setsid env -i ${worker} & ${worker}`,
  );
  const module = new URL('../../../../../src/app/commands/shared/program/user-program.ts', import.meta.url)
    .href;
  const code = `(await import('${module}')).startUserProgram(${JSON.stringify(words)}, {}, 'ignore', 'own-group'); console.log()`;
  const owner = spawn(process.execPath, ['--import=tsx', '--input-type=module', '-e', code]);
  onTestFinished(() => void owner.kill('SIGKILL'));
  await until('the start', () => owner.stdout.read() !== null);
  const pids = await workers(4);
  expect(listRunning(pids)).toEqual(pids);
  owner.kill('SIGKILL');
  await until('no worker', () => listRunning(pids).length === 0);
});
