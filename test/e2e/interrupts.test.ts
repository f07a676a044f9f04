import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { closeSync, constants, existsSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { listMarked } from '../../src/cluster/os/process-identity.ts';
import { markOf, readRecord } from '../../src/cluster/state/cluster-record.ts';
import { installed } from '../support/installed.ts';
import { longLimit } from '../support/limits.ts';
import { isLinux } from '../support/missing.ts';
import { tempDir, until } from '../support/until.ts';
import { folderOf, kept, labOf, labsDir } from './labs.ts';
import { bin, cluster, reusedCluster, shell, type Shell, type Started } from './replab.ts';
import { clusterDirIn, recordIn } from './remains.ts';

/** The cluster has no process and no file any more. Its record was read before. */
async function expectGone({ env }: Shell, mark: string): Promise<void> {
  await until(
    'the cluster to be gone',
    () => listMarked(mark).length === 0 && !existsSync(clusterDirIn(env, 'c1')),
    { show: () => listMarked(mark) },
  );
}

/** The signal usually comes while the nodes start. If it is late, the setup keeps `up` from finishing. */
const endlessUp = ['up', '--nodes', '6', '--setup', 'sleep 600'];

async function begun({ env }: Shell): Promise<string> {
  return markOf(
    await until('the cluster to begin', () => {
      const read = readRecord(clusterDirIn(env, 'c1'));
      return read.type === 'record' && read.record.nodes.some((node) => node.process !== null)
        ? read.record
        : null;
    }),
  );
}

async function twice({ child, ended }: Started): Promise<{ readonly exit: number | null }> {
  const atMs = performance.now();
  child.kill('SIGINT');
  await until('a time in which people press a key again', () => performance.now() - atMs > 300);
  child.kill('SIGINT');
  return await ended;
}

describe('Ctrl-C', () => {
  test('twice while a cluster comes up: the command ends at once, the cluster soon', async () => {
    const own = shell();
    const up = own.start(endlessUp);
    const mark = await begun(own);
    expect(await twice(up)).toMatchObject({ exit: 130 });
    await expectGone(own, mark);
  });

  test('once and twice while it goes down: it goes down', async () => {
    for (const times of [1, 2]) {
      const own = await cluster('--nodes', '3');
      const mark = markOf(recordIn(own.env, 'c1'));
      const down = own.start(['down']);
      await until('it to have begun', () => {
        const read = readRecord(clusterDirIn(own.env, 'c1'));
        return read.type !== 'record' || read.record.phase === 'stopping';
      });
      down.child.kill('SIGINT');
      if (times === 2) down.child.kill('SIGINT');
      // It may have been done before the signal came.
      expect([0, 130]).toContain((await down.ended).exit);
      await expectGone(own, mark);
    }
  });

  test('ends waits and streams, and leaves the cluster alone', async () => {
    const own = await cluster('--nodes', '2');
    const { events } = await own.json<{ events: number }>('status');
    for (const [args, interrupt] of [
      [['wait', 'no-leader'], once],
      [['expect', '$count(leaders) = 7', '--within', longLimit], twice],
      [['events', '--follow'], twice],
      [['log', '--follow'], once],
    ] as const) {
      const started = own.start(args);
      const { seen } = started;
      await until('it to be at work', () => seen.stdout + seen.stderr !== '', { show: () => args });
      expect(await interrupt(started)).toMatchObject({ exit: 130 });
    }
    expect(await own.json('status')).toMatchObject({ events, phase: 'ready' });

    const pipe = join(tempDir(), 'pipe');
    execFileSync('mkfifo', [pipe]);
    // One function reads the input files of all commands; `up` has a cluster to take back.
    for (const args of [
      ['put', 'x', '--file', pipe],
      ['check', pipe],
      ['up', '-c', 'other', '--regions', 'eu,us', '--latency', pipe],
    ]) {
      const started = own.start(args);
      const silent = await until('it to read the pipe', () => openForReader(pipe), { show: () => args });
      expect(await once(started)).toMatchObject({ exit: 130 });
      closeSync(silent);
    }
    const late = own.start(['put', 'x', '--file', pipe]);
    const writer = await until('it to read the pipe', () => openForReader(pipe));
    writeSync(writer, 'late');
    closeSync(writer);
    expect(await late.ended).toMatchObject({ exit: 0 });
    expect(await own.ok('get', 'x')).toBe('late\n');
  });

  test('that arrives twice, as from `timeout` or through a parent, is one: a load ends in good order', async () => {
    const own = await cluster('--nodes', '1');
    const load = own.start(['load', 'register', '--for', '60s']);
    await until('the load', async () => (await own.ok('events')).includes('load-started'));
    load.child.kill('SIGINT');
    load.child.kill('SIGINT');
    expect(await load.ended).toMatchObject({ exit: 130, stderr: expect.stringContaining('Interrupted.') });
    expect(await own.ok('load', 'ls')).toMatch(/l1 +ended/);
  });
});

/** Null while no process has the pipe open to read it. */
function openForReader(pipe: string): number | null {
  try {
    return openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENXIO') return null;
    throw error;
  }
}

async function once({ child, ended }: Started): Promise<{ readonly exit: number | null }> {
  child.kill('SIGINT');
  return await ended;
}

describe('up --foreground: the cluster ends with the command, however that ends', () => {
  test.for(['SIGKILL', 'SIGHUP', 'SIGTERM'] as const)('%s', async (signal) => {
    const own = shell();
    const { child, seen, ended } = own.start(['up', '--foreground', '--nodes', '2']);
    await until('the status', () => seen.stdout.includes('n1 leads'), { show: () => seen });
    const mark = markOf(recordIn(own.env, 'c1'));
    child.kill(signal);
    await ended;
    await expectGone(own, mark);
  });

  test('and the command, and a load, when its directory is removed', async () => {
    const own = shell();
    const up = own.start(['up', '--foreground', '--nodes', '2']);
    await until('the status', () => up.seen.stdout.includes('n1 leads'), { show: () => up.seen });
    const mark = markOf(recordIn(own.env, 'c1'));
    const load = own.start(['load', 'register', '--for', '60s']);
    await until('the load', () => up.seen.stdout.includes('load-started'), { show: () => up.seen });
    rmSync(clusterDirIn(own.env, 'c1'), { recursive: true, maxRetries: 10 });
    expect(await up.ended).toMatchObject({
      exit: 4,
      stderr: expect.stringContaining('The directory of c1 is gone.'),
    });
    // It hears that the cluster goes down, or that its supervisor has gone.
    expect([4, 8]).toContain((await load.ended).exit);
    await expectGone(own, mark);
  });

  test('data that were kept before stay', async () => {
    const own = await cluster('--nodes', '1');
    await own.ok('put', 'x', '1');
    await own.ok('down', '--keep');
    for (const signal of ['SIGINT', 'SIGKILL'] as const) {
      const { child, seen, ended } = own.start(['up', '--foreground']);
      await until('the status', () => seen.stdout.includes('n1 leads'), { show: () => seen });
      child.kill(signal);
      await ended;
      await until('it to be kept again', () => recordIn(own.env, 'c1').phase === 'kept');
    }
    await own.ok('up', '-q');
    expect(await own.ok('get', 'x')).toBe('1\n');
  });
});

const hasScript = isLinux() && installed(['script'], 'apt install bsdutils');

describe.runIf(hasScript)('the terminal is closed', () => {
  /** A command in a terminal of its own. Killing `script` closes it: what runs there is sent SIGHUP. */
  function inTerminal({ env }: Shell, args: readonly string[], wrap = (command: string) => command) {
    const command = [process.execPath, bin, ...args].map((word) => `'${word}'`).join(' ');
    const child = spawn('script', ['-qec', wrap(command), '/dev/null'], {
      env,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    const seen = { stdout: '' };
    child.stdout.on('data', (data: Buffer) => (seen.stdout += data.toString()));
    return { child, seen };
  }

  test('over `up --foreground`: the cluster goes', async () => {
    const own = shell();
    const { child, seen } = inTerminal(own, ['up', '--foreground', '--nodes', '2']);
    await until('the status', () => seen.stdout.includes('n1 leads'), { show: () => seen });
    const mark = markOf(recordIn(own.env, 'c1'));
    child.kill('SIGKILL');
    await expectGone(own, mark);
  });

  test('over `up` that is not done: the cluster goes', async () => {
    const own = shell();
    const { child } = inTerminal(own, endlessUp);
    const mark = await begun(own);
    child.kill('SIGKILL');
    await expectGone(own, mark);
  });

  test('over `lab step`: nothing of the lab is left', async () => {
    const own = shell();
    const { child, seen } = inTerminal(own, ['lab', 'step', 'one', '--dir', folderOf({ one: labOf({}) })]);
    await until('the first command', () => seen.stdout.includes('up --nodes 2'));
    child.stdin.write('\n');
    await until('the second command', () => seen.stdout.includes('put x 1'), { show: () => seen });
    expect(kept(own)).toHaveLength(1);
    child.kill('SIGKILL');
    await until('the end of the lab', () => kept(own).length === 0, {
      show: () => kept(own).map((run) => [run, readdirSync(join(labsDir(own), run), { recursive: true })]),
    });
  });

  // A read of a closing terminal can fail with EIO before SIGHUP arrives. In an orphaned process group it always does.
  test('over `lab step`, which first notices a failed read: nothing of the lab is left', async () => {
    const own = shell();
    const { child, seen } = inTerminal(
      own,
      ['lab', 'step', 'one', '--dir', folderOf({ one: labOf({}) })],
      (command) => `set -m; (${command} </dev/tty &); echo orphaned; exec tail -f /dev/null`,
    );
    await until('the first command', () =>
      ['orphaned', 'up --nodes 2'].every((one) => seen.stdout.includes(one)),
    );
    expect(kept(own)).toHaveLength(1);
    child.stdin.write('\n');
    await until('the last words', () => seen.stdout.includes('fix:'), { show: () => seen });
    expect(seen.stdout).toContain('Terminated');
    expect(kept(own)).toEqual([]);
  });

  test('after `up`, and over a stream: the cluster stays', async () => {
    const own = shell();
    const { seen } = inTerminal(own, ['up', '--nodes', '2']);
    await until('what to do next', () => seen.stdout.includes('replab put'), { show: () => seen });
    const stream = inTerminal(own, ['events', '--follow']);
    await until('events', () => stream.seen.stdout.includes('ready'), { show: () => stream.seen });
    stream.child.kill('SIGKILL');
    await own.ok('put', 'x', '1');
    expect(await own.ok('get', 'x')).toBe('1\n');
  });
});

const reused = reusedCluster();

test('whoever stops reading ends the command, with 0 and without a word', async () => {
  const own = await reused('--nodes', '2');
  for (let i = 0; i < 3; i += 1) await own.say(['put', `k${i}`, '-'], { input: 'v'.repeat(200_000) });
  // A document, a stream, a text that fills the pipe, and one that goes on being written.
  const commands = ['status --json', 'log', 'get k1', '--help', 'sim --seeds 2 --steps 100'];
  for (const command of commands) {
    for (const reader of ['head -c 1', 'true']) {
      const replab = `'${process.execPath}' '${bin}' ${command}`;
      // `true` reads nothing, and is gone before most of these begin to write.
      const script = `${replab} | ${reader} > /dev/null; echo "\${PIPESTATUS[0]}"`;
      const { stdout, stderr } = spawnSync('bash', ['-c', script], { env: own.env, encoding: 'utf8' });
      expect({ command, reader, stdout }).toEqual({ command, reader, stdout: '0\n' });
      expect(stderr).not.toMatch(/replab:|Error|EPIPE/);
    }
  }
});

test('a stream whose reader has gone ends with what it would have said next', async () => {
  const own = await reused('--nodes', '2');
  for (const command of ['events --follow', 'log --follow']) {
    const script = `'${process.execPath}' '${bin}' ${command} | head -n 1; echo "\${PIPESTATUS[0]}"`;
    const child = spawn('bash', ['-c', script], { env: own.env, stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    let said = '';
    child.stdout.on('data', (data: Buffer) => (said += data.toString()));
    await until('the first line', () => said.includes('\n'));
    await own.ok('put', 'x', command);
    await own.ok('restart', 'n2');
    await until('the end', () => said.endsWith('\n0\n'), { show: () => said });
  }
});
