import { batch, bind, execute, flush, int, join, message, parse, query, sync, unsynced } from './talk.ts';

/** A text is a Query. Bytes are answered by one ReadyForQuery, unless a pair names the replies to wait for. */
export type Step = string | Uint8Array | readonly [bytes: Uint8Array, awaited: string];

export const schema = `
  create table t (a int primary key);
  create table later (a int unique deferrable initially deferred);
  create table log (a int) partition by list (a);
  create table log1 partition of log default;
  create view v as select count(*) from t;
  create function pay(n int) returns int language sql as 'insert into public.t values (n) returning a';
  create function tell() returns trigger language plpgsql as $$ begin raise notice 'late'; return null; end $$;
  create constraint trigger tell after insert on later initially deferred for each row execute function tell();
  create procedure twice() language plpgsql as $$ begin perform pay(1); commit; perform pay(2); end $$;
  create role app; create role blind;
  grant all on t to app, blind;
  revoke execute on function pg_lock_status from public; grant execute on function pg_lock_status to app;
  create schema odd;
  create table odd.pg_class (a int);
  create function odd.never(oid, oid) returns bool language sql as 'select false';
  create operator odd.= (function = odd.never, leftarg = oid, rightarg = oid);
  create function odd.pg_backend_pid() returns int language sql as 'select 0';`;

export const put = (n: number) => `insert into t values (${n})`;
const wrote = (...numbers: number[]) => numbers.map((n) => `t: ${put(n)}`);
const rows = (text: string) => message('d', Buffer.from(text));
const done = message('c');
const copy = 'copy t from stdin';
const clash = 'insert into later values (1), (1)';
const call = (oid: number, n: number) =>
  message('F', int(oid), Buffer.of(0, 1, 0, 1, 0, 1), int(4), int(n), 2);
const [loCreate, loUnlink] = [715, 964];

type Case = readonly [name: string, steps: readonly Step[], commits: readonly string[]];

/** Each of these runs in both protocols. */
// prettier-ignore
const statements: readonly (readonly [string, string[], string[]])[] = [
  ['autocommit', [put(1), 'table t', put(1), put(2)], wrote(1, 2)],
  ['a transaction', ['begin', 'set transaction isolation level serializable', 'table t', put(1), put(2), '/* ; */ END'], wrote(1)],
  ['a rollback', ['begin', put(1), 'rollback', 'commit'], []],
  ['a failed transaction', ['begin', put(1), put(1), 'select 1', 'commit'], []],
  ['savepoints', ['begin', 'savepoint s', 'insert into log values (1)', 'select 1/0', 'rollback to s', put(1), 'commit'], wrote(1)],
  ['a write that a savepoint takes back', ['begin', 'savepoint s', put(1), 'rollback work to s', 'commit'], []],
  ['chains', ['begin', put(1), 'commit and chain', put(2), 'rollback and chain', put(3), 'commit work and no chain'], wrote(1, 3)],
  ['a function', ['begin', 'select count(*) from t', 'select pay(1)', 'commit'], ['t: select pay(1)']],
  ['WITH and EXPLAIN', [`with w as (${put(1)}) select 1`, `explain (costs off) ${put(2)}`], [`t: with w as (${put(1)}) select 1`]],
  ['locks without a write', [put(1), 'select * from t for update', 'delete from t where a = 2', 'lock t'], wrote(1)],
  ['temporary tables and DDL', ['create temp table x (a int)', 'insert into x values (1)', 'truncate x', 'vacuum t', 'drop table x'], []],
  ['TRUNCATE and partitions', ['truncate t', 'insert into log values (1)'], ['t: truncate t', 'log,log1: insert into log values (1)']],
  ['TRUNCATE without its tag', ["do 'begin truncate t; end'", "do 'begin lock t; create table x (a int primary key); end'", 'drop table x'], ["t: do 'begin truncate t; end'"]],
  ['a deferred constraint', [clash, 'table pg_prepared_statements', 'begin', clash, 'commit'], []],
  ['a notice at the commit', ['insert into later values (1)'], ['later: insert into later values (1)']],
  ['DO', ['do $$ begin null; end $$', "do 'begin perform pay(1); end'"], ["t: do 'begin perform pay(1); end'"]],
  ['a procedure that commits', ['call twice()', 'call twice()'], ['?: call twice()']],
  ['two phases', ['begin', put(1), "prepare transaction 'x'", "commit prepared 'x'", "commit prepared 'x'"], ["?: commit prepared 'x'"]],
  ['PREPARE in SQL', [`prepare "P" as ${put(1)}`, 'begin', 'execute "P"', 'deallocate all', 'commit'], [`t: prepare "P" as ${put(1)}`]],
  ['DISCARD ALL', [put(1), 'discard all', put(2), 'table pg_prepared_statements'], wrote(1, 2)],
  ['notifications', ['listen c', "select pg_notify('c', 'x'), pay(1)", 'notify c'], ["t: select pg_notify('c', 'x'), pay(1)"]],
  ['roles', ['set role app', put(1), 'set role blind', put(2), 'table t'], [...wrote(1), `?: ${put(2)}`]],
  ['a search_path that hides the catalog', ['set search_path = odd, pg_catalog', 'insert into pg_class values (1)'], ['odd.pg_class: insert into pg_class values (1)']],
  ['empty and wrong texts', ['', ';', '-- x', 'selec', "select 'x", 'select /* x', 'select nope'], []],
  ['long results', ["select pay(1), repeat('x', 200000)", 'select generate_series(1, 9000)', 'copy t to stdout'], ["t: select pay(1), repeat('x', 200000)"]],
  ['cursors', ['declare c cursor with hold for select 1', 'fetch c', 'declare d cursor for select 1'], []],
];

