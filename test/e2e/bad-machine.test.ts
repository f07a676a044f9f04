import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { isAlive, killIdentity, waitGone } from '../../src/cluster/os/process-identity.ts';
import { installed } from '../support/installed.ts';
import { longLimitMs } from '../support/limits.ts';
import { has, isRoot } from '../support/missing.ts';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';
import { raw } from './raw.ts';
import type { Said } from './here.ts';
import { cluster, shell, type Shell } from './replab.ts';
import { clusterDirIn, identitiesIn, recordIn } from './remains.ts';

const runs = (command: string, ...args: readonly string[]): boolean => spawnSync(command, args).status === 0;
const hasPrlimit = installed(['prlimit'], 'apt install util-linux');

/** A disk of three megabytes; null where none can be mounted. */
function smallDisk(): string | null {
  const dir = join(tempDir(), 'disk');
  mkdirSync(dir);
  if (!runs('mount', '-t', 'tmpfs', '-o', 'size=3m', 'tmpfs', dir)) return null;
  onTestFinished(() => void spawnSync('umount', ['--lazy', dir]));
  return dir;
}

const canMount =
  isRoot() &&
  has('tmpfs', runs('unshare', '--mount', 'mount', '-t', 'tmpfs', 'x', '/mnt'), 'allow root to mount one');

/** Writes of 200 KB each until one fails; what was acknowledged is added to `acknowledged`. */
async function fill({ say }: Shell, acknowledged: string[]): Promise<Said> {
  const file = join(tempDir(), 'value');
  writeFileSync(file, 'v'.repeat(200_000));
  for (let i = 0; i < 60; i += 1) {
    const ran = await say(['put', `k${i}`, '--file', file]);
    if (ran.exit !== 0) return ran;
    acknowledged.push(`k${i}`);
  }
  throw new Error('nothing was ever full');
}

/** Waits until a write is acknowledged. A failure shows the last answers, the state of the cluster, its files and logs. */
async function untilWritable({ env, say }: Shell): Promise<void> {
  const answers: string[] = [];
  try {
    await until('writes to go on', async () => {
      const { exit, stderr } = await say(['put', 'x', '1']);
      answers.push(`put: exit ${exit}: ${stderr}`);
      return exit === 0;
    });
  } catch (cause) {
    const status = await say(['status']);
    const script = 'df -k .; du -ak .; tail -n 20 events.ndjson logs/*';
    const files = spawnSync('sh', ['-c', script], { cwd: clusterDirIn(env, 'c1'), encoding: 'utf8' });
    const seen = [...answers.slice(-3), status.stdout, status.stderr, files.stdout];
    throw new Error(`no write was acknowledged; ${answers.length} answers\n${seen.join('\n')}`, { cause });
  }
}

