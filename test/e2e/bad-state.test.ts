import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { identify, isAlive, killIdentity, waitGone } from '../../src/cluster/os/process-identity.ts';
import { longLimitMs } from '../support/limits.ts';
import { tempDir } from '../support/until.ts';
import { kept, refused } from './kept.ts';
import { cluster, shell } from './replab.ts';
import { clusterDirIn, identitiesIn, recordIn } from './remains.ts';

describe('where the state should be', () => {
  test('is a file, or cannot be written: said, and nothing is started', async () => {
    const { run } = shell();
    const home = tempDir();
    writeFileSync(join(home, 'replab'), 'mine');
    for (const args of [['up'], ['ls'], ['status']]) {
      expect(await run(args, { env: { XDG_STATE_HOME: home } })).toMatchObject(refused(/cannot write in/));
    }
    expect(readFileSync(join(home, 'replab'), 'utf8')).toBe('mine');
    // Even the superuser cannot make a directory there.
    expect(await run(['up'], { env: { XDG_STATE_HOME: '/proc' } })).toMatchObject(
      refused(/cannot write in \/proc/),
    );
  });

  test('something else lives: neither started in nor removed', async () => {
    const { env, say, json } = shell();
    const dir = clusterDirIn(env, 'c1');
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, 'thesis.txt'), 'mine');
    expect(await say(['up'])).toMatchObject(
      refused(/c1 does not belong to replab\.[^]*It holds thesis\.txt/),
    );
    expect(await say(['down', '-c', 'c1'])).toMatchObject({ exit: 4 });
    writeFileSync(join(dir, 'cluster.json'), '{"mine":true}');
    for (const args of [['up'], ['status', '-c', 'c1'], ['down', '-c', 'c1']]) {
      expect(await say(args)).toMatchObject(refused(/does not belong to replab/));
    }
    expect(await json('ls')).toMatchObject({ clusters: [] });
    expect(readdirSync(dir).toSorted()).toEqual(['cluster.json', 'thesis.txt']);
  });

  test('others have put something among it: down leaves that', async () => {
    const { env, ok, say } = await cluster('--nodes', '1');
    const dir = clusterDirIn(env, 'c1');
    writeFileSync(join(dir, 'notes.txt'), 'mine');
    await ok('down');
    expect(readdirSync(dir)).toEqual(['notes.txt']);
    expect(await say(['up'])).toMatchObject(refused(/It holds notes\.txt/));
  });

  test('the path is too long for a socket: it works, and the socket goes with the cluster', async () => {
    const { env, ok } = shell(join(tempDir(), 'd'.repeat(60), 'e'.repeat(60)));
    await ok('up', '-q', '--nodes', '1');
    const { socket } = recordIn(env, 'c1');
    expect(statSync(socket).mode & 0o777).toBe(0o600);
    await ok('put', 'x', '1');
    await ok('down');
    expect(existsSync(socket)).toBe(false);
  });

  test('others may enter: closed to them again, and all that is made there is', async () => {
    const { dir, ok } = await kept();
    chmodSync(dir, 0o755);
    chmodSync(join(dir, 'cluster.json'), 0o644);
    await ok('up', '-q');
    await ok('put', 'x', '1', '--as', 'alice', '--save', 'r1');
    await ok('load', 'set', '--ops', '5');
    await ok('disk', 'n2', 'save', 'copy');
    const all = readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((name) => join(dir, name));
    const open = [dir, ...all].filter((path) => (statSync(path).mode & 0o077) !== 0);
    expect(open.filter((path) => !path.startsWith(join(dir, 'nodes', 'n1', 'disk-1')))).toEqual([]);
  });

  test.for([
    ['a symbolic link', (dir: string) => symlinkSync(tempDir(), dir), /is a symbolic link[^]*`rm /],
    [
      'open to others',
      (dir: string) => (mkdirSync(dir), chmodSync(dir, 0o770)),
      /may write in it[^]*`chmod 700 /,
    ],
    // Only the superuser can give a directory away.
    ...(process.getuid?.() === 0
      ? [
          [
            'another user’s',
            (dir: string) => (mkdirSync(dir), chownSync(dir, 1234, 1234)),
            /uid 1234[^]*as that user/,
          ] as const,
        ]
      : []),
  ] as const)('is %s: refused, with what to do, and left as it is', async ([, make, says]) => {
    const { env, say, json } = shell();
    const dir = clusterDirIn(env, 'c1');
    mkdirSync(dirname(dir), { recursive: true });
    make(dir);
    for (const args of [['up'], ['status'], ['down', '-c', 'c1'], ['logs', '-c', 'c1', 'n1']])
      expect(await say(args)).toMatchObject(refused(says));
    expect(await json('ls')).toMatchObject({ clusters: [] });
    expect(await say(['doctor'])).toMatchObject({ exit: 1, stdout: expect.stringMatching(says) });
    expect(readdirSync(dir)).toEqual([]);
  });
});

