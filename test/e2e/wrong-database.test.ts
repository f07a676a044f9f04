import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { Cluster } from '../../src/app/main/library/index.ts';
import { enterProject } from '../support/project.ts';
import { atEnd } from '../support/until.ts';
import { startOwnDatabase } from './own-database.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const secret = 'postgres://me:hunter2@db.invalid/mine';

test.for(['run', 'drill', 'sweep', 'up'])(
  '%s refuses a variable before it starts anything',
  async (command) => {
    enterProject({
      'replab.yaml': `engine: postgres\nsetup: touch ran\nserve: a\nprobe: b\ntest: c`,
      'api/.env': `POSTGRES_URL=${secret}\nDATABASE_URL=${secret}\nCACHE=redis://db.invalid`,
    });
    const { exit, stdout, stderr } = await own.run([command, '--json'], { env: { DB_HOST: 'db.invalid' } });
    expect([exit, existsSync('ran')]).toEqual([8, false]);
    expect(stdout).toContain('DB_HOST (in the environment), or POSTGRES_URL (in api/.env).');
    expect(stdout).toContain('env: { DB_HOST: host, DB_PORT: port, POSTGRES_URL: leader }');
    expect(stdout + stderr).not.toMatch(/hunter2|db\.invalid/);
  },
);

test.for([
  [
    'another check leaves this one on',
    ['--engine', 'postgres', '--check', 'no-stale-reads'],
    'DB_URL (in .env)',
  ],
  ['the default engine is no choice', [], 'Choose its engine'],
  [
    'a loader can override `env`',
    ['--engine', 'postgres', '--env', 'DB_URL', '--setup', '. ./.env'],
    'uses `source .env`',
  ],
  [
    'a constant can be an address',
    ['--engine', 'postgres', '--env', `DATABASE_URL=${secret}`],
    'DATABASE_URL (in `env`',
  ],
] as const)('%s', async ([, flags, sentence]) => {
  enterProject({ '.env': `DB_URL=${secret}` });
  expect(await own.run(['run', ...flags, '--', 'true'])).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining(sentence),
  });
});

test('without the check, a variable only gets a warning, also with --json, and no port is closed', async () => {
  enterProject({ 'replab.yaml': 'nodes: 1\nsetup: "true"', '.env': 'QUEUE=redis://db.invalid' });
  const script = 'test -z "$REPLAB_CLOSED_PORTS"';
  const { exit, stderr } = await own.run(['run', '--check', 'none', '--json', '--', 'sh', '-c', script]);
  expect(stderr).toMatch(/warning: .*QUEUE \(in \.env\)/);
  expect(exit).toBe(0);
});

test('a machine that cannot close ports refuses a doubtful variable until it is kept, and `doctor` says so', async () => {
  enterProject({ '.env': 'REDIS_URL=redis://db.invalid\nREDIS_COMMANDER_HOST=localhost' });
  const env = { NODE_OPTIONS: '--no-experimental-ffi' };
  const program = ['--env', 'QUEUE=leader?db=1&name=A,b', '--', 'sh', '-c', 'echo "$QUEUE"; exit 4'];
  expect(await own.run(['run', ...program], { env })).toMatchObject({
    exit: 8,
    stderr: expect.stringMatching(/REDIS_COMMANDER_HOST.*may be harmless, but[^]*If it is another service/),
  });
  expect(
    await own.run(['run', '--nodes', '1', '--env', 'REDIS_COMMANDER_HOST=keep', ...program], { env }),
  ).toMatchObject({
    exit: 4,
    stdout: expect.stringMatching(/^redis:\/\/default:\w+@127\.0\.0\.1:\d+\S*\?db=1&name=A,b\n$/),
  });
  expect((await own.run(['doctor'], { env })).stdout).toContain('Their ports stay open');
});

test('`up` starts no second store, so it refuses a variable for that', async () => {
  enterProject({
    'replab.yaml': 'engine: postgres\nwith: redis\nsetup: "true"\nenv: { QUEUE: redis }',
    '.env': 'QUEUE=redis://db.invalid',
  });
  expect(await own.run(['up'])).toMatchObject({
    exit: 8,
    stderr: expect.stringMatching(/QUEUE \(in \.env\)[^]*starts no second store/),
  });
});

