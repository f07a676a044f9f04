import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  identify,
  identifyChild,
  isAlive,
  killIdentity,
  listMarked,
  markVariable,
  processStateOf,
  waitGone,
  whenIdentified,
} from '../../../src/cluster/os/process-identity.ts';
import { longLimitMs } from '../../support/limits.ts';
import { isLinux } from '../../support/missing.ts';
import { until } from '../../support/until.ts';
import { withProcesses } from '../../../src/cluster/os/process-view.ts';

async function sleeper(env: Readonly<Record<string, string>> = {}): Promise<ChildProcess & { pid: number }> {
  const child = spawn('sleep', ['600'], { stdio: 'ignore', env: { ...process.env, ...env } });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  return child as ChildProcess & { pid: number };
}

describe('identity of a process', () => {
  test('is that of a running process, and of no other', async () => {
    const child = await sleeper();
    const identity = identify(child.pid)!;
    expect(identity.pid).toBe(child.pid);
    expect(isAlive(identity)).toBe(true);
    expect(identify(child.pid)).toEqual(identity);
  });

  test('is the same in each time zone, also where `ps` gives the start time', () => {
    const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
    vi.stubEnv('TZ', 'CET-1');
    const { startTime } = identify(process.pid)!;
    vi.stubEnv('TZ', 'JST-9');
    expect(identify(process.pid)!.startTime).toBe(startTime);
  });

  test('from a shared `ps` is the one that releases stored, and no old answer is used again', async () => {
    const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    onTestFinished(() => spy.mockRestore());
    const child = await sleeper();
    const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC' };
    const { stdout } = spawnSync('ps', ['-o', 'lstart=', '-p', String(child.pid)], { env, encoding: 'utf8' });
    const stored = { pid: child.pid, startTime: stdout.trim() };
    const identity = identifyChild(child)!;
    expect([await whenIdentified(identity), identity]).toEqual([true, stored]);
    expect(await withProcesses(() => killIdentity({ ...stored, startTime: 'earlier' }, 'SIGKILL'))).toBe(
      false,
    );
    child.kill('SIGSTOP');
    await until('it is stopped', () => processStateOf(stored) === 'paused');
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect([processStateOf(identity), processStateOf(stored)]).toEqual([null, null]);
  });

  test('ends with the process', async () => {
    const child = await sleeper();
    const identity = identify(child.pid)!;
    expect(killIdentity(identity, 'SIGKILL')).toBe(true);
    expect(await waitGone([identity], longLimitMs)).toEqual([]);
    expect([identify(child.pid), isAlive(identity)]).toEqual([null, false]);
    expect(killIdentity(identity, 'SIGKILL')).toBe(false);
  });

  test('a zombie has ended', async () => {
    const parent = spawn('sh', ['-c', 'sleep 600 & echo $!; exec sleep 600'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    onTestFinished(() => void parent.kill('SIGKILL'));
    const [line] = (await once(parent.stdout, 'data')) as [Buffer];
    // The shell would reap a child that ends before the exec.
    const readCommand = () =>
      spawnSync('ps', ['-o', 'command=', '-p', String(parent.pid)], { encoding: 'utf8' });
    await until('the exec', () => readCommand().stdout.startsWith('sleep'));
    process.kill(Number(line), 'SIGKILL');
    await until('the child of `sleep` ended', () => identify(Number(line)) === null);
    // Its entry in the process table is still there.
    expect(process.kill(Number(line), 0)).toBe(true);
  });

  test('a reused pid is another process: not alive, and never signalled', async () => {
    const child = await sleeper();
    const earlier = { pid: child.pid, startTime: 'before-this:1' };
    expect(isAlive(earlier)).toBe(false);
    expect(killIdentity(earlier, 'SIGKILL')).toBe(false);
    expect(await waitGone([earlier], longLimitMs)).toEqual([]);
    expect(identify(child.pid)).not.toBeNull();
  });

  test('tells a stopped process from a running one', async () => {
    const identity = identify((await sleeper()).pid)!;
    expect(processStateOf(identity)).toBe('alive');
    killIdentity(identity, 'SIGSTOP');
    await until('it is stopped', () => processStateOf(identity) === 'paused');
    killIdentity(identity, 'SIGCONT');
    await until('it runs', () => processStateOf(identity) === 'alive');
  });

  test('without a file descriptor to look with, none is taken for dead, nor signalled', async () => {
    const child = await sleeper();
    const module = new URL('../../../src/cluster/os/process-identity.ts', import.meta.url).href;
    const script = `
      import { openSync } from 'node:fs';
      import { identify, killIdentity, processStateOf } from '${module}';
      const identity = identify(${child.pid});
      try { for (;;) openSync('/dev/null'); } catch {}
      console.log(processStateOf(identity), killIdentity(identity, 'SIGKILL'), processStateOf({ ...identity, pid: 2 ** 30 }));`;
    const node = `'${process.execPath}' --input-type=module`;
    const { stdout } = spawnSync('bash', ['-c', `ulimit -n 64; exec ${node}`], {
      input: script,
      encoding: 'utf8',
    });
    expect(stdout).toBe('unknown false null\n');
  });

  test('waiting has an end: what does not go is named', async () => {
    const identity = identify((await sleeper()).pid)!;
    expect(await waitGone([identity], 30)).toEqual([identity]);
  });
});

describe.runIf(isLinux())('processes found by their mark', () => {
  test('those that carry it in their environment, children of theirs too, and no others', async () => {
    const mark = `mark-${process.pid}-${performance.now()}`;
    const marked = await sleeper({ [markVariable]: mark });
    await sleeper({ [markVariable]: `${mark}0` });
    await sleeper({ OTHER: `${markVariable}=${mark}` });
    await until('it runs its program', () => listMarked(mark).length > 0);
    expect(listMarked(mark).map(({ pid }) => pid)).toEqual([marked.pid]);
  });
});
