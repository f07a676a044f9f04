import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../src/app/main/library/index.ts';
import { whyNoLandlock } from '../../src/cluster/os/landlock.ts';
import { enterProject } from '../support/project.ts';
import { until } from '../support/until.ts';
import { startOwnDatabase } from './own-database.ts';
import { shell } from './replab.ts';
import { hasClients, redisCli, sendRequest, serveLine } from './served.ts';

const own = shell();
const compose = (port: number) => `services: { cache: { image: redis, ports: ["${port}:6379"] } }`;
const flush = (url: string) =>
  `require('node:net').connect(new URL(${url}).port, '127.0.0.1').end('FLUSHALL');`;

describe.runIf(whyNoLandlock() === null && hasClients())("the user's own database gets no connection", () => {
  const programs = {
    'source code': (url: string, port: number) => ({
      'compose.yaml': compose(port),
      'app.cjs': flush(`'${url}'`),
    }),
    'a loader that replab does not know': (url: string) => ({
      '.env': `REDIS_URL=${url}`,
      'app.cjs': `Object.assign(process.env, require('node:util').parseEnv(require('node:fs').readFileSync('.env', 'utf8')));
        ${flush('process.env.REDIS_URL')}`,
    }),
    'a second configuration file': (url: string, port: number) => ({
      '.env': `REDIS_PORT=${port}`,
      'config.json': JSON.stringify({ url }),
      'app.cjs': flush(`require('./config.json').url`),
    }),
  };

  test.for(Object.entries(programs))(
    'from a program that has its address from %s',
    async ([, writeFiles]) => {
      const mine = await startOwnDatabase();
      enterProject(writeFiles(`redis://127.0.0.1:${mine.port}`, mine.port));
      const { exit, stderr } = await own.run(['run', '--nodes', '1', '--', process.execPath, 'app.cjs']);
      expect(stderr).toMatch(
        new RegExp(`connect EACCES[^]*had closed ${mine.port} of [^]*ended with exit 1`),
      );
      expect([exit, mine.connections]).toEqual([1, 0]);
    },
  );

  test('from any command of a sweep, whose second job starts its cluster as usual', async () => {
    const mine = await startOwnDatabase();
    enterProject({ 'compose.yaml': compose(mine.port) });
    const attempt = (name: string) => `${mine.write} 2>/dev/null || echo ${name} >> denied`;
    const { exit, stdout, stderr } = await own.run([
      ...'sweep --nodes 1 --jobs 2 --only lose-reply --check no-timeouts'.split(' '),
      ...['setup', 'before-each', 'verify'].flatMap((name) => [
        `--${name}`,
        `${attempt(name)}; ${redisCli} ping`,
      ]),
      ...['--serve', `${attempt('serve')}; ${serveLine(`${redisCli} set x 1 || ${redisCli} set x 1`)}`],
      ...['--', 'sh', '-c', `${attempt('test')}; ${sendRequest}`],
    ]);
    expect([exit, mine.connections], stdout + stderr).toEqual([0, 0]);
    expect(new Set(readFileSync('denied', 'utf8').trim().split('\n'))).toEqual(
      new Set(['setup', 'before-each', 'verify', 'serve', 'test']),
    );
  });

  test.for([
    ['sweep', []],
    ['drill', ['--serve', serveLine('sh write.sh')]],
  ] as const)('from a %s that then fails, which names the port', async ([command, flags]) => {
    const mine = await startOwnDatabase();
    enterProject({ 'compose.yaml': compose(mine.port), 'write.sh': mine.write });
    const program = command === 'drill' ? sendRequest : mine.write;
    const { exit, stderr } = await own.run([command, '--nodes', '2', ...flags, '--', 'sh', '-c', program]);
    expect(stderr).toContain(`${mine.port} of the service cache (in compose.yaml)`);
    expect([exit, mine.connections]).toEqual([2, 0]);
  });

  test('from a program that ignores the error, which replab says at the start', async () => {
    const mine = await startOwnDatabase();
    enterProject({ '.env': `MONGO_URL=mongodb://127.0.0.1:${mine.port}` });
    const { exit, stderr } = await own.run([
      'run',
      '--nodes',
      '1',
      '--',
      'sh',
      '-c',
      `${mine.write}; ${redisCli} ping`,
    ]);
    expect(stderr).toContain('runs without the database of MONGO_URL (in .env)');
    expect([exit, mine.connections]).toEqual([0, 0]);
  });

  test('if a kept database on another host has the same port, because nothing starts', async () => {
    const mine = await startOwnDatabase();
    enterProject({
      '.env': `REDIS_URL=redis://127.0.0.1:${mine.port}\nQUEUE=redis://db.invalid:${mine.port}`,
    });
    const { exit, stderr } = await own.run(['run', '--env', 'QUEUE=keep', '--', 'sh', '-c', mine.write]);
    expect(stderr).toContain(`--env ${mine.port}=keep`);
    expect([exit, mine.connections]).toEqual([8, 0]);
  });

  test('unless replab.yaml keeps its port', async () => {
    const mine = await startOwnDatabase();
    enterProject({
      'compose.yaml': compose(mine.port),
      'replab.yaml': `nodes: 1\nenv: { ${mine.port}: keep }`,
    });
    expect(await own.run(['run', '--', 'sh', '-ec', `${mine.write}; ${redisCli} ping`])).toMatchObject({
      exit: 0,
    });
    await until('the connection', () => mine.connections === 1);
  });

  test("from the library's setup, but the caller's process stays free", async () => {
    const mine = await startOwnDatabase();
    enterProject({ 'compose.yaml': compose(mine.port) });
    await using cluster = await Cluster.up({
      nodes: 1,
      setup: `! ${mine.write} 2>/dev/null && replab -q put x 1`,
    });
    expect([cluster.name, mine.connections]).toEqual([expect.any(String), 0]);
    await once(connect(mine.port, '127.0.0.1').end(), 'connect');
  });

  test('but a kept cluster stays open at the ports that the shell still names', async () => {
    enterProject({});
    await own.run(['up', '-c', 'again', '--nodes', '1']);
    const url = (await own.run(['url', '-c', 'again'])).stdout.trim();
    await own.run(['down', '-c', 'again', '--keep']);
    const { exit, stderr } = await own.run(['run', '-c', 'again', '--', 'sh', '-c', `${redisCli} ping`], {
      env: { REDIS_URL: url },
    });
    await own.run(['down', '-c', 'again']);
    expect(exit, stderr).toBe(0);
  });
});