describe('the record of a cluster', () => {
  test('cut short anywhere, or gone: said, and down removes what is left', async () => {
    const { dir, env, say, json, ok } = await kept();
    const whole = readFileSync(join(dir, 'cluster.json'));
    for (const length of [0, 1, 30, Math.floor(whole.length / 2), whole.length - 3]) {
      writeFileSync(join(dir, 'cluster.json'), whole.subarray(0, length));
      expect(await say(['up'])).toMatchObject(refused(/The state of c1 cannot be read/));
    }
    expect(await json('ls')).toMatchObject({ clusters: [{ name: 'c1', state: 'unreadable' }] });
    rmSync(join(dir, 'cluster.json'));
    expect(await say(['up'])).toMatchObject(refused(/cluster\.json is missing beside the data of nodes/));
    writeFileSync(join(dir, 'cluster.json'), whole);
    await ok('up', '-q');
    expect(await ok('get', 'x')).toBe('1\n');
    await ok('down', '--keep');
    rmSync(join(dir, 'cluster.json'));
    await ok('down', '-c', 'c1');
    expect(existsSync(clusterDirIn(env, 'c1'))).toBe(false);
  });

  test('of a newer replab: nothing of it is touched', async () => {
    const { dir, say } = await kept();
    const path = join(dir, 'cluster.json');
    const record = readFileSync(path, 'utf8');
    writeFileSync(path, record.replace('replab.cluster/1', 'replab.cluster/7'));
    for (const args of [['up'], ['status', '-c', 'c1'], ['down', '-c', 'c1'], ['down', '-c', 'c1', '--keep']])
      expect(await say(args)).toMatchObject(refused(/written by a newer replab/));
    expect(existsSync(join(dir, 'nodes', 'n1', 'disk-1', 'data.db'))).toBe(true);
    writeFileSync(path, record);
  });

  test('names processes whose pids are others’ now: those are never signalled', async () => {
    const { env, dir, say, ok, json } = await kept();
    const stranger = spawn('sleep', ['600'], { stdio: 'ignore' });
    onTestFinished(() => void stranger.kill('SIGKILL'));
    await once(stranger, 'spawn');
    const identity = identify(stranger.pid!)!;
    const record = recordIn(env, 'c1');
    const reused = { pid: identity.pid, startTime: record.supervisor.startTime };
    const nodes = record.nodes.map((node) => ({ ...node, process: reused }));
    const written = { ...record, phase: 'ready', supervisor: reused, nodes };
    const write = (): void => writeFileSync(join(dir, 'cluster.json'), JSON.stringify(written));
    write();
    expect(await say(['status'])).toMatchObject({
      exit: 4,
      stderr: expect.stringContaining('does not run any more'),
    });
    expect(await json('down', '--keep')).toMatchObject({ ended: 0 });
    write();
    await ok('up', '-q');
    expect(await ok('get', 'x')).toBe('1\n');
    await ok('down', '--keep');
    write();
    expect(await json('down', '-c', 'c1')).toMatchObject({ ended: 0 });
    expect(isAlive(identity)).toBe(true);
  });
});

test('a removal that was killed is finished by the next down or up', async () => {
  const { env, ok, say, dir } = await kept();
  const removed = join(dir, '..', '.c1~removed');
  renameSync(dir, removed);
  expect(await say(['status', '-c', 'c1'])).toMatchObject({ exit: 4 });
  await ok('down', '-c', 'c1');
  expect(existsSync(removed)).toBe(false);
  expect(await say(['down', '-c', 'c1'])).toMatchObject({ exit: 4 });
  mkdirSync(join(removed, 'nodes'), { recursive: true });
  await ok('up', '-q', '--nodes', '1');
  expect(await ok('get', 'x')).toBe('');
  expect(readdirSync(join(env['XDG_STATE_HOME']!, 'replab'))).toEqual(['c1']);
});

describe('what a killed supervisor leaves', () => {
  test('lock, socket, half a record, half an event: up goes on from there', async () => {
    const { env, ok } = await cluster('--nodes', '2');
    await ok('put', 'x', '1');
    const dir = clusterDirIn(env, 'c1');
    const record = recordIn(env, 'c1');
    killIdentity(record.supervisor, 'SIGKILL');
    await waitGone(identitiesIn(record), longLimitMs);
    expect(existsSync(join(dir, 'lock')) && existsSync(join(dir, 'control.sock'))).toBe(true);
    writeFileSync(join(dir, 'cluster.json.new'), '{"schema":"repl');
    appendFileSync(join(dir, 'events.ndjson'), '{"seq":99,"tMs":1');
    rmSync(join(dir, 'control.sock'));
    writeFileSync(join(dir, 'control.sock'), 'no socket at all');
    expect(await ok('up')).toContain('The cluster uses its kept data again.');
    expect(await ok('get', 'x')).toBe('1\n');
    const seqs = (await ok('events', '--json')).trimEnd().split('\n');
    expect(seqs.map((line) => (JSON.parse(line) as { seq: number }).seq)).toEqual(seqs.map((_, i) => i + 1));
  });

  test('events that are no text, or no events, are passed over', async () => {
    const { dir, ok } = await kept();
    const events = join(dir, 'events.ndjson');
    const lines = readFileSync(events, 'utf8').trimEnd().split('\n').length;
    appendFileSync(events, Buffer.concat([Buffer.from([0xff, 0x00, 0x0a]), Buffer.from('null\n[1]\n"x"\n')]));
    await ok('up', '-q');
    const [next] = (await ok('events', '--after', String(lines), '--json')).split('\n');
    expect(JSON.parse(next!)).toMatchObject({ seq: lines + 1, name: 'up' });
  });
});
