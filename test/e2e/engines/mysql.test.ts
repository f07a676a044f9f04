// @module-tag full
import mysql from 'mysql2/promise';
import { describe, expect, test } from 'vitest';
import type { LostReport } from '../../../src/model/lost-report.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { isLinux } from '../../support/missing.ts';
import { atEnd, until } from '../../support/until.ts';
import { cluster, type Shell } from '../replab.ts';
import { listListeningAddresses } from './footprint.ts';
import { isEngineInstalled } from './installed.ts';

/** A driver with its defaults, which fetches no RSA key. */
async function connect({ ok }: Shell, ...words: string[]) {
  const connection = await mysql.createConnection({
    uri: (await ok('url', ...words)).trim(),
    multipleStatements: true,
  });
  connection.on('error', () => {});
  atEnd(() => connection.destroy());
  return connection;
}

function awaitStatus({ ok }: Shell, text: RegExp): Promise<unknown> {
  return until(`status says ${text}`, async () => text.test(await ok('status')));
}

async function readDrops({ say }: Shell) {
  return (JSON.parse((await say(['lost', '--json'])).stdout) as LostReport).dropped!;
}

/** Starts a commit, and resolves when it waits for a follower. */
async function leaveWaiting(shell: Shell, node: string, id: number) {
  const outcome = (await connect(shell, node)).query(`insert into t values (${id})`).then(
    () => 'acknowledged',
    () => 'broken',
  );
  await until(`${node} waits`, async () => {
    const { nodes } = await shell.json<{ nodes: { id: string; pending: number }[] }>('status');
    return nodes.find((one) => one.id === node)!.pending > 0;
  });
  return { outcome };
}

