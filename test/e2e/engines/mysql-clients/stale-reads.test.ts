// @module-tag full
import mysql from 'mysql2/promise';
import { expect, onTestFinished, test } from 'vitest';
import type { ReadGroup } from '../../../../src/model/read-report.ts';
import { startCheckedRun } from '../checked-run.ts';
import { describeEngines } from './engines.ts';

const schema = `
  create table users (id int primary key, balance int, seen timestamp(6) default '2020-01-01', ratio double default 0.5);
  insert into users (id, balance) values (1, 100), (2, 100);
  create table orders (id int, item text); create table quiet (id int); insert into quiet values (1);
  create table feed (id int); create table calls (id int); create table 2fa (id int); create table old (id int) engine = MyISAM;
  create table files (body longtext); insert into files values (concat(repeat('x', 100000), 'a'));
  create view rich as select id, balance from users;
  create view mine as select id from users where user() like 'replab%';
  create function balance_of(n int) returns int reads sql data return (select balance from users where id = n);
  create function guarded() returns int reads sql data return get_lock('job', 0) + (select count(*) from users);
  create function sneak() returns int begin if not @@read_only then delete from quiet; end if; return 1; end;
  create procedure show_users() select * from users; create procedure show_quiet() select * from quiet;
  create table audit (id int); create table unnamed (id int);
  create trigger noted after insert on orders for each row insert into audit values (new.id);
  create database other; create table other.users as select * from users; create table other.notes (id int);
  create user reader identified by 'pw'; grant select on app.* to reader;`;

const pay = 'update users set balance = balance - ? where id = 1';
const old = 'the replica gave balance = 100; the leader had 90';
const absent = 'the replica gave no row; the leader had 1 row';
const varying = 'its answer changes each time, also at the leader';
const long = `select balance from (select 1 from quiet where id not in (${'0, '.repeat(9000)}0)) q, users where id = 1`;

/** Statements for one session, and the finding about the last one. */
// prettier-ignore
const cases: readonly (readonly [statements: readonly string[], list?: string, detail?: string])[] = [
  [['select balance from users where id = 1'], 'stale', old],
  [['select now(), now(6), rand(), ratio, seen, balance from `users`'], 'stale', old],
  [['select balance_of(1) balance'], 'stale', old],
  [['select * from rich'], 'stale', old],
  [['select * from orders'], 'stale', absent],
  [['select * from calls'], 'stale', absent],
  [['select * from 2fa'], 'stale', absent],
  [['select * from old'], 'stale', absent],
  [['select * from other.notes'], 'stale', absent],
  [["set sql_mode = 'ANSI_QUOTES'", 'select "balance" from "users"'], 'stale', old],
  [['begin', 'select 1', 'select balance, id from users'], 'stale', old],
  [['select body from files'], 'stale', 'the replica gave another value of body than the leader'],
  [[long], 'stale', old],
  [['select * from feed'], 'allowed', absent],
  [['select * from added'], 'failed', "Table 'app.added' doesn't exist"],
  [['select id from users order by balance desc, id'], 'unjudged', 'the leader gave another order: it is stale, or its ORDER BY has ties'],
  [['select id, now(), rand() * balance from users'], 'unjudged', varying],
  [['select @@server_id, id from users'], 'unjudged', 'its answer depends on the server that gives it'],
  [['set @id = 1', 'select balance from users where id = @id'], 'unjudged', 'it uses a variable of its session'],
  [['select balance into @b from users where id = 1'], 'unjudged', 'it gives its result to a variable or a file'],
  [['set @b = balance_of(1)'], 'unjudged', 'it gives its result to a variable or a file'],
  [['select guarded()'], 'unjudged', 'it takes a named lock, or could change the leader in another way'],
  [['select sneak() from users']],
  [['call show_users()'], 'unjudged', 'it calls a procedure'],
  [['create temporary table orders (a int)', 'select a from orders'], 'unjudged', 'it reads a temporary table'],
  [['call show_quiet()'], 'unjudged', 'it calls a procedure'],
  [['select sql_calc_found_rows id from users limit 1'], 'unjudged', 'it counts rows for FOUND_ROWS(), which replab cannot compare'],
  [['select ifnull(item, "") from orders where item <> ""'], 'stale', absent],
  [['select * from audit'], 'stale', absent],
  [['select * from unnamed'], 'unjudged', `${absent}; it lacked writes of the program, but none that names these tables`],
  [['select @@server_id, connection_id(), concat(@@port, 1), upper(@@port)']],
  [['select hex(rand()), @id'], ],
  [['select now(), now(6) `a, b`, uuid(), users.* from users where id = 2']],
  [['select id from users order by rand()']],
  [['select id from mine']],
  [['use other', 'select * from users']],
  [["set time_zone = '+09:00', div_precision_increment = 9, sql_select_limit = 1", 'select seen, id / 7 from users']],
  [['set names latin1', "select _utf8mb4 x'c3a9', id from users"]],
  [['select id from users', 'select found_rows() seen']],
  [["select id, 1 + 'a' from users", 'select @@warning_count seen']],
  [['select * from nowhere']],
  [['delete from users']],
];

async function connect(uri: string): Promise<mysql.Connection> {
  const client = await mysql.createConnection({
    uri: new URL(uri).href,
    multipleStatements: true,
    allowPublicKeyRetrieval: true,
  });
  onTestFinished(() => client.destroy());
  return client.on('error', () => {});
}