// prettier-ignore
export const cases: readonly Case[] = [
  ...statements.flatMap(([name, texts, commits]): Case[] => [
    [`${name}, simple`, texts, commits],
    [`${name}, extended`, texts.map((sql) => batch(sql)), commits],
  ]),
  ['several statements', [`${put(1)}; ${put(2)};`, `${put(3)}; ${put(3)}`, `${put(4)}; vacuum`], wrote(1)],
  ['several transactions', [`begin; ${put(1)}; commit; ${put(2)}; commit; ${put(3)}; rollback; ${put(4)}`], wrote(1, 2, 4)],
  ['a late BEGIN', [`${put(1)}; begin; ${put(2)}`, `commit; begin; ${put(3)}`, 'commit'], wrote(1, 3)],
  ['a syntax error after a COMMIT', [`${put(1)}; commit; selec`, 'begin', `${put(2)}; commit; selec`, 'commit'], []],
  ['the position of an error', [`select 'äö😀'; ${put(1)}; commit; select nope; ${put(2)}`], wrote(1)],
  ['statements that need a BEGIN', [`${put(1)}; savepoint s`, `${put(1)}; commit and chain`], []],
  ['a text that mends a failed transaction', ['begin; savepoint s; select 1/0', `rollback to s; ${put(1)}; commit`], wrote(1)],
  ['COMMIT inside quotes', [`${put(1)}; select ';commit;', $a$;commit;$a$, e'\\';commit;' as ";commit;" /* /* */ ;commit; */`], wrote(1)],
  ['old quoting', ['set standard_conforming_strings = off; set escape_string_warning = off', `${put(1)}; commit; select '\\';commit;'`], wrote(1)],
  ['the body of a function', [`create function pg_temp.f() returns int begin atomic select 1 as end; end; ${put(1)}; end`], wrote(1)],
  ['LATIN1', ["set client_encoding = 'latin1'", query(Buffer.from("select pay(1), 'ä§'; commit; select nope", 'latin1'))], ["t: select pay(1), 'ä§'"]],
  ['a pipeline of queries', [[join(query(put(1)), query(put(1)), batch(put(2)), query(put(3))), 'ZZZZ']], wrote(1, 2, 3)],
  ['one Sync for several writes', [batch(put(1), put(2)), batch(put(3), put(3), 'commit')], wrote(1)],
  ['transactions in one batch', [batch('begin', put(1), 'commit', put(2), 'commit', put(3))], wrote(1, 2, 3)],
  ['a Flush before the Sync', [[join(unsynced(put(1)), flush), 'C'], sync], wrote(1)],
  ['COMMIT in place of the Sync', [join(unsynced(put(1)), query('commit'))], wrote(1)],
  ['a Query that the server skips', [join(unsynced('selec'), query(put(1)), sync)], []],
  ['the unnamed statement', [batch('select pay(count::int) from v'), join(bind(), execute(), sync)], Array<string>(2).fill('t: select pay(count::int) from v')],
  ['a name that is taken', [join(parse('commit', 'c'), sync), join(parse('select 1', 'c'), sync), 'begin', put(1), join(bind('c', 'p'), execute('p'), sync)], wrote(1)],
  ['a suspended portal', [join(parse(`${put(1)}, (2) returning a`), bind(), execute('', 1), sync)], [`t: ${put(1)}, (2) returning a`]],
  ['COPY', [[query(copy), 'G'], join(rows('1\n'), sync, flush, rows('2\n'), done)], [`t: ${copy}`]],
  ['COPY with two Syncs', [[batch(copy), 'G'], join(rows('1\n'), done, sync)], [`t: ${copy}`]],
  ['COPY without a wait', [join(batch(copy), rows('1\n'), done, sync), join(query(`${copy}; ${copy}`), rows('2\n'), done, rows('3\n'), done)], [`t: ${copy}`, `t: ${copy}`]],
  ['COPY that fails', [[query(copy), 'G'], rows('x\n'), join(rows('1\n'), done, query(put(1))), [batch(copy), 'G'], join(message('f', 'no'), sync)], wrote(1)],
  ['the fast path', [call(loCreate, 5), "select lo_put(5, 0, 'x')", call(loCreate, 5), call(loUnlink, 5)], ["pg_catalog.pg_largeobject: select lo_put(5, 0, 'x')"]],
];
