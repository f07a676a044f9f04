// @module-tag full
import pg from 'pg';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ReadGroup } from '../../../src/model/read-report.ts';
import { until } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { startCheckedRun } from './checked-run.ts';
import { isEngineInstalled } from './installed.ts';

const schema = `
  create table users (id int primary key, balance int); insert into users values (1, 100), (2, 100);
  create table orders (id int, item text); create table quiet as select 1 id; create table feed (id int);
  create view mine as select * from users where id = current_setting('app.user')::int;
  create function balance_of(int) returns int language sql as 'select balance from users where id = $1';
  create function sneak() returns int language plpgsql as
    'begin if not pg_is_in_recovery() then delete from quiet; end if; return 1; end';
  create function find_item() returns text language plpgsql as
    'declare t text; begin select item into strict t from orders; return t; exception when no_data_found then return null; end';
  create function "Re set"(int) returns int stable language sql as 'select PG_STAT_RESET(); select 1';
  create operator !! (function = "Re set", rightarg = int); create view hiding as select !! id from users;
  create function built() returns int language plpgsql as $$ begin execute 'select ' || 1; return 1; end $$;
  create function gate() returns int language sql as 'select pg_advisory_xact_lock(8); select 1' set lock_timeout = 0;
  create materialized view frozen as table quiet; create materialized view sums as select sum(balance) from users;
  create materialized view unfilled as table quiet with no data;
  create view over_sums as table sums; create sequence numbers; create table keyless (id int, note text);
  create materialized view stamp as select now() as at;
  create function find_stamp() returns text language plpgsql as
    'declare t text; begin select at into t from stamp; perform 1 / 0; exception when others then return t; end';
  create extension file_fdw; create server files foreign data wrapper file_fdw;
  create foreign table far (id int) server files options (filename '/dev/null');
  create extension dblink; create view linked as select * from dblink('other', 'select 1') as t (id int) limit 0;
  select lo_from_bytea(7, 'a');
  create schema other; create table other.users as table users;
  create role app; create table notes (id int); alter table notes enable row level security;
  grant select on all tables in schema public to app;`;

const pay = 'update users set balance = balance - $1 where id = 1';
const gated = 'select gate(), now(), balance from users where id = $1';
const old = 'the replica gave balance = 100; the leader had 90';
const varying = 'its answer changes each time, also at the leader';
const unrefreshed = 'it reads a materialized view, and the replica may lack a refresh';
const absent = 'the replica gave no row; the leader had 1 row';

/** Statements for one session, and the finding about the last one. */
// prettier-ignore
const cases: readonly (readonly [statements: readonly string[], list?: string, detail?: string])[] = [
  [['select balance from users where id = 1'], 'stale', old],
  [['select now(), random(), balance from users'], 'stale', old],
  [['select balance_of(1) balance'], 'stale', old],
  [['table orders'], 'stale', absent],
  [['copy orders to stdout'], 'stale', absent],
  [['set "app.user" = 1', 'table mine'], 'stale', old],
  [['begin', 'set transaction isolation level repeatable read', 'table users'], 'stale', old],
  [['select pg_advisory_lock(7), balance from users'], 'stale', old],
  [['select find_item() item'], 'stale', 'the replica gave item = null; the leader had lamp'],
  [["select encode(lo_get(7), 'escape') file"], 'stale', 'the replica gave file = a; the leader had b'],
  [['select id from users order by balance desc, id'], 'unjudged', 'the leader gave another order: it is stale, or its ORDER BY has ties'],
  [['select id, json_build_array(now(), balance) from users'], 'unjudged', 'its answer changes each time, also at the leader'],
  [["select id, now() - balance * interval '1s' as now from users"], 'unjudged', varying],
  [['select id, now(), random() * balance from users'], 'unjudged', varying],
  [['select id, now() from quiet union all select id, to_timestamp(random() + balance) from users'], 'unjudged', varying],
  [['table sums'], 'unjudged', unrefreshed],
  [['table over_sums'], 'unjudged', unrefreshed],
  [['select last_value from numbers'], 'unjudged', 'it reads a sequence, and a replica has other values of it'],
  [['set "app.user" = 1', "select 1 from users where id::text = current_setting('app.' || 'user', true) and balance < 100"], 'unjudged', 'it computes the name of a setting, so the leader may lack its value'],
  [["select pg_sequence_last_value('numbers')"], 'unjudged', 'it uses the function pg_sequence_last_value, which could change the leader'],
  [['table unfilled'], 'failed', 'materialized view "unfilled" has not been populated'],
  [['select id, note from keyless group by id'], 'failed', 'column "keyless.note" must appear in the GROUP BY clause or be used in an aggregate function'],
  [['table frozen']],
  [['select id, current_timestamp as "a, b", random() r from users where id = 2']],
  [['table hiding'], 'unjudged', 'it uses the function pg_stat_reset, which could change the leader'],
  [['select built() from users'], 'unjudged', 'it uses the function built, which could change the leader'],
  [['select id from users order by id']],
  [['select now(), * from users where id = 2']],
  [['select id from users order by random()']],
  [['select random() from quiet']],
  [['begin', 'select id from users', 'select pg_last_wal_replay_lsn() from quiet']],
  [['set search_path = other', 'select * from users']],
  [['set "app.user" = 2', 'select * from mine']],
  [['set role app', "set timezone = 'Asia/Tokyo'", 'select user, to_timestamp(id) from users']],
  [["set client_encoding = 'LATIN1'", 'select chr(233), id from users']],
  [['table nowhere']],
  [['delete from users']],
  [['table added'], 'failed', 'relation "added" does not exist'],
  [['select 1 / count(*) from orders'], 'failed', 'division by zero'],
  [['select * from feed'], 'allowed', absent],
  [['set role app', 'table notes'], 'unjudged', 'row-level security filters its rows'],
  [['begin', 'declare q cursor for table quiet', 'fetch all from q', 'declare c cursor for table users'], 'unjudged', 'it reads through a cursor'],
  [['prepare p as table users', 'execute p'], 'unjudged', 'it runs a statement of PREPARE'],
  [['select pg_is_in_recovery(), id from users'], 'unjudged', 'its answer depends on the server that gives it'],
  [['select random() from users'], 'unjudged', 'its answer changes each time, also at the leader'],
  [['set default_transaction_read_only = off', 'select sneak() from users'], 'unjudged', 'the leader could not repeat it: cannot execute DELETE in a read-only transaction'],
];