describe.runIf(canMount)('the disk is full', () => {
  test('writes are refused or unknown, commands say so, down works; with room again all goes on', async () => {
    const disk = smallDisk()!;
    const own = shell(disk);
    const { env, say } = own;
    const ballast = join(disk, 'ballast');
    writeFileSync(ballast, Buffer.alloc(1_000_000));
    expect(await say(['up', '-q', '--nodes', '2'])).toMatchObject({ exit: 0 });
    const acknowledged: string[] = [];
    const failed = await fill(own, acknowledged);
    expect([8, 9]).toContain(failed.exit);
    fillUp(join(disk, 'more'));
    // A fault is recorded before it is in force: without room it is refused.
    expect(await say(['isolate', 'n2'])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/There is no space left to write .*cluster\.json/),
    });
    expect(await say(['kill', 'n2'])).toMatchObject({ exit: 0 });
    expect(await say(['start', 'n2'])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/space|cannot/),
    });
    expect(await say(['status'])).toMatchObject({ exit: 0 });

    rmSync(join(disk, 'more'));
    truncateSync(ballast, 0);
    expect(await say(['start', 'n2'])).toMatchObject({ exit: 0 });
    await untilWritable(own);
    expect(await say(['wait', 'caught-up'])).toMatchObject({ exit: 0 });
    for (const key of acknowledged) {
      expect((await say(['get', key, '--read', 'n2'])).stdout).toHaveLength(200_001);
    }

    fillUp(join(disk, 'more'));
    const record = recordIn(env, 'c1');
    expect(await say(['down', '--keep'])).toMatchObject({ exit: 0 });
    expect(identitiesIn(record).filter(isAlive)).toEqual([]);
    rmSync(join(disk, 'more'));
    expect(runs('mount', '-o', 'remount,size=4m', disk), 'room beside the data, which fill 3 MB').toBe(true);
    expect(await say(['up', '-q'])).toMatchObject({ exit: 0 });
    expect((await say(['get', acknowledged[0]!])).stdout).toHaveLength(200_001);
    fillUp(join(disk, 'more'));
    expect(await say(['down'])).toMatchObject({ exit: 0 });
    expect(readdirSync(join(disk, 'replab'))).toEqual([]);
  });

  test('what needs room for a node’s disk is refused, and nothing of it is done', async () => {
    const disk = smallDisk()!;
    const { env, ok, say } = shell(disk);
    await ok('up', '-q', '--nodes', '2', '--sync', '1');
    await ok('put', 'a', '1');
    await ok('disk', 'n2', 'save', 'A');
    await ok('disk', 'n2', 'lose-unsynced');
    await ok('put', 'b', '2');
    const home = join(disk, 'replab/c1/nodes/n2');
    const before = {
      record: recordIn(env, 'c1'),
      disks: readdirSync(home),
      copies: readdirSync(`${home}/saved`),
    };

    const refuses = async (...args: readonly string[]): Promise<void> => {
      fillUp(join(disk, 'more'));
      const refused = { exit: 8, stderr: expect.stringMatching(/There is no space left to write/) };
      expect(await say(args)).toMatchObject(refused);
      const record = recordIn(env, 'c1');
      expect({ record, disks: readdirSync(home), copies: readdirSync(`${home}/saved`) }).toEqual(before);
      expect(identitiesIn(record).map(isAlive)).toEqual([true, true, true]);
      expect(await ok('get', 'b', '--read', 'n2')).toBe('2\n');
      rmSync(join(disk, 'more'));
    };
    await refuses('disk', 'n2', 'save', 'B');
    await refuses('disk', 'n2', 'save', 'A');
    await refuses('disk', 'n2', 'restore', 'A');
    await refuses('kill', 'n2');
    await refuses('kill', 'n2', '--wipe');
    await refuses('reset');

    expect(await ok('kill', 'n2')).toMatch(/lost [1-9]\d* unsynced commits?/);
    await ok('heal');
    await ok('start', 'n2');
    // A node that recovers from a full disk gives room back: nobody writes from here.
    await ok('wait', 'caught-up');
    fillUp(join(disk, 'more'));
    expect(await say(['reset'])).toMatchObject({ exit: 8 });
    expect(await ok('get', 'b')).toBe('2\n');
    rmSync(join(disk, 'more'));
    await ok('reset');
  });

  test('before anything is there: up says so, and leaves nothing', async () => {
    const disk = smallDisk()!;
    const { say } = shell(disk);
    mkdirSync(join(disk, 'replab'));
    fillUp(join(disk, 'more'));
    const ran = await say(['up']);
    expect(ran).toMatchObject({ exit: 8, stderr: expect.stringMatching(/There is no space left to write/) });
    expect(readdirSync(join(disk, 'replab'))).toEqual([]);
    // A node cannot make its store, or cannot write its first entry.
    for (const more of [100_000, 300_000]) {
      truncateSync(join(disk, 'more'), statSync(join(disk, 'more')).size - more);
      const late = await say(['up']);
      expect(late.stderr).toMatch(
        / did not become ready\.[^]*Free some space in .*, which has \d+ KiB left, and start/,
      );
      expect(readdirSync(join(disk, 'replab'))).toEqual([]);
    }
  });
});

/** Takes every last byte of the disk it is on. */
function fillUp(file: string): void {
  spawnSync('dd', ['if=/dev/zero', `of=${file}`, 'bs=4k', 'count=4000']);
}

test.runIf(hasPrlimit)(
  'files may not grow: what cannot be written is refused, and nothing else breaks',
  async () => {
    const own = shell();
    expect(
      await own.run(['up', '-q', '--nodes', '2'], { under: ['prlimit', '--fsize=1500000:unlimited'] }),
    ).toMatchObject({ exit: 0 });
    const acknowledged: string[] = [];
    expect([8, 9]).toContain((await fill(own, acknowledged)).exit);
    expect(acknowledged.length).toBeGreaterThan(0);
    for (const { pid } of identitiesIn(recordIn(own.env, 'c1')))
      execFileSync('prlimit', ['--pid', `${pid}`, '--fsize=unlimited']);
    await untilWritable(own);
    await own.ok('wait', 'converged');
    for (const key of acknowledged) expect(await own.ok('get', key)).toHaveLength(200_001);
  },
);