describe.skipIf(!(await isEngineInstalled('mysql')))('MySQL', () => {
  test('transactions that the leader lacks are shown, named as dropped, and discarded only on request', async () => {
    const shell = await cluster('--engine', 'mysql', '--nodes', '2', '--rejoin', 'refuse');
    const { ok, say } = shell;
    const old = await connect(shell, 'n1');
    await old.query(`create table t (id int primary key, v text, j json, check (id > 0), key ((id + 1)));
      create table m (a int) engine = MyISAM; create user app identified by 'x'; create view w as select id from t`);
    expect((await say(['sql', 'create table half (v text); wrong'])).exit).toBe(9);
    expect((await say(['sql', 'insert into m values (1); wrong'])).exit).toBe(9);
    expect((await say(['sql', 'insert into half values (1); wrong'])).exit).toBe(8);
    await ok('wait', 'caught-up');

    // The X plugin would listen on all addresses.
    if (isLinux())
      for (const { pid } of (await shell.json<Snapshot>('status')).nodes)
        expect(listListeningAddresses(pid!)).toEqual(['0100007F']);

    await ok('isolate', 'n1');
    await ok('failover');
    const text = "O'B \\x41 \\ ü\n\0😀";
    await old.query('insert into t values (1, ?, ?)', [text, '{"a": "x\\"y"}']);
    await old.query(`begin; insert into t (id) values (2); savepoint s; insert into t (id) values (9); rollback to s; commit;
      xa start 'x'; insert into t (id) values (8); xa end 'x'; xa prepare 'x'; xa rollback 'x';
      xa start 'x'; insert into t (id) values (3); xa end 'x'; xa prepare 'x'; xa commit 'x';
      xa start 'x'; insert into t (id) values (4); xa end 'x'; xa commit 'x' one phase`);
    await ok('heal');
    await ok('restart', 'n1');
    const gtids = /leader lacks.*: 00000001-[\da-f-]+:\d+-\d+/;
    await awaitStatus(shell, gtids);
    await ok('expect', '$contains(nodes[0].errant, "00000001-")');
    expect(await say(['diff'])).toMatchObject({ exit: 1, stdout: expect.stringMatching(gtids) });
    expect((await readDrops(shell))[0]!.rows.map(({ values }) => values)).toEqual([
      { id: '1', v: text, j: '{"a": "x\\"y"}' },
      ...['2', '3', '4'].map((id) => ({ id, v: null, j: null })),
    ]);
    await ok('set', 'rejoin=discard');
    await awaitStatus(shell, /contents equal/);

    // A follower goes on copying after a write of its own, without an error.
    await expect((await connect(shell, 'n1')).query('delete from m')).rejects.toMatchObject({
      errno: 1290,
    });
    await (await connect(shell, 'n1', '--admin')).query('insert into t (id) values (5)');
    await until('n1 has discarded it', async () => (await ok('events')).match(/rewound/g)?.length === 2);
    expect(await ok('events')).toMatch(/rewound .*errant=00000001-/);
    expect((await ok('events')).match(/asFollower/g)).toHaveLength(1);
    await awaitStatus(shell, /contents equal/);
    expect((await say(['lost'])).stdout).toContain('n1 took a write as a follower, which it has discarded');

    await (await connect(shell, 'n1', '--admin')).query('set sql_log_bin = 0; insert into t (id) values (6)');
    await ok('sql', 'insert into t (id) values (6)');
    await awaitStatus(shell, /halted at .*Duplicate entry '6'/);
    await ok('skip', 'n1');
    await awaitStatus(shell, /contents equal/);
    expect(await ok('log', 'n1')).toMatch(/\(00000002-[\da-f-]+:1\)/);
  });

  test('a follower with half a transaction can take over', async () => {
    const shell = await cluster('--engine', 'mysql', '--nodes', '2');
    const { ok, json } = shell;
    await ok('sql', 'create table t (v text)');
    await ok('wait', 'caught-up');
    await ok('link', 'n1:n2', '--bandwidth', '100KB/s');
    const rows =
      'with recursive s(i) as (select 1 union all select i + 1 from s where i < 900) select repeat(i, 5000) from s';
    await ok('sql', `insert into t ${rows}`);
    const follower = await connect(shell, 'n2');
    await follower.query('set session transaction isolation level read uncommitted');
    const hasRows = async () =>
      ((await follower.query('select 1 from t limit 1'))[0] as unknown[]).length > 0;
    await until('n2 has applied some rows', hasRows);
    await ok('kill', 'n1');
    await ok('failover');
    expect((await json('sql', 'select count(*) from t'))['value']).toBe(0);
  });

  test('a commit that waits for a follower is never acknowledged without one', async () => {
    const shell = await cluster(
      '--engine',
      'mysql',
      '--nodes',
      '2',
      '--sync',
      '1',
      '--on-sync-lost',
      'block',
    );
    const { ok, json } = shell;
    expect(await json('sql', 'create table t (id int primary key)')).toMatchObject({ copies: 2 });
    await ok('isolate', 'n1');
    const atOld = await leaveWaiting(shell, 'n1', 1);
    await ok('failover');
    // This commit waits for n1, which first needs a dump of n2.
    const atNew = await leaveWaiting(shell, 'n2', 2);
    await ok('heal');
    expect([await atOld.outcome, await atNew.outcome]).toEqual(['broken', 'acknowledged']);
    expect(await readDrops(shell)).toMatchObject([{ acknowledged: 'no', rows: [{ values: { id: '1' } }] }]);
    await awaitStatus(shell, /contents equal/);

    await ok('isolate', 'n2');
    const atStop = await leaveWaiting(shell, 'n2', 3);
    await ok('stop', 'n2');
    expect(await atStop.outcome).toBe('broken');
  });
});

for (const [engine, setFilter] of [
  ['mysql', "change replication filter replicate_ignore_table = (replab.replab_kv) for channel ''"],
  ['mariadb', "set global replicate_ignore_table = 'replab.replab_kv'"],
] as const)
  test.skipIf(!(await isEngineInstalled(engine)))(
    `on ${engine}, lost finds a write that a filter of an admin has kept from the next leader`,
    async () => {
      const shell = await cluster('--engine', engine, '--nodes', '2');
      const { ok, say } = shell;
      await (await connect(shell, 'n2', '--admin')).query(`stop replica; ${setFilter}; start replica`);
      await ok('put', 'x', '1');
      // The restart ends the filter, and the gap stays.
      await ok('wait', 'caught-up');
      await ok('restart', 'n2');
      await ok('switchover');
      const { exit, stdout } = await say(['lost', '--json']);
      expect({ exit, ...JSON.parse(stdout) }).toMatchObject({
        exit: 1,
        writes: [{ key: 'x', state: 'missing' }],
        dropped: [{ unknown: expect.stringContaining('replicate_ignore_table') }],
      });
    },
  );