async function connect(url: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: new URL(url).href }).on('error', () => {});
  onTestFinished(() => client.end());
  await client.connect();
  return client;
}

const awaitTrue = (client: pg.Client, condition: string) =>
  until(condition, async () => (await client.query(`select where ${condition}`)).rowCount);

/** Runs statements in both protocols and as one query, and returns what the client sees of them. */
async function play(client: pg.Client, statements: readonly string[]): Promise<unknown[]> {
  const seen: unknown[] = [];
  for (const [texts, queryMode] of [
    [statements],
    [statements, 'extended'],
    [[statements.join('; ')]],
  ] as const) {
    for (const text of [...texts, 'rollback', 'discard all'])
      await client.query({ text, queryMode } as pg.QueryConfig).then(
        (results) => seen.push([results].flat().map(({ command, rows }) => [command, rows.length])),
        (error: unknown) => seen.push([String(error), (error as pg.DatabaseError).position]),
      );
  }
  return seen;
}

async function startRun(accepted = '', ...flags: string[]) {
  const run = await startCheckedRun('postgres', schema, accepted, flags);
  return {
    ...run,
    password: new URL(run.urls[0]!).password,
    connectBoth: () => Promise.all([connect(run.urls[0]!), connect(run.urls[1]!)]),
  };
}