describe.runIf(hasPrlimit)('too few descriptors', () => {
  test('up is refused with what it needs, and makes nothing', async () => {
    const { env, run } = shell();
    expect(await run(['up', '--nodes', '5'], { under: ['prlimit', '--nofile=80'] })).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(
        /The limit on open files is too low\.[^]*5 nodes need about \d+; here 80/,
      ),
    });
    expect(existsSync(join(env['XDG_STATE_HOME']!, 'replab'))).toBe(false);
  });

  test('a flood of connections takes them all: the cluster lives, and serves again when it is over', async () => {
    const own = shell();
    const under = ['prlimit', '--nofile=140'];
    expect(await own.run(['up', '-q', '--nodes', '2'], { under })).toMatchObject({ exit: 0 });
    await own.ok('put', 'x', '1');
    const record = recordIn(own.env, 'c1');
    const { nodes } = await own.json<{ nodes: { address: { client: string } }[] }>('status');
    const flood = Array.from({ length: 300 }, () => raw(nodes[0]!.address.client));
    await until('some to be open', () => flood.some(({ readyState }) => readyState === 'open'));
    // Commands may be turned away meanwhile, and end.
    await own.say(['put', 'y', '1', '--timeout', '1s']);
    for (const socket of flood) socket.destroy();
    await until('a write', async () => (await own.say(['put', 'x', '2', '--timeout', '2s'])).exit === 0);
    expect(identitiesIn(recordIn(own.env, 'c1'))).toEqual(identitiesIn(record));
    expect(await own.ok('get', 'x')).toBe('2\n');
  });

  test('a node that cannot open a file still answers probes', async () => {
    const own = shell();
    await own.ok('up', '-q', '--nodes', '1');
    const { nodes } = await own.json<{ nodes: { pid: number }[] }>('status');
    execFileSync('prlimit', ['--pid', String(nodes[0]!.pid), '--nofile=3:']);
    expect(await own.json('status')).toMatchObject({ nodes: [{ state: 'running', role: 'leader' }] });
  });
});

const mayBecomeOther =
  hasPrlimit &&
  has(
    'other-user',
    process.getuid?.() !== 0 || runs('setpriv', '--reuid=65533', '--clear-groups', 'true'),
    'limits on processes do not hold for root, which needs setpriv to become another user',
  );

/** Replab where every user can read it: a clone may lie where only its owner can. */
function readableByAll(): { readonly node: string; readonly bin: string } {
  const dir = tempDir();
  chmodSync(dir, 0o755);
  for (const name of ['bin', 'dist', 'package.json']) {
    cpSync(join(root, name), join(dir, name), { recursive: true });
  }
  const node = join(dir, 'node');
  copyFileSync(process.execPath, node);
  chmodSync(node, 0o755);
  return { node, bin: join(dir, 'bin/replab.js') };
}

test.runIf(mayBecomeOther)('too few processes: up is refused with what it needs, and makes nothing', () => {
  const home = tempDir();
  chmodSync(home, 0o777);
  const { node, bin } = readableByAll();
  const other = process.getuid?.() === 0 ? ['setpriv', '--reuid=65533', '--clear-groups'] : [];
  const words = [...other, 'prlimit', '--nproc=60', node, bin, 'up', '--nodes', '9'];
  const { status, stderr } = spawnSync(words[0]!, words.slice(1), {
    env: { ...process.env, XDG_STATE_HOME: home, REPLAB_CLUSTER: undefined },
    encoding: 'utf8',
  });
  expect({ status, stderr }).toMatchObject({
    status: 8,
    stderr: expect.stringMatching(/The limit on processes is too low\.[^]*9 nodes need about \d+; here 60/),
  });
  expect(readdirSync(home)).toEqual([]);
});

test('ports that were its own are others’ when it comes back: it takes new ones, and leaves those alone', async () => {
  const { env, ok, json } = await cluster('--nodes', '3');
  await ok('put', 'x', '1');
  const addresses = async (): Promise<readonly string[]> => {
    const { nodes } = await json<{ nodes: { address: { client: string; direct: string } }[] }>('status');
    return nodes.flatMap(({ address }) => [address.client, address.direct]);
  };
  const before = await addresses();
  const record = recordIn(env, 'c1');
  killIdentity(record.supervisor, 'SIGKILL');
  await waitGone(identitiesIn(record), longLimitMs);
  let strangersHeard = 0;
  const strangers: Server[] = [];
  // A process may be seen to have ended before the last of its threads has let its ports go.
  await until('some of its ports are free', async () => {
    for (const address of before) {
      const server = await listen(Number(address.split(':')[1]), () => (strangersHeard += 1));
      if (server === null) continue;
      strangers.push(server);
      onTestFinished(() => void server.close());
    }
    return strangers.length > 0;
  });
  await ok('up', '-q');
  await ok('wait', 'caught-up');
  expect(await ok('get', 'x', '--read', 'n3')).toBe('1\n');
  expect((await addresses()).filter((address) => before.includes(address))).toEqual([]);
  expect(strangersHeard).toBe(0);
});

/** Null when the port has gone to another program already, as any port may that nobody holds. */
function listen(port: number, onConnection: () => void): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => {
      onConnection();
      socket.destroy();
    });
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(null) : reject(error),
    );
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
