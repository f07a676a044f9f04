import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { describe, expect, test, vi } from 'vitest';
import { Cluster } from '../../src/app/library/index.ts';
import { enterProject } from '../support/project.ts';
import { atEnd } from '../support/until.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const secret = 'postgres://me:hunter2@db.invalid/mine';

test.for(['run', 'drill', 'sweep', 'up'])(
  '%s refuses a variable before it starts anything',
  async (command) => {
    enterProject({
      'replab.yaml': `engine: postgres\ncheck: [stale-reads, wrong-database]\nsetup: touch ran\nserve: a\nprobe: b\ntest: c`,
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
    'a flag adds to the checks of the file',
    ['--engine', 'postgres', '--check', 'stale-reads'],
    'DB_URL (in .env)',
  ],
  ['the default engine is no choice', [], 'Choose its engine'],
  [
    'a host needs its port',
    ['--engine', 'postgres', '--env', 'DB_URL', '--env', 'H=host', '--env', 'REDIS_PORT=port'],
    'but no port',
  ],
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
  enterProject({ 'replab.yaml': 'check: wrong-database', '.env': `DB_URL=${secret}` });
  expect(await own.run(['run', ...flags, '--', 'true'])).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining(sentence),
  });
});

test('without the check, a variable and a setup only get warnings, also with --json', async () => {
  enterProject({
    'replab.yaml': 'nodes: 1\ncheck: wrong-database\nsetup: "true"',
    '.env': 'QUEUE=redis://db.invalid',
  });
  const { exit, stderr } = await own.run(['run', '--check', 'none', '--json', '--', 'true']);
  expect(stderr).toMatch(/warning: .*QUEUE \(in \.env\)[^]*warning: .*--setup made no connection/);
  expect(exit).toBe(0);
});

test('with the check, a hazard that is not certain is a warning, and the program gets its parameters', async () => {
  enterProject({ '.env': 'REDIS_URL=redis://db.invalid\nREDIS_COMMANDER_HOST=localhost' });
  const flags = ['--nodes', '1', '--check', 'wrong-database', '--env', 'QUEUE=leader?db=1&name=A,b'];
  const { exit, stdout, stderr } = await own.run([
    'run',
    ...flags,
    '--',
    'sh',
    '-c',
    'echo "$QUEUE"; exit 4',
  ]);
  expect(stderr).toMatch(/warning: .*REDIS_COMMANDER_HOST.*If it is another service/);
  expect([exit, stdout]).toEqual([
    4,
    expect.stringMatching(/^redis:\/\/default:\w+@127\.0\.0\.1:\d+\S*\?db=1&name=A,b\n$/),
  ]);
});

test('`up` starts no second store, so it refuses a variable for that', async () => {
  enterProject({
    'replab.yaml':
      'engine: postgres\nwith: redis\ncheck: wrong-database\nsetup: "true"\nenv: { QUEUE: redis }',
    '.env': 'QUEUE=redis://db.invalid',
  });
  expect(await own.run(['up'])).toMatchObject({
    exit: 8,
    stderr: expect.stringMatching(/QUEUE \(in \.env\)(?![^]*keep)/),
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
  enterProject({ 'replab.yaml': 'nodes: 1\ncheck: wrong-database\n', '.env': 'REDIS_ADDR=db.invalid:1' });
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

test('with the check, nothing follows a setup that made no connection, and tests without one do not pass', async () => {
  enterProject({ 'replab.yaml': 'nodes: 1\ncheck: wrong-database' });
  const { exit, stderr } = await own.run(['run', '--setup', 'true', '--', 'touch', 'ran']);
  expect([exit, existsSync('ran')]).toEqual([8, false]);
  expect(stderr).toContain('--setup made no connection');
  expect(
    await own.run(['run', '--quiet', '--setup', 'replab put x 1 --as-app', '--', 'replab', 'put', 'x', '2']),
  ).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('wrong-database is not decided'),
  });
});

describe.runIf(hasClients())('a server with the address of its database in its source', () => {
  test.for([
    ['none', 2],
    ['wrong-database', 8],
  ] as const)('gets one probe with --check %s, which is not blamed', async ([check, code]) => {
    enterProject({});
    let connections = 0;
    const mine = createServer((socket) => {
      connections += 1;
      socket
        .on('error', () => {})
        .resume()
        .end();
    }).listen(0, '127.0.0.1');
    atEnd(() => void mine.close());
    await once(mine, 'listening');
    const write = `bash -c "echo INSERT > /dev/tcp/127.0.0.1/${(mine.address() as AddressInfo).port}" && echo >> probes`;

    const flags = ['--check', check, '--serve', serveLine(write)];
    const { exit, stdout, stderr } = await own.run(['drill', ...flags, '--', 'sh', '-c', sendRequest]);
    expect(stdout + stderr).toMatch(/server made no connection to the cluster[^]*`env`/);
    expect(stdout + stderr).not.toMatch(/REPLAB_PROBE|proves nothing/);
    expect([exit, connections, readFileSync('probes', 'utf8')]).toEqual([code, 1, '\n']);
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
  const { exit, stderr } = await own.run(['run', '--nodes', '1', '--', 'grep', '-q', 'API_KEY', '.env']);
  expect(exit, stderr).toBe(0);
});
