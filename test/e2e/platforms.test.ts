// @module-tag full
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { isLinux } from '../support/missing.ts';
import { root } from '../support/root.ts';
import { tempDir, until } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const hasPostgres = await isEngineInstalled('postgres');
const fixture = (name: string) => join(import.meta.dirname, 'fixtures', name);
const echoNode = `require('node:readline').createInterface(process.stdin).on('line', (line) => {
  const { src, dest, body: { type, echo, msg_id } } = JSON.parse(line);
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + '_ok', echo, in_reply_to: msg_id } }));
})`;

/** A shell whose processes behave as on macOS, in a folder with a server, its probe and a node. */
function macShell(variables: Record<string, string> = {}) {
  const own = shell(join(tempDir(), 'my state'));
  const cwd = copyProjects();
  const env = {
    NODE_OPTIONS: `--require "${fixture('as-macos.cjs')}"`,
    BREACHES: join(cwd, 'breaches'),
    ...variables,
  };
  writeFileSync(env.BREACHES, '');
  const run = (line: string, ...rest: string[]) => own.run([...line.split(' '), ...rest], { env, cwd });
  // The stored identities are those of `ps`, which a command outside the simulation would take for ended processes.
  onTestFinished(async () => void (await run('down')));
  const ok = async (line: string, ...rest: string[]) => {
    const { exit, stdout, stderr } = await run(line, ...rest);
    expect(readFileSync(env.BREACHES, 'utf8')).toBe('');
    expect(exit, `${line}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  const nodes = async () => (JSON.parse(await ok('status --json')) as Snapshot).nodes;
  const states = async () => (await nodes()).map(({ state }) => state).join(' ');
  return { own, run, ok, nodes, states };
}

function copyProjects(): string {
  const dir = tempDir();
  for (const name of ['drill', 'challenge'])
    cpSync(join(root, 'test/releases/interface/projects', name), dir, {
      recursive: true,
      filter: (path) => !path.endsWith('.yaml'),
    });
  return dir;
}

async function startProcess(file: string, args: string[], env: NodeJS.ProcessEnv = process.env) {
  const child = spawn(file, args, { env });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  return child;
}

describe.runIf(isLinux())('on a simulated macOS', () => {
  test('a cluster shows the right states after each signal', { tags: 'commit' }, async () => {
    const { ok, nodes, states } = macShell();
    await ok('up --sync all');
    await ok('put x 1');
    await ok('pause n2');
    expect(await states()).toBe('running paused running');
    await ok('resume n2');
    await ok('kill n1');
    expect(await states()).toBe('killed running running');
    await ok('failover');
    expect(await ok('get x')).toBe('1\n');
    expect(await ok('watch --once')).toContain('n3');
    process.kill((await nodes())[2]!.pid!, 'SIGSTOP');
    await until('a pause from outside shows', async () => (await states()) === 'killed running paused');
    await ok('down');
  });

  test.skipIf(!hasPostgres)('PostgreSQL pauses, fails over and ends', async () => {
    const { ok, states } = macShell();
    await ok('up --engine postgres --nodes 2');
    await ok('pause n1');
    expect(await states()).toBe('paused running');
    await ok('kill n1');
    await ok('failover');
    expect(await states()).toBe('killed running');
    await ok('down');
  });

  test('a lab and a challenge pass', async () => {
    const { ok } = macShell();
    expect(await ok('lab run leader-follower --ci')).toContain('leader-follower');
    expect(await ok('challenge echo --time-limit 3 -- node -e', echoNode)).toMatch(/pass/i);
  });

  test.skipIf(!hasClients())('run, sweep and drill judge a program', async () => {
    const { ok, run } = macShell();
    const increment = `${redisCli} incr n`;
    expect(await ok('run --nodes 1 -- sh -c', increment)).toBe('1\n');
    const swept = await run('sweep --nodes 1 --hold 500ms -- sh -c', `${increment} || ${increment}`);
    expect(swept).toMatchObject({ exit: 1, stdout: expect.stringContaining('twice') });
    expect(await ok('drill --only crash --serve', 'node server.mjs', '--', 'sh', 'probe.sh')).toContain(
      '1 recovered',
    );
  });

  test.skipIf(!hasClients())(
    'a drill says that it drops no packets, and a blackhole is refused',
    async () => {
      const { ok, run } = macShell();
      const serve = serveLine(`timeout 3 ${redisCli} incr n`);
      expect(await ok('drill --only vanish --serve', serve, '--', 'sh', '-c', sendRequest)).toMatch(
        /no effect in vanish, because replab can drop packets only on Linux[^]*1 recovered/,
      );
      expect((await run('up --address blackhole')).stderr).toMatch(/only on Linux[^]*`silent`/);
    },
  );

  test(
    'doctor ends stray processes, and spares the children of a healthy node',
    { tags: 'commit' },
    async () => {
      const { own, ok, states } = macShell();
      await ok('up --nodes 1 --program', 'node node.mjs; exit');
      const gone = join(own.env['XDG_STATE_HOME']!, 'replab/gone');
      const supervisor = await startProcess(process.execPath, [
        '-e',
        'process.stdin.resume()',
        '/supervisor.js',
        gone,
      ]);
      const node = await startProcess('sleep', ['600'], { ...own.env, REPLAB_TOKEN: 'lost' });
      const said = await ok('doctor --fix');
      expect(said.match(/A \w+ runs/g)).toHaveLength(2);
      expect(said).toContain('cannot read the limits');
      await until('their end', () => supervisor.signalCode !== null && node.signalCode !== null);
      expect(await states()).toBe('running');
      await ok('kill n0');
      expect(await states()).toBe('killed');
    },
  );

  test('`engines remove` deletes a server only when no process runs it', async () => {
    const cache = join(tempDir(), 'my cache');
    const bin = join(cache, 'replab/engines/builds/etcd-00000000/bin');
    mkdirSync(bin, { recursive: true, mode: 0o700 });
    symlinkSync('builds/etcd-00000000', join(cache, 'replab/engines/etcd-3.4.16'));
    copyFileSync('/bin/sh', join(bin, 'etcd'));
    const server = await startProcess(join(bin, 'etcd'), ['-s']);
    const { ok, run } = macShell({ XDG_CACHE_HOME: cache });
    expect(await run('engines remove etcd')).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining(`Process ${server.pid} runs it`),
    });
    server.kill();
    await once(server, 'exit');
    expect(await ok('engines remove etcd')).toContain('has removed');
  });
});

const loopbacks = Object.values(networkInterfaces())
  .flatMap((all) => all!.map(({ address }) => address))
  .filter((host) => ['127.0.0.1', '::1'].includes(host));

test.for(loopbacks)(
  'a port at which %s answers is refused, also if a kept cluster has stored it',
  async (host) => {
    const own = shell();
    let calls = 0;
    const database = createServer((socket) => {
      calls += 1;
      socket.destroy();
    });
    onTestFinished(() => void database.close());
    // While nothing listens, the kernel could give a port of its own choice to another test.
    const port = (await reservePorts(1))[0]!;
    await once(database.listen({ host, port }), 'listening');
    const up = ['up', '--nodes', '1', '--port', String(port)];
    const refusal = { exit: 8, stderr: expect.stringContaining('The port is in use') };
    expect(await own.say(up)).toMatchObject(refusal);
    // Linux also refuses the bind, but macOS may not.
    expect(calls).toBe(1);
    await once(database.close(), 'close');
    await own.ok(...up);
    await own.ok('down', '--keep');
    await once(database.listen({ host, port }), 'listening');
    expect(await own.say(['up'])).toMatchObject(refusal);
  },
);

test.skipIf(!hasClients())(
  'where a closed port hangs, doctor says so and a drill is not decided',
  async () => {
    const own = shell();
    const options = { nodeArgs: ['--require', fixture('as-mirrored-wsl.cjs')], cwd: copyProjects() };
    const reason = expect.stringContaining('a closed port does not refuse');
    expect((await own.run(['doctor', '--json'], options)).stdout).toEqual(reason);
    const flags = '--json --only crash --junit drill.xml --report drill.html -- sh probe.sh'.split(' ');
    const { exit, stdout } = await own.run(['drill', '--serve', 'node server.mjs', ...flags], options);
    expect(JSON.parse(stdout)).toMatchObject({
      runs: [{ verdict: 'not-decided', summary: reason }],
      warnings: expect.arrayContaining([reason]),
    });
    for (const name of ['drill.xml', 'drill.html'])
      expect(readFileSync(join(options.cwd, name), 'utf8')).toEqual(reason);
    expect(exit).toBe(2);
  },
);

test('on Arm, no hint offers a download of CouchDB', async () => {
  const own = shell();
  const nodeArgs = ['--import', 'data:text/javascript,Object.defineProperty(process,"arch",{value:"arm64"})'];
  const env = { REPLAB_ENGINE_PATH: tempDir(), XDG_CACHE_HOME: tempDir(), PATH: tempDir() };
  for (const line of [
    'engines',
    'engines --json',
    'doctor',
    'up --engine couchdb',
    'engines install couchdb',
  ]) {
    const { stdout, stderr } = await own.run(line.split(' '), { nodeArgs, env });
    expect(stdout + stderr).toContain('brew install couchdb');
    expect(stdout + stderr).not.toContain('engines install couchdb');
  }
});
