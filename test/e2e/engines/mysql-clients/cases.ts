import { bytes, int } from '../../../wire/mysql/talk.ts';
import type { Step } from './raw-client.ts';

export const schema = `
  create database wire; create database other; use wire;
  create user wire@'127.0.0.1'; grant all on wire.* to wire@'127.0.0.1'; grant all on other.* to wire@'127.0.0.1';
  grant select, references on *.* to wire@'127.0.0.1';
  create table t (a int primary key, b longtext);
  create table other.T (a int);
  create table old (a int primary key) engine MyISAM;
  create table parent (a int primary key);
  create table child (a int, foreign key (a) references parent (a) on delete cascade);
  create trigger copy after insert on parent for each row insert into t (a) values (new.a);
  create view v as select a from t;
  create function pay(n int) returns int begin insert into t (a) values (n); return n; end;
  create function twice(n int) returns int deterministic return 2 * n;
  create procedure both_of(out n int) begin select 1; do pay(1); commit; do pay(2); set n = 7; end;
  create procedure look() select count(*) from t;
  create procedure halfway() begin do pay(1); start transaction; do pay(2); do pay(2); end`;

export const put = (n: number) => `insert into t (a) values (${n})`;
const wrote = (...numbers: number[]) => numbers.map((n) => `t: ${put(n)}`);
const prepare = (sql: string) => bytes(0x16, sql);
const execute = (cursor = 0) => bytes(0x17, cursor, int(1));
const load = "load data local infile 'rows' into table t (a)";
const upsert = `${put(1)} on duplicate key update a = a`;

/** A commit is its tables, or `?` if it is opaque, and its statement. */
type Case = readonly [
  name: string,
  steps: readonly Step[],
  commits: readonly string[],
  only?: 'mariadb' | 'mysql',
];

