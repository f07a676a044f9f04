// @module-tag full
import { describe, expect, test } from 'vitest';
import type { ChangedSetting } from '../../../src/app/commands/about/server-settings.ts';
import { openPostgresDriver } from '../../../src/engines/postgres/driver.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import { atEnd, until } from '../../support/until.ts';
import { cluster, shell, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { connectAsApp, findPgEndpoint } from './postgres-access.ts';

const configs = (...all: readonly string[]): readonly string[] => all.flatMap((one) => ['--config', one]);

for (const [engine, wrong, words] of [
  ['postgres', 'n2:work_mem=x', 'invalid value for parameter "work_mem"'],
  ['redis', 'maxmemory=1mb\nhz 10', 'must be a memory value'],
  ['mariadb', 'loose_port=1', 'no option with the full name'],
  ['mysql', 'innodb_flush_log_at_trx_commit=9', 'adjusted to'],
  ['etcd', 'max-walls=1', 'flag provided but not defined'],
] as const)
  test.skipIf(!(await isEngineInstalled(engine)))(
    `${engine} refuses a wrong --config before the start`,
    async () => {
      const { exit, stderr } = await shell().run(['up', '--engine', engine, '--config', wrong]);
      expect(exit).toBe(3);
      expect(stderr).toMatch(new RegExp(`^replab: --config ${wrong.split('=')[0]}: .*${words}`));
    },
  );

// A write that may have happened has the exit code 9.
for (const [engine, limit, exit, words] of [
  ['redis', 'maxmemory=100kb', 8, /why: .*OOM.*\n.*fix: Delete keys.*raise `maxmemory`/],
  ['etcd', 'quota-backend-bytes=200000', 9, /why: .*alarm NOSPACE.*\n.*fix: .*`etcdctl alarm disarm`/],
] as const)
  test.skipIf(!(await isEngineInstalled(engine)))(`put says what helps a full ${engine}`, async () => {
    const own = await cluster('--engine', engine, '--nodes', '1', '--config', limit);
    await until('it is full', async () => (await own.say(['put', 'big', 'x'.repeat(100_000)])).exit !== 0);
    const said = await own.say(['put', 'x', '1']);
    expect(said).toMatchObject({ exit, stderr: expect.stringMatching(words) });
    expect(said.stderr).toMatch(/^replab: n1 refuses writes\./);
  });

async function expectListedSettings(replab: Shell, given: readonly string[]): Promise<void> {
  const { engines } = await replab.json<{ engines: { serverSettings: ChangedSetting[] }[] }>(
    'engines',
    'postgres',
  );
  const listed = engines[0]!.serverSettings.filter(({ when }) => !when?.includes('multi-leader'));
  const rows = await (
    await connectAsApp(replab, 'n2')
  ).query(`select lower(name) as name, current_setting(name) as shown,
    setting || coalesce(unit, '') as plain, source in ('configuration file', 'command line') as written from pg_settings`);
  const hidden = rows.filter(
    ({ name, written }) => written === 't' && !listed.some((one) => one.name === name),
  );
  expect(hidden.map(({ name }) => name!).toSorted()).toEqual(given);
  for (const { name, shown, plain } of rows) {
    const value = listed.find((one) => one.name === name)?.value;
    if (value?.startsWith('(') === false) expect([shown, plain], name!).toContain(value);
  }
}

/** The read has the lock of `a` and waits for `b`, when the replay needs `a`. */
async function expectReadSurvivesConflict(replab: Shell): Promise<void> {
  const [locker, leader, standby] = await Promise.all(
    ['n1', 'n1', 'n2'].map((node) => connectAsApp(replab, node)),
  );
  const awaitRow = (sql: string) =>
    until(sql, async () => (await standby!.query(`select from ${sql}`)).length > 0);
  await leader!.query('create table a (i int); create table b (i int)');
  await locker!.query('begin; lock b');
  await leader!.query('insert into a values (1)');
  await replab.ok('wait', 'caught-up');
  const driver = await openPostgresDriver(
    await findPgEndpoint(replab, 'n2'),
    AbortSignal.timeout(longLimitMs),
  );
  atEnd(() => driver.close());
  const reading = driver.readContents(false);
  await awaitRow("pg_stat_activity where wait_event = 'relation' and usename = 'postgres'");
  await locker!.query('lock a; commit');
  const contents = await reading;
  expect(contents).toMatchObject({ unread: [], tables: [{ name: 'a' }, { name: 'b' }] });
  expect([...contents.tables[0]!.rows]).toEqual([[1]]);
  expect(await replab.ok('logs', 'n2')).toContain('conflict with recovery');
}

describe.skipIf(!(await isEngineInstalled('postgres')))('--config on PostgreSQL', () => {
  test('no setting is hidden, and each node keeps its own through a rejoin and a failed start', async () => {
    const text = "it's, \\ #\nport = 1";
    const given = configs(
      'max_standby_streaming_delay=0',
      'n2:work_mem=7MB',
      'Work-Mem=5MB',
      `app.text=${text}`,
      'n1:primary_slot_name=one',
    );
    const replab = await cluster('--engine', 'postgres', '--nodes', '2', ...given);
    const ask = async (node: string, sql: string) =>
      Object.values((await (await connectAsApp(replab, node)).query(sql))[0] ?? {});
    await expectListedSettings(replab, ['max_standby_streaming_delay', 'work_mem']);
    await expectReadSurvivesConflict(replab);

    await ask('n1', "alter system set temp_buffers = '1MB'");
    await ask('n2', "alter system set work_mem = '9MB'");
    await replab.ok('switchover', 'n2');
    await replab.ok('wait', 'converged', '--timeout', longLimit);
    expect(await ask('n2', 'select slot_name from pg_replication_slots')).toEqual(['one']);
    await replab.ok('down', '--keep');
    expect(await replab.run(['up', ...configs('shared_preload_libraries=missing')])).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining('could not access file "missing"'),
    });
    await replab.ok('up', ...configs('geqo=off'));
    const names = ['work_mem', 'temp_buffers', 'app.text', 'geqo'].map(
      (name) => `current_setting('${name}') as "${name}"`,
    );
    expect(await ask('n1', `select ${names.join()}`)).toEqual(['5MB', '1MB', text, 'off']);
  });
});