test('the library warns of a setup that fails without a connection', async () => {
  enterProject({});
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  atEnd(() => warn.mockRestore());
  await expect(Cluster.up({ nodes: 1, setup: 'false' })).rejects.toMatchObject({ code: 'setup-failed' });
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('made no connection'), 'ReplabWarning');
});

test.runIf(hasClients())('the advised line, `keep` and constants reach the program', async () => {
  enterProject({ 'replab.yaml': 'nodes: 1\n', '.env': 'REDIS_ADDR=db.invalid:6380' });
  const { stderr } = await own.run(['run', '--', 'true']);
  appendFileSync('replab.yaml', /`(env: \{.*?\})`/.exec(stderr)![1]!);
  const flags = ['QUEUE=keep', 'MODE=Fast, please', 'CACHE==redis'].flatMap((entry) => ['--env', entry]);
  const script = `${redisCli} ping >&2; echo "$REDIS_ADDR|$QUEUE|$MODE|$CACHE"`;
  expect(
    await own.run(['run', ...flags, '--', 'sh', '-c', script], { env: { QUEUE: 'redis://mine' } }),
  ).toMatchObject({
    exit: 0,
    stdout: expect.stringMatching(/^127\.0\.0\.1:\d+\|redis:\/\/mine\|Fast, please\|redis\n$/),
  });
});

test('nothing follows a setup that did not use the cluster, and such tests do not pass', async () => {
  enterProject({ 'replab.yaml': 'nodes: 1' });
  const { exit, stderr } = await own.run(['run', '--setup', 'true', '--', 'touch', 'ran']);
  expect([exit, existsSync('ran')]).toEqual([8, false]);
  expect(stderr).toContain('--setup made no connection');
  // A call of replab counts, but only for the command that made it.
  expect(await own.run(['run', '--quiet', '--setup', 'replab status', '--', 'true'])).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('nothing used the cluster'),
  });
  expect(await own.run(['run', '--', 'replab', 'status'])).toMatchObject({ exit: 0 });
});

test('a program that takes its cluster down is not decided, and leaves no directory', async () => {
  enterProject({});
  const { exit, stderr } = await own.run(['run', '--nodes', '1', '-c', 'gone', '--', 'replab', 'down']);
  expect([exit, stderr]).toEqual([2, expect.stringContaining('gave no summary')]);
  expect(existsSync(join(own.env['XDG_STATE_HOME']!, 'replab', 'gone'))).toBe(false);
});

describe.runIf(hasClients())('a server with the address of its database in its source', () => {
  test.for([
    ['unused-cluster', 2],
    ['wrong-database', 8],
  ] as const)('gets one probe with --check %s, which is not blamed', async ([check, code]) => {
    enterProject({});
    const mine = await startOwnDatabase();
    const write = `${mine.write} && echo >> probes`;

    const flags = ['--check', check, '--serve', serveLine(write)];
    const { exit, stdout, stderr } = await own.run(['drill', ...flags, '--', 'sh', '-c', sendRequest]);
    expect(stdout + stderr).toMatch(/server made no connection to the cluster[^]*`env`/);
    expect(stdout + stderr).not.toMatch(/REPLAB_PROBE|proves nothing/);
    expect([exit, mine.connections, readFileSync('probes', 'utf8')]).toEqual([code, 1, '\n']);
  });
});

test('a `.env` that is a named pipe stays unopened, so the program gets what its writer sends', async () => {
  enterProject({});
  execFileSync('mkfifo', ['.env']);
  // Only the first reader gets the variable. Each later one gets no data, so that the test fails and does not hang.
  const writer = spawn('sh', ['-c', `trap '' PIPE; echo API_KEY=abc >.env; while :; do : >.env; done`], {
    stdio: 'ignore',
  });
  atEnd(() => void writer.kill());
  const { exit, stderr } = await own.run([
    'run',
    '--nodes',
    '1',
    '--check',
    'no-unused-cluster',
    '--',
    'grep',
    '-q',
    'API_KEY',
    '.env',
  ]);
  expect(exit, stderr).toBe(0);
});