// prettier-ignore
export const cases: readonly Case[] = [
  ['autocommit', [put(1), 'select * from t', put(1), 'show warnings', put(2), 'select row_count()'], wrote(1, 2)],
  ['writes that find no row', ['delete from t', 'select row_count()', 'update t set b = 1', put(1), 'insert ignore into t (a) values (1)', 'show warnings'], wrote(1)],
  ['writes that keep the values', [put(1), 'update t set a = 1', upsert], [...wrote(1), 't: update t set a = 1', `t: ${upsert}`]],
  ['transactions', ['begin', put(1), put(2), 'commit', 'begin', put(3), 'rollback', 'begin', 'select * from t for update', 'commit'], wrote(1)],
  ['no autocommit', ['set autocommit = 0', put(1), put(1), 'commit', put(2), 'commit and chain', put(3), 'set @@session.autocommit = on'], wrote(1, 2, 3)],
  ['implicit commits', ['begin', put(1), 'begin', put(2), 'create table x (a int)', 'drop table x', 'begin', put(3), 'drop table nothing', 'show warnings'], wrote(1, 2, 3)],
  ['a statement that does not parse commits nothing', ['begin', put(1), 'create nonsense', 'rollback'], []],
  ['savepoints', ['begin', 'savepoint a', put(1), 'rollback to a', 'savepoint `b`', put(2), 'release savepoint b', 'commit'], wrote(2)],
  ['the isolation of the next transaction', ['set transaction read only', 'begin', put(1), 'commit', put(2)], wrote(2)],
  ['locked tables', ['set autocommit = 0', 'lock tables t write', put(1), 'unlock tables', 'set autocommit = 1', 'lock tables t write', put(2), 'select * from old', 'unlock tables'], wrote(1, 2)],
  ['several statements', [`${put(1)}; select ';'; begin; ${put(2)}; commit; ${put(1)}; ${put(3)}`, `${put(4)}; -- end`, `${put(5)} ;; `], wrote(1, 2, 4, 5)],
  ['several statements with bad syntax', [`${put(1)}; selec 1; ${put(2)}`, `${put(3)};; ${put(4)}`], wrote(1, 3)],
  ['several statements without escapes', ["set sql_mode = 'NO_BACKSLASH_ESCAPES'", `select '\\'; ${put(1)}; select ''`], wrote(1)],
  ['several statements, switched off', [bytes(0x1b, 1, 0), `${put(1)}; ${put(2)}`], []],
  ['a pipeline', [[put(1), put(1), 'select a from t', put(2)]], wrote(1, 2)],
  ['functions', ['select twice(1), length(2)', 'select pay(1)', 'select pay(1)', 'begin', 'set @a = pay(2)', 'commit'], ['?t: select pay(1)', '?t: set @a = pay(2)']],
  ['procedures', ['call look()', 'call both_of(@n)', 'call nothing()'], ['?t: call both_of(@n)']],
  ['a procedure that fails halfway', ['call halfway()', 'show warnings', put(3), 'commit'], ['?t: call halfway()', ...wrote(3)]],
  ['triggers and foreign keys', ['insert parent values (1)', 'delete from `parent`'], ['parent,t: insert parent values (1)', 'child,parent: delete from `parent`']],
  ['views and joins', ['insert into v values (1)', 'update t join v using (a) set b = 2'], [': insert into v values (1)', ': update t join v using (a) set b = 2']],
  ['other databases', ['insert into other.T values (1)', 'use other', 'delete from T', bytes(2, 'wire'), put(1)], ['other.T: insert into other.T values (1)', 'other.T: delete from T', ...wrote(1)]],
  ['temporary tables', ['create temporary table t (a int)', put(1), 'drop temporary table t', put(2)], wrote(2)],
  ['MyISAM', ['begin', 'insert into old values (1)', 'rollback', 'truncate old'], ['old: insert into old values (1)', 'old: truncate old']],
  ['a new function', [`create function late() returns int begin ${put(1)}; return 1; end; select late()`, 'drop function late'], ['?t: select late()']],
  ['two phases', ["xa start 'x'", put(1), "xa end 'x'", "xa prepare 'x'", "xa commit 'x'"], [": xa commit 'x'"]],
  ['statements from texts', [`prepare s from '${put(1)}'`, 'execute s', 'deallocate prepare s'], ['?: execute s']],
  ['prepared statements', [prepare(put(1)), execute(), execute(), bytes(0x19), execute(), prepare('select pay(2), a from v where ? is null'), prepare('select pay(2)'), execute(), prepare('nonsense')], [...wrote(1), '?t: select pay(2)']],
  ['a cursor', [put(1), put(2), prepare('select a from t'), execute(1), bytes(0x1c, int(1)), put(3), bytes(0x1c, int(9))], wrote(1, 2, 3)],
  ['a file', [{ sql: `select 1; ${load}`, file: '1\n2\n' }, { sql: load, file: '' }], [`t: ${load}`]],
  ['long results', ["select pay(1), repeat('x', 70000)", 'with recursive n (i) as (select 1 union all select i + 1 from n where i < 700) select i, space(99) from n'], ["?t: select pay(1), repeat('x', 70000)"]],
  ['a reset', ['begin', put(1), bytes(0x1f), put(2), bytes(0x0e), bytes(0x04, 't\0'), bytes(0x63)], wrote(2)],
  ['another user', ['begin', put(1), bytes(0x11, 'wire\0', 0, 'other\0', 45, 0, 'unknown\0'), 'insert into T values (1)', 'delete from T'], ['other.T: insert into T values (1)', 'other.T: delete from T']],
  ['a client that tracks variables', ["set session_track_system_variables = 'time_zone'", put(1), "set time_zone = '+01:00'"], wrote(1)],
  ['a commit that no text foretells', ['set autocommit = 0', put(1), 'set autocommit = 2 - 1'], wrote(1)],
  ['RETURNING', [`${put(1)} returning a`, 'delete from t where a = 2 returning a'], [`t: ${put(1)} returning a`], 'mariadb'],
  ['a block', [`begin not atomic ${put(1)}; end; ${put(2)}`], [`?t: begin not atomic ${put(1)}; end`, ...wrote(2)], 'mariadb'],
  ['a sequence', ['create sequence s nocache', 'select nextval(s)', 'begin', 'insert into t (a) values (nextval(s))', 'commit', 'drop sequence s'], ['t: insert into t (a) values (nextval(s))'], 'mariadb'],
  ['a write behind WITH', [put(1), 'with n as (select 1) delete from t'], [...wrote(1), 't: with n as (select 1) delete from t'], 'mysql'],
];
