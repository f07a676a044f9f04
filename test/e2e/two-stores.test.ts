// @module-tag full
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { labelRun, type RunJudgement } from '../../src/app/testing/sweep/result.ts';
import { installed } from '../support/installed.ts';
import { longLimit } from '../support/limits.ts';
import { tempDir, until } from '../support/until.ts';
import { drillIn, lateDeadline } from './drilled.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell, type Shell } from './replab.ts';
import { hasClients, redisCli } from './served.ts';

const isInstalled =
  (await isEngineInstalled('postgres')) &&
  (await isEngineInstalled('redis')) &&
  hasClients() &&
  installed(['psql'], 'apt install postgresql-client');
const pair = ['--engine', 'postgres', '--with', 'redis'];
const clients = `r() { ${redisCli} "$@"; }; q() { psql -XAtq "\${DATABASE_URL:?}" -c "$1"; }; retry() { "$@" || "$@"; };`;
const listClusters = async (own: Shell) =>
  (await own.json<{ clusters: { name: string }[] }>('ls')).clusters.map(({ name }) => name);

test.for([
  ['run --with redis', '--with needs an SQL database'],
  ['run --engine etcd --with valkey@8', '--with needs an SQL database'],
  ['run --engine postgres --with mysql', 'expected redis or valkey'],
  ['run --env CACHE=redis,host', 'needs --with'],
  ['run --engine postgres --with redis --env B=celery', 'Use B=redis'],
  ['sweep --only redis:1', 'neither --engine nor --with starts it'],
  ['sweep --engine redis --engine etcd', 'Only the last --engine counts: etcd'],
])('`%s` is refused', { tags: 'commit' }, async ([line, message]) => {
  expect(await shell().run([...line!.split(' '), '--', 'true'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining(message!),
  });
});

describe.skipIf(!isInstalled)('PostgreSQL with Redis', () => {
  test('a program can reset and break the second store, and --leave-up keeps both', async () => {
    const own = shell();
    const script = `${clients} r incr n; replab reset -c $REPLAB_REDIS_CLUSTER >&2
      REDIS_URL=$REDIS_REPLICA_URL r get n; test $A$B$MY_REDIS = $REDIS_PORT$REDIS_URL$A && echo $REPLAB_CLUSTER
      replab kill n2 -c $REPLAB_REDIS_CLUSTER >&2; false`;
    const flags =
      '--json --leave-up -c x --nodes 1 --env A=redis,port --env B=REDIS_URL --env MY_REDIS=port'.split(' ');
    const { stdout } = await own.run([
      'run',
      ...pair,
      ...flags,
      '--setup',
      `${redisCli} set n 7`,
      '--',
      'sh',
      '-c',
      script,
    ]);
    const lines = stdout.trim().split('\n');
    expect(lines.slice(0, -1)).toEqual(['8', '7', 'x']);
    expect(JSON.parse(lines.at(-1)!)).toMatchObject({
      summary: { faults: [] },
      second: { cluster: 'x-redis', summary: { faults: [{ text: 'kill n2' }], resets: 1 } },
    });
    expect(await own.ok('env', '-c', 'x', '--with', 'redis')).toMatch(/DATABASE_URL=[^]*REDIS_URL=/);
    await own.ok('down', '-c', 'x');
    expect((await own.run(['run', ...pair, '-c', 'x', 'true'])).stderr).toContain(
      'the other store of its pair',
    );
  });

  test('a trap that never fired on the second store leaves the run not decided', async () => {
    const trap = ['sh', '-c', 'replab trap hang -c "${REPLAB_REDIS_CLUSTER:?}"'];
    expect(await shell().run(['run', ...pair, '--nodes', '1', '--', ...trap])).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('f1 (trap hang) on Redis never fired'),
    });
  });

  test('a failed start and SIGKILL end both clusters', { tags: 'commit' }, async () => {
    const own = shell();
    const run = (...words: string[]) => own.run(['run', ...pair, '--nodes', '1', ...words, '--', 'true']);
    expect([(await run('--with', 'redis@1')).exit, await listClusters(own)]).toEqual([7, []]);
    expect([(await run('--setup', 'false')).exit, await listClusters(own)]).toEqual([8, []]);
    expect((await run('--', 'sh', '-c', 'kill -9 $PPID')).exit).toBe(null);
    await until('no cluster', async () => (await listClusters(own)).length === 0);
  });

  async function sweep(script: string, flags: string, cwd = tempDir()) {
    const setup = `${clients} q 'create table orders (id serial, k text primary key)'`;
    const words = [...pair, ...`--json --check no-timeouts --nodes 1 ${flags}`.split(' '), '--setup', setup];
    const { stdout, exit } = await shell().run(['sweep', ...words, '--', 'sh', '-ec', clients + script], {
      cwd,
    });
    const json = JSON.parse(stdout) as { runs: (RunJudgement & { store: string; again: string })[] };
    return { ...json, exit, labels: json.runs.map((run) => `${run.store}: ${labelRun(run)}`) };
  }

  test('a sweep is not decided if the program takes a store down', async () => {
    expect(await sweep('replab down -c $REPLAB_REDIS_CLUSTER', '--only 1')).toMatchObject({
      exit: 2,
      doubts: ['The cluster went down during the sweep.'],
    });
  });

  test('one --accept covers both passes, and no file has a password', async () => {
    const cwd = tempDir();
    const script = `echo $PGPASSWORD $REDIS_PASSWORD | tee -a secrets
      order() { r incr orders && q "insert into orders (k) values ('a') on conflict do nothing"; }; retry order; r flushdb`;
    const flags = '--only 1:lose-reply --only redis:1:lose-reply --jobs 2 --accept --junit out.xml';
    const { exit, labels, runs } = await sweep(script, flags, cwd);
    const read = (name: string) => readFileSync(join(cwd, name), 'utf8');
    expect([exit, ...labels]).toEqual([0, 'postgres: written twice', 'redis: written twice']);
    expect(runs[1]!.again).toContain('--only redis:1:lose-reply');
    expect(read('replab.accepted.yaml')).toMatch(
      /insert into orders[^]*INCR orders|INCR orders[^]*insert into orders/,
    );
    expect(
      read('secrets')
        .trim()
        .split(/\s/)
        .filter((secret) => read('out.xml').includes(secret)),
    ).toEqual([]);
  });

  test.for([
    [
      'spends a quota and then fails',
      `r incr quota; q "insert into orders (k) values ('a')"`,
      'stopped halfway',
      2,
    ],
    [
      'invalidates its cache and then fails',
      `r del c:1; q "insert into orders (k) values ('a')"`,
      'failed honestly',
      0,
    ],
    [
      'caches a value that is never committed',
      `r get c:1; r set c:1 a; q "insert into orders (k) values ('a')"`,
      'stopped halfway',
      2,
    ],
    ['never connects to Redis', `retry q "insert into orders (k) values ('a')"`, 'passed', 2],
    [
      'names a key after an id that the retry shifts, and cleans up',
      `add() { id=$(q "insert into orders (k) values ('a') returning id"); }
       add || { q "select nextval('orders_id_seq')"; add; }; r set order:$id a; q 'truncate orders'; r flushdb`,
      'passed',
      0,
    ],
  ] as const)('a sweep of a program that %s', async ([, script, label, exit]) => {
    expect(await sweep(script, '--only 1:lose-request --cache c:*')).toMatchObject({
      exit,
      labels: [`postgres: ${label}`],
    });
  });

  test.for([
    ['none', `crash --within ${longLimit}`, ['postgres: recovered', 'redis: recovered']],
    ['gives-up', 'redis:crash --within 2s', ['redis: never-recovered']],
    ['worker', `redis:stale-dns --within ${lateDeadline}`, ['redis: not-decided']],
    ['stays', 'redis:stale-dns --within 2s', ['redis: never-recovered']],
    ['unused', 'redis:switchover', ['redis: not-decided']],
  ] as const)('a drill of a server that goes on without its cache (bug: %s)', async ([bug, flags, rows]) => {
    const serve = `${process.execPath} ${join(import.meta.dirname, 'fixtures/cache-server.ts')} ${bug}`;
    const { runs } = await drillIn(shell())(serve, [...pair, '--only', ...flags.split(' ')]);
    expect(
      runs.map(({ store, verdict }) => `${store}: ${verdict}`),
      runs.at(-1)!.summary,
    ).toEqual(rows);
  });
});