describe.skipIf(!(await isEngineInstalled('postgres')))('run --check stale-reads', () => {
  test('names the wrong reads and no right one, also after a reset and a new leader', async () => {
    const { own, connectBoth, end } = await startRun();
    let [leader, replica] = await connectBoth();
    const direct = await connect((await own.ok('url', 'n2', '--direct')).trim());

    await awaitTrue(direct, "current_setting('recovery_min_apply_delay') = '1h'");

    // At the leader, this transaction would not see the writes either.
    await replica.query('begin isolation level repeatable read; table quiet');
    await leader.query(pay, [10]);
    await leader.query(
      "refresh materialized view sums; refresh materialized view unfilled; select nextval('numbers'), nextval('numbers')",
    );
    await leader.query("select lo_put(7, 0, 'b')");
    await leader.query("insert into feed values (1); insert into orders values (1, 'lamp')");
    await leader.query(
      'insert into notes values (1); insert into other.users values (3, 0); delete from other.users where id = 3',
    );
    await leader.query(
      'insert into users values (3, 0); create table added (); alter table keyless add primary key (id)',
    );
    await leader.query('delete from users where id = 3');
    await replica.query('select balance as before from users; commit');

    for (const [statements] of cases)
      expect(await play(replica, statements)).toEqual(await play(direct, statements));
    const prepared = { name: 'p', text: 'select balance from users where id = $1', binary: true };
    for (const id of [2, 1, 2]) await replica.query({ ...prepared, values: [id] });
    const traces = "select count(*)::int locks, (table quiet) from pg_locks where locktype = 'advisory'";
    expect((await leader.query(traces)).rows).toEqual([{ locks: 0, id: 1 }]);

    // A write comes between the two runs at the leader.
    for (const id of [1, 2]) {
      await leader.query('select pg_advisory_lock(8)');
      const read = replica.query(gated, [id]);
      await awaitTrue(leader, 'exists (select from pg_locks where not granted)');
      await leader.query(
        `update users set balance = 0 where id = ${id}; commit; select pg_advisory_unlock(8)`,
      );
      await read;
    }

    await own.ok('heal');
    await own.ok('wait', 'caught-up');
    await replica.query('select balance as replayed from users');
    await own.ok('reset');
    await own.ok('heal');
    await own.ok('switchover', 'n2');
    await own.ok('wait', 'caught-up');
    await own.ok('lag', 'n1', '--pause');
    [leader] = await connectBoth();
    replica = await connect((await own.ok('url', 'n1')).trim());
    await awaitTrue(replica, 'pg_is_wal_replay_paused()');
    await own.ok('sql', 'update users set balance = 0');
    await replica.query('select balance as of_others from users');
    await leader.query('insert into orders values (2)');
    await replica.query('select item from orders');

    const { exit, json, page } = await end();
    const { stale, failed, unjudged, allowed } = json.staleReads;
    const found = Object.entries<readonly ReadGroup[]>({ stale, failed, unjudged, allowed }).flatMap(
      ([list, groups]) =>
        groups.map(({ statement, detail, times }) => `${statement}: ${list} ${times}: ${detail}`),
    );
    expect(found.toSorted()).toEqual(
      [
        ...cases.flatMap(([texts, list, detail]) => (list ? [`${texts.at(-1)}: ${list} 3: ${detail}`] : [])),
        `${gated}: stale 1: ${old}`,
        `${prepared.text}: stale 1: ${old}`,
        `select item from orders: stale 1: ${absent}`,
      ].toSorted(),
    );
    expect([0, 3, -1].map((at) => stale.at(at))).toMatchObject([
      { nodes: ['n2'], missed: [{ statement: pay }, { statement: 'delete from users where id = 3' }, {}] },
      { missed: [{ statement: "insert into orders values (1, 'lamp')" }] },
      { nodes: ['n1'], missed: [{ statement: 'insert into orders values (2)' }] },
    ]);
    expect(exit).toBe(1);
    expect(json).toMatchObject({
      outcome: 'violated',
      commandExit: 0,
      staleReads: { unusedPatterns: ['typo'], unread: [] },
    });
    expect(page).toContain('select item from orders');
  });

  test('tells repeats at the leader and open transactions from stale reads, and accepts the rest', async () => {
    const read = (name: string) => `select balance ${name} from users where id <= $1`;
    const { own, password, connectBoth, end } = await startRun(
      `version: 1\nstale-reads:\n- {statement: ${read('fixed')}, result: stale}`,
      '--accept',
    );
    const [[leader, replica], [frozen]] = [await connectBoth(), await connectBoth()];
    const ask = async (name: string, ...clients: pg.Client[]) => {
      for (const client of clients) await client.query({ name, text: read(name), values: [1] });
    };
    await awaitTrue(replica, "current_setting('recovery_min_apply_delay') = '1h'");
    await frozen.query('begin isolation level repeatable read; table quiet');
    await leader.query(pay, [10]);
    await ask('fixed', replica);
    await leader.query('/* again */ SELECT balance fixed from users where id<=1');
    await ask('twice', replica, replica, leader);
    await ask('early', leader, replica);
    await ask('frozen', replica, frozen);
    const [tenant] = await connectBoth();
    await tenant.query('set search_path = other, public');
    await ask('tenant', replica, tenant);
    await ask('used', replica);
    await leader.query('create table invoices (n int); insert into invoices values (100)');
    await ask('used', leader, replica);
    await leader.query('begin; insert into invoices values (100)');
    await ask('used', leader);
    await leader.query('commit');
    await replica.query(`${read('other')} /*a ${password}*/`, [1]);
    await replica.query(`-- b\n${read('other')}`, [2]);
    await leader.query(read('other'), [3]);
    await ask('written', replica);
    await leader.query('begin');
    await leader.query(pay, [10]);
    await ask('written', leader);
    await leader.query('savepoint s');
    await leader.query('select sneak()');
    await replica.query('begin; table quiet; table orders; commit');
    await leader.query('rollback to s');
    await replica.query('table quiet');
    await leader.query('commit');
    await ask('written', leader);
    await ask('undone', replica);
    await own.ok('reset');
    await own.ok('sql', 'update users set balance = 0');
    await ask('undone', (await connectBoth())[0]);

    const { exit, json, page, accepted } = await end();
    const stale = (name: string) => ({ acceptAs: read(name), result: 'stale', times: 1 });
    const callers = [
      { comment: '/*a …*/', parameters: [["'1'"]] },
      { comment: '-- b', parameters: [["'2'"]] },
    ];
    expect(json.staleReads).toMatchObject({
      recovered: [{ statement: read('fixed') }, { statement: read('twice'), times: 1 }],
      accepted: [
        ...['twice', 'early', 'frozen', 'tenant'].map(stale),
        { callers },
        ...['written', 'undone'].map(stale),
        { acceptAs: read('used'), result: 'not judged', times: 2 },
        { statement: 'table quiet', result: 'uncommitted', times: 1 },
      ],
      acceptedFile: { added: 9, gone: [{ statement: read('fixed') }] },
    });
    expect([exit, accepted.match(/statement:/g)?.length, page.includes(password)]).toEqual([0, 9, false]);
  });

  test('a read that is polled until it is fresh recovers, and a failed command keeps its exit code', async () => {
    const { own, connectBoth, end } = await startRun();
    const [leader, replica] = await connectBoth();
    const poll = '(select min(balance) = 90 from users)';
    await awaitTrue(replica, "current_setting('recovery_min_apply_delay') = '1h'");
    await leader.query(pay, [10]);
    await replica.query('table users');
    const isFresh = async () =>
      (await replica.query<{ fresh: boolean }>(`select ${poll} fresh`)).rows[0]!.fresh;
    expect([await isFresh(), await isFresh()]).toEqual([false, false]);
    await own.ok('heal');
    await until('a fresh read', isFresh);
    expect(await end(255)).toMatchObject({
      exit: 255,
      json: {
        commandExit: 255,
        staleReads: {
          stale: [{ statement: 'table users' }],
          recovered: [{ statement: `select ${poll} fresh` }],
        },
      },
    });
  });

  test.for([
    [['--check', 'stale-reads'], 2, 'stale reads not decided'],
    [[], 0, 'warning'],
  ] as const)(
    'with %j, data that change without a commit of the program give exit %i',
    async ([flags, code, word]) => {
      const { own, connectBoth, end } = await startRun('', ...flags);
      const [leader, replica] = await connectBoth();
      await awaitTrue(replica, "current_setting('recovery_min_apply_delay') = '1h'");
      // A standby delays only commits. Without an earlier one, it would replay the lock of the refresh, and block the read.
      await own.ok('sql', 'insert into feed values (1)');
      await leader.query('refresh materialized view stamp');
      for (const text of ['table stamp', 'select find_stamp()', 'table far', 'table linked', 'table frozen'])
        await replica.query(text);
      const { exit, json } = await end();
      expect([exit, json.staleReads.commits]).toEqual([code, 0]);
      expect(json).toMatchObject({ readVerdict: expect.stringMatching(`^${word}: 4 of .* may be stale`) });
      expect(json.staleReads.unjudged.map(({ statement }) => statement)).toEqual([
        'table stamp',
        'select find_stamp()',
        'table far',
        'table linked',
      ]);
    },
  );

  test('passes a program that reads at no replica, and warns even with --quiet', async () => {
    const flags = ['--quiet', '--engine', 'postgres', '--nodes', '2', '--check', 'stale-reads'];
    const { exit, stderr } = await shell().say(['run', ...flags, '--', 'replab', 'url']);
    expect([exit, stderr]).toEqual([
      0,
      expect.stringContaining('nothing to judge: no read went to a replica'),
    ]);
  });

  test('is named as not tried without --lag, if the program has used a replica', async () => {
    const connectToReplica = `const c = new (require('pg').Client)(process.env.REPLICA_URL || process.exit(9)); c.connect().then(() => c.end())`;
    const program = [process.execPath, '-e', connectToReplica];
    expect(
      await shell().run(['run', '--engine', 'postgres', '--nodes', '2', '--', ...program]),
    ).toMatchObject({
      exit: 0,
      stderr: expect.stringMatching(/not tried .*--lag/),
    });
  });
});

test('--lag checks no reads on an engine that cannot, so --accept is refused', async () => {
  const words = ['run', '--quiet', '--nodes', '2', '--lag', '1s'];
  expect(await shell().run([...words, '--', 'sh', '-c', 'replab url; exit 42'])).toMatchObject({
    exit: 42,
    stderr: expect.stringMatching(/replab: sh ended with exit 42 .*\n$/),
  });
  expect(await shell().run([...words, '--accept', '--', 'true'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('--accept has no results'),
  });
});

test.each([[[]], [['--engine', 'postgres', '--log', 'logical']]])(
  'the check refuses %j before the start',
  async (flags) => {
    const { exit, stderr } = await shell().say(['run', ...flags, '--check', 'stale-reads', '--', 'true']);
    expect([exit, stderr]).toEqual([3, expect.stringContaining('needs --engine postgres')]);
  },
);
