// @module-tag full
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { ClusterRecord } from '../../../src/cluster/state/cluster-record.ts';
import { mysqlAdmin, MysqlConnection } from '../../../src/engines/mysql-family/connection.ts';
import { keepAdminConnection } from '../../../src/engines/mysql-family/admin.ts';
import { mariadbEngine } from '../../../src/engines/mariadb/mariadb.ts';
import { buildEndpoint } from '../../../src/cluster/servers/drivers/login.ts';
import { connectionEndings } from '../../../src/cluster/servers/drivers/unanswered.ts';
import type { SingleLeaderSnapshot } from '../../../src/modes/single-leader/client/view.ts';
import { longLimit } from '../../support/limits.ts';
import { atEnd, until } from '../../support/until.ts';
import { cluster, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { locateOnlyCluster } from './postgres-access.ts';

function awaitStatus({ ok }: Shell, text: RegExp): Promise<unknown> {
  return until(`status says ${text}`, async () => text.test(await ok('status')));
}

async function select({ json }: Shell, sql: string, node: string): Promise<unknown> {
  return (await json('sql', sql, '--read', node))['value'];
}

/** Snapshot isolation is the default from MariaDB 11.6 on. */
async function expectConcurrentWritesToPass(shell: Shell): Promise<void> {
  const record = JSON.parse(readFileSync(locateOnlyCluster(shell, 'cluster.json'), 'utf8')) as ClusterRecord;
  const { nodes } = await shell.json<SingleLeaderSnapshot>('status');
  const admin = keepAdminConnection({
    endpoint: buildEndpoint(mariadbEngine, record, nodes[0]!.address.client!),
    isAttached: false,
  });
  atEnd(admin.close);
  await admin().ask('SET GLOBAL innodb_snapshot_isolation = ON');
  for (const workload of ['counter', 'append']) {
    const report = await shell.json(
      'load',
      workload,
      ...`--ops 30 --rate max --keys 1 --reads 0% --within ${longLimit}`.split(' '),
    );
    expect(JSON.stringify(report['errors'])).not.toContain('sql-error');
    expect(report['ok']).toBeGreaterThan(0);
  }
}

async function expectRunawayToEnd(shell: Shell): Promise<void> {
  const { exit, document } = await shell.say(['sql', 'select benchmark(1e12, md5(1))', '--timeout', '1s']);
  // On a busy machine, the limit can expire before the statement is sent.
  const { error } = document as { readonly error?: { readonly code: string } };
  expect(exit).toBe(error?.code === 'not-sent' ? 8 : 5);
  const running = `select count(*) from information_schema.processlist where info like 'select benchmark%'`;
  await until('the statement has ended', async () => (await select(shell, running, 'n1')) === 0);
}

/** Leaves the nodes equal. */
async function expectOnlyDataToCount(shell: Shell): Promise<void> {
  const { ok, say } = shell;
  await ok(
    'sql',
    "create table kinds (at timestamp default '2026-02-01', c char(3) default 'é', g geometry default point(1, 2), v int); insert into kinds values (), ()",
  );
  await ok('wait', 'caught-up');
  const { hostname: host, port, password } = new URL((await ok('url', 'n2')).trim());
  const admin = new MysqlConnection({
    host,
    port: Number(port),
    user: mysqlAdmin,
    password,
    database: 'replab',
  });
  atEnd(() => admin.close());
  const settings = Object.entries({
    time_zone: "'+05:00'",
    sql_mode: "'PAD_CHAR_TO_FULL_LENGTH,ANSI'",
    sql_select_limit: '1',
    init_connect: "'set names latin1'",
  });
  await admin.ask(`set ${settings.map(([name, value]) => `global ${name} = ${value}`).join()}`);
  await ok('diff');
  await admin.ask("set sql_log_bin = 0; update kinds set g = st_geomfromtext('point(1 2)', 4326)");
  expect((await say(['diff'])).exit).toBe(1);
  await admin.ask('update kinds set g = default; alter table kinds modify v bigint');
  expect(await say(['diff'])).toMatchObject({
    exit: 1,
    stdout: expect.stringMatching(/kinds .* v +int\S* +bigint/),
  });
  await admin.ask(
    `alter table kinds modify v int; set ${settings.map(([name]) => `global ${name} = default`).join()}`,
  );
  await expectBrokenStreamToReject(admin);
}

/** Ends the connection. The rows before a break must not pass for the whole table. */
async function expectBrokenStreamToReject(admin: MysqlConnection): Promise<void> {
  const rows: unknown[] = [];
  const failing = 'select (select 1 from seq_1_to_2 b where b.seq <= a.seq) from seq_1_to_2 a';
  await expect(admin.stream(failing, (row) => rows.push(row))).rejects.toThrow('more than 1 row');
  expect(rows).toHaveLength(1);
  await expect(admin.stream('select seq from seq_1_to_100000', () => admin.close())).rejects.toThrow(
    connectionEndings.byClient,
  );
}

describe.skipIf(!(await isEngineInstalled('mariadb')))('MariaDB', () => {
  test('semi-synchronous replication falls back in silence, and a failover then loses the write', async () => {
    const shell = await cluster(
      '--engine',
      'mariadb',
      '--nodes',
      '2',
      '--sync',
      '1',
      '--sync-timeout',
      longLimit,
    );
    const { ok, json, say } = shell;
    expect(await json('put', 'kept', '1')).toMatchObject({ copies: 2 });
    await ok('sql', 'create table t (v text); insert into t values (uuid())');
    expect((await say(['sql', 'create table half (v text); wrong'])).exit).toBe(9);
    expect((await say(['sql', 'insert into half values (1); wrong'])).exit).toBe(8);
    await ok('wait', 'caught-up');
    await awaitStatus(shell, /contents equal/);

    await ok('set', 'on-sync-lost=block', 'sync-timeout=50ms', 'write-timeout=2s');
    await ok('isolate', 'n2');
    expect((await say(['put', 'blocked', '1'])).exit).toBe(9);
    await ok('set', 'on-sync-lost=degrade', `write-timeout=${longLimit}`);
    expect(await json('put', 'lost', '1')).toMatchObject({ copies: 1 });
    await until('the fallback is an event', async () => (await ok('events')).includes('sync-degraded'));

    await ok('kill', 'n1');
    await ok('failover');
    await ok('heal');
    await ok('start', 'n1');
    await ok('wait', 'caught-up');
    expect(await ok('events')).toMatch(/n1 +rewound +entries=2/);
    const rows = ['blocked', 'lost'].map((key) => ({ action: 'insert', values: { key, value: '1' } }));
    expect(JSON.parse((await say(['lost', '--json'])).stdout)).toMatchObject({
      dropped: [{ acknowledged: 'perhaps', unknown: null, rows }],
    });
    expect(await select(shell, 'select group_concat(`key`) from replab_kv', 'n1')).toBe('kept');

    // The second leadership of n1 is a branch of its own, also for a client that was connected before it.
    await ok('switchover', 'n1');
    await ok('put', 'later', '1');
    await ok('wait', 'caught-up');
    await awaitStatus(shell, /contents equal/);
    expect(await select(shell, 'select @@gtid_binlog_pos', 'n2')).toMatch(/^0-1025-/);
    expect((await json<SingleLeaderSnapshot>('status')).nodes.map(({ role }) => role)).toEqual([
      'leader',
      'follower',
    ]);
  });

  test('under a statement log, UUID() diverges, and a follower halts until it skips', async () => {
    const shell = await cluster('--engine', 'mariadb', '--nodes', '2', '--log', 'statement');
    const { ok, say } = shell;
    await ok(
      'sql',
      'create table t (id int primary key, v text); insert into t values (1, concat(now(6), rand()))',
    );
    await ok('wait', 'caught-up');
    await awaitStatus(shell, /contents equal/);
    await expectOnlyDataToCount(shell);
    const unsafe = await say(['sql', 'insert into t values (2, uuid())']);
    expect(unsafe.stdout + unsafe.stderr).toContain('Unsafe statement');
    await awaitStatus(shell, /contents diverged/);

    await ok('sql', 'insert into t values (if(@@global.read_only, 1, 3), null)');
    await awaitStatus(shell, /halted at .*Duplicate entry/);
    const troubles = await ok('events', '--name', 'diverged,halted', '--node', 'n2');
    expect(troubles).toMatch(/n2 +diverged[^]*n2 +halted .*Duplicate entry/);
    await ok('skip', 'n2');
    await ok('put', 'after', '1');
    await until(
      'n2 goes on',
      async () => (await select(shell, 'select count(*) from replab_kv', 'n2')) === 1,
    );
    await expectConcurrentWritesToPass(shell);
    await expectRunawayToEnd(shell);
  });

  test('a write on a follower halts it, and begins no epoch', async () => {
    const shell = await cluster('--engine', 'mariadb', '--nodes', '2');
    const { ok, json } = shell;
    await ok('wait', 'caught-up');
    const record = JSON.parse(
      readFileSync(locateOnlyCluster(shell, 'cluster.json'), 'utf8'),
    ) as ClusterRecord;
    const { nodes } = await json<SingleLeaderSnapshot>('status');
    const admin = keepAdminConnection({
      endpoint: buildEndpoint(mariadbEngine, record, nodes[1]!.address.client!),
      isAttached: false,
    });
    atEnd(admin.close);
    await admin().ask('SET SESSION sql_log_bin = 1; CREATE DATABASE own');
    await ok('put', 'a', '1');

    await awaitStatus(shell, /n2 took a write as a follower, and halted/);
    await ok('expect', 'nodes[1].behind > 0 and nodes[1].lag.forked', '--within', longLimit);
    const { branches, health } = await json<SingleLeaderSnapshot>('status');
    expect(branches).toHaveLength(1);
    expect(health.notes).toEqual([]);

    await ok('restart', 'n2');
    await awaitStatus(shell, /n2 took a write as a follower, which it has discarded/);
    expect(await ok('lost')).toMatch(/discarded\napart from that, no acknowledged write is lost/);
  });

  test('in a ring, ids do not collide, updates diverge in silence, and inserts halt', async () => {
    const shell = await cluster('--engine', 'mariadb', '--mode', 'multi-leader', '--topology', 'circular');
    const { ok } = shell;
    await ok('sql', 'create table t (id int auto_increment primary key)', '--at', 'n1');
    await ok('put', 'x', 'old', '--at', 'n1');
    await ok('wait', 'caught-up');

    await ok('isolate', 'n2');
    for (const node of ['n1', 'n2']) {
      await ok('sql', 'insert into t values ()', '--at', node);
      await ok('put', 'x', node, '--at', node);
    }
    await ok('heal');
    await awaitStatus(shell, /contents diverged/);
    expect(await select(shell, 'select group_concat(id order by id) from t', 'n3')).toBe('1,2');
    expect(await select(shell, 'select value from replab_kv', 'n1')).toBe('n2');
    expect(await select(shell, 'select value from replab_kv', 'n2')).toBe('n1');

    // Now the insert of n1 reaches n2 on two ways, and one skip must free both.
    await ok('topology', 'all-to-all');
    await ok('isolate', 'n2');
    for (const node of ['n1', 'n2']) await ok('put', 'y', node, '--at', node);
    await until('n3 has it', async () => (await select(shell, 'select count(*) from replab_kv', 'n3')) === 2);
    await ok('heal');
    const countHalts = async (): Promise<number> =>
      (await ok('conflicts')).match(/n2, from .*Duplicate entry/g)?.length ?? 0;
    await until('both channels of n2 halt', async () => (await countHalts()) === 2);
    await ok('skip', 'n2');
    await ok('put', 'z', '1', '--at', 'n3');
    await until(
      'n2 goes on',
      async () => (await select(shell, 'select count(*) from replab_kv', 'n2')) === 3,
    );
    expect(await countHalts()).toBe(0);
  });
});