/** Runs statements in both protocols and as one query, and returns what the client sees of them. */
async function play(url: string, statements: readonly string[]): Promise<unknown[]> {
  const seen: unknown[] = [];
  for (const [texts, isPrepared] of [[statements], [statements, true], [[statements.join('; ')]]] as const) {
    const client = await connect(url);
    for (const text of texts)
      await (isPrepared && !/^(?:use|begin)/.test(text) ? client.execute(text) : client.query(text)).then(
        ([rows]) => seen.push(text.endsWith(' seen') && texts.length > 1 ? rows : [rows].flat(2).length),
        (error: unknown) => seen.push(String(error)),
      );
    await client.end();
  }
  return seen;
}

const describeGroups = (lists: Record<string, readonly ReadGroup[]>) =>
  Object.entries(lists)
    .flatMap(([list, groups]) =>
      groups.map(
        ({ statement, detail, times }) =>
          `${statement.slice(0, 90)}: ${list} ${times}: ${detail.replace(/\.$/, '')}`,
      ),
    )
    .toSorted();

await describeEngines('run --check stale-reads on', (engine) => {
  test('names the wrong reads and no right one, also after a reset and a new leader', async () => {
    const { own, urls, end } = await startCheckedRun(engine, schema);
    const [leaderUrl, replicaUrl] = urls as [string, string];
    let [leader, replica] = [await connect(leaderUrl), await connect(replicaUrl)];
    const direct = (await own.ok('url', 'n2', '--direct')).trim();

    const frozen = await connect(replicaUrl);
    await frozen.query('set autocommit = 0; select * from quiet');
    await leader.execute(pay, [10]);
    await leader.query(`insert into feed values (1); insert into orders values (1, 'lamp'); insert into \`2fa\` values (1);
      insert into old values (1); insert into calls values (1); insert into other.notes values (1); update files set body = replace(body, 'a', 'b');
      create table added (id int)`);
    await own.ok('sql', 'insert into unnamed values (1)');
    await frozen.query('select balance frozen from users');
    await frozen.query('commit');

    for (const [statements] of cases)
      expect(await play(replicaUrl, statements)).toEqual(await play(direct, statements));
    const prepared = 'select balance from users where id = ? and seen < ? and ? is null and ratio < ?';
    for (const id of [2, 1, 2]) await replica.execute(prepared, [id, new Date(), null, 0.75]);
    const reader = await connect(replicaUrl.replace(/\/\/.*@/, '//reader:pw@'));
    await reader.query('select balance theirs from users; select * from mine');
    expect((await leader.query("select is_free_lock('job') free, id from quiet"))[0]).toMatchObject([
      { id: 1 },
    ]);

    const fallback = 'select item from orders where id = ?';
    for (const client of [replica, leader]) await client.execute(fallback, [1]);
    await leader.query('begin; insert into quiet values (2)');
    await replica.query('select count(*) from quiet');
    await leader.query('rollback');
    await replica.query('select max(id) from quiet');

    const [explained, relaxed] = [await connect(replicaUrl), await connect(replicaUrl)];
    await explained.query('begin; explain select * from users where id = 1');
    await relaxed.query('begin; set session transaction isolation level read committed; select * from quiet');
    await own.ok('heal');
    await own.ok('wait', 'caught-up');
    await replica.query('select balance replayed, @id from users');
    await explained.query('select balance explained from users');
    await relaxed.query('select balance relaxed from users');
    await own.ok('reset');
    await own.ok('heal');
    await own.ok('switchover', 'n2');
    await own.ok('wait', 'caught-up');
    await own.ok('lag', 'n1', '--pause');
    [leader, replica] = [await connect(leaderUrl), await connect((await own.ok('url', 'n1')).trim())];
    await own.ok('sql', 'update users set balance = 0');
    await replica.query('select balance of_others from users');
    await leader.query('insert into orders (id) values (2)');
    await replica.query('select item from orders');

    const { exit, json } = await end();
    const { stale, failed, unjudged, allowed, recovered, uncommitted } = json.staleReads;
    expect(describeGroups({ stale, failed, unjudged, allowed, recovered, uncommitted })).toEqual(
      [
        ...cases.flatMap(([texts, list, detail]) =>
          list ? [`${texts.at(-1)!.slice(0, 90)}: ${list} 3: ${detail}`] : [],
        ),
        `select balance frozen from users: unjudged 1: ${old.replace('balance', 'frozen')}; but its transaction took its snapshot before a write to its tables, and misses that write without any lag`,
        `${prepared}: stale 1: ${old}`,
        ...['explained', 'relaxed'].map(
          (name) => `select balance ${name} from users: stale 1: ${old.replace('balance', name)}`,
        ),
        `select balance theirs from users: stale 1: ${old.replace('balance', 'theirs')}`,
        'select * from mine: unjudged 1: its answer depends on its user, whose password replab lacks',
        `${fallback}: recovered 1: ${absent}`,
        'select count(*) from quiet: uncommitted 1: an open transaction of the program had written to its tables',
        `select item from orders: stale 1: ${absent}`,
      ].toSorted(),
    );
    expect([0, -1].map((at) => stale.at(at))).toMatchObject([
      { nodes: ['n2'], missed: [{ statement: pay }] },
      { nodes: ['n1'], missed: [{ statement: 'insert into orders (id) values (2)' }] },
    ]);
    expect(recovered[0]!.callers).toMatchObject([{ parameters: [['1']] }]);
    expect([exit, json.staleReads.unread]).toEqual([1, []]);
  });
});
