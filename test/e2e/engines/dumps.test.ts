// @module-tag full
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { InitReport } from '../../../src/cluster/init/init-report.ts';
import { mariadbEngine } from '../../../src/engines/mariadb/mariadb.ts';
import { postgresEngine } from '../../../src/engines/postgres/postgres.ts';
import { tempDir } from '../../support/until.ts';
import { cluster, shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const fixture = (engine: string): string => join(import.meta.dirname, 'dumps', `shop.${engine}.sql`);

/** The output has one character for each byte. */
function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'latin1', stdio: 'pipe' });
}

function save(bytes: string): string {
  const path = join(tempDir(), 'dump');
  writeFileSync(path, bytes, 'latin1');
  return path;
}

function saveFolder(files: Record<string, string>): string {
  const folder = tempDir();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

test('a dump of sqlite3 brings its rows, triggers and counters to a follower', async () => {
  const { json, ok, say } = await cluster('--nodes', '2', '--init', fixture('sqlite'));
  await ok('switchover', 'n2');
  await ok('sql', "insert into items values (null, 'new', null); insert into jobs values (null, 1)");
  const ids = 'select group_concat(id) from (select id from items union select id from jobs order by 1)';
  expect(await json('sql', `select (${ids}) as ids, count(*) as notes from notes`)).toMatchObject({
    rows: [{ ids: '1,2,6,10', notes: 4 }],
  });
  expect((await say(['sql', '--file', fixture('sqlite')])).stderr).toMatch(
    /sqlite\.sql, line 4: table items already exists/,
  );
});

test.skipIf(!(await isEngineInstalled('postgres')))(
  'what pg_dump writes gives the same dump again in PostgreSQL',
  async () => {
    const { json, ok, say } = await cluster('--engine', 'postgres', '--nodes', '1', '--database', 'shop');
    const program = join(dirname((await postgresEngine.find(process.env))!.server), 'pg_dump');
    const url = (await ok('url')).trim();
    const dump = (...flags: readonly string[]): string => run(program, ...flags, url);
    const readAll = (): string => dump().replaceAll(/restrict \w+/g, '');
    await ok('sql', '--file', fixture('postgres'));
    await ok('put', 'x', '1');
    const expected = readAll();
    for (const file of [
      dump('-Fc'),
      dump('--clean', '--encoding=EUC_JP'),
      dump('--clean', '--create', '--inserts'),
    ]) {
      await ok(
        'sql',
        `drop owned by clerk, "Shop Owner" cascade; drop role clerk, "Shop Owner"; drop type mood;
      drop function note, sign_of; select lo_unlink(4711); delete from replab.replab_kv`,
      );
      expect(await ok('sql', '--file', save(file))).toContain('without a login: Shop Owner and clerk');
      expect(readAll()).toBe(expected);
    }
    expect(await say(['sql', '--file', save('create table t (a int);\n\nselec 1;')])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('dump, line 3: syntax error'),
    });
    expect(
      await say(['sql', '--file', save('create table t (a int);\ncopy t from stdin;\n1\nx\n\\.\n')]),
    ).toMatchObject({
      exit: 9,
      stderr: expect.stringContaining('dump, line 4: invalid input syntax'),
    });
    const timed =
      'vacuum t; create table u (a int primary key, at timestamptz default now());\ninsert into u values (1); insert into u values (2);\ninsert into u\nvalues (x);\ninsert into u values (3)';
    expect((await say(['sql', '--file', save(timed)])).stderr).toContain('line 4: column "x" does not exist');
    expect(await json('sql', 'select count(*) as rows, count(distinct at) as times from u')).toMatchObject({
      rows: [{ rows: 2, times: 2 }],
    });
    const long = `insert into t values (length('${';'.repeat(9e6)}')), (2); delete from t where a = 9e6`;
    expect(await ok('sql', '--file', save(long))).toContain('; 3 rows changed');
    const wrong = `select 1;\nselect '${'\xC3\xA9'.repeat(5e6)}',\nx,\n1`;
    expect((await say(['sql', '--file', save(wrong)])).stderr).toContain('line 3: column "x" does not exist');
    expect(await ok('sql', '--file', save('copy t from stdin;\n1\n\\.\ncopy t to stdout;'))).toContain(
      '; 1 row changed',
    );
  },
);

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'a dump and a user of MariaDB reach a new node, where only the admin can write',
  async () => {
    const { ok, say } = await cluster('--engine', 'mariadb', '--nodes', '1');
    const { programs } = (await mariadbEngine.find(process.env))!;
    const at = async (
      program: string,
      words: readonly string[],
      ...args: readonly string[]
    ): Promise<string> => {
      const { hostname, port, username, password } = new URL(await ok('url', ...words));
      const login = [`-h${hostname}`, `-P${port}`, `-u${username}`, `-p${password}`];
      return run(programs[program]!, '--no-defaults', '--default-character-set=utf8mb4', ...login, ...args);
    };
    const dump = (node: string): Promise<string> =>
      at('mariadb-dump', [node], '--routines', '--skip-dump-date', '--databases', 'shop');
    await at('mariadb', [], '--comments', '-e', `source ${fixture('mariadb')}`);
    const expected = await dump('n1');
    await ok('sql', "drop database shop; create user app identified by 'x'; grant all on shop.* to app");
    await ok('sql', '--file', save(expected.replaceAll('`replab`@', '`gone`@')));
    await ok('node', 'add');
    await ok('wait', 'caught-up');
    expect(await dump('n2')).toBe(expected);
    expect(await at('mariadb', ['n2'], '-e', 'show replica status')).toContain('Seconds_Behind_Master');
    for (const login of [[], ['-uapp', '-px']])
      await expect(at('mariadb', ['n2'], ...login, '-e', 'delete from shop.notes')).rejects.toThrow(
        'ERROR 1290',
      );
    expect(await ok('diff')).toMatch(/^equal/);
    await at(
      'mariadb',
      ['n2', '--admin'],
      '-e',
      'set sql_log_bin = 0; delete from shop.notes; drop user app',
    );
    const { stdout } = await say(['diff']);
    for (const name of ['shop.notes', 'user app@%']) expect(stdout).toContain(name);
    // With its command, the first statement fills one packet exactly, so an empty one must follow.
    const fill = (bytes: number): string => `set @a = concat(@a, length('${';'.repeat(bytes - 32)}'));`;
    const long = `set @a = '';${fill(2 ** 24 - 1)}${fill(2 ** 24 + 99)}create table sizes as select @a`;
    const collates = `;do '${'x'.repeat(2 ** 20)}' collate utf8mb4_0900_bin`;
    await ok('sql', '--file', save(long + collates));
    expect(await ok('sql', 'select * from sizes')).toContain(`${2 ** 24 - 33}${2 ** 24 + 67}`);
  },
);

test.skipIf(!(await isEngineInstalled('redis')))('Redis loads a file of commands', async () => {
  const long = 'x'.repeat(2 ** 21);
  const { json } = await cluster(
    '--engine',
    'redis',
    '--nodes',
    '1',
    '--init',
    save(
      `SET x "a b"\nSET y "${long}\\n"\n*3\r\n$6\r\nappend\r\n$1\r\ny\r\n$${long.length}\r\n${long}\r\nAPPEND x c`,
    ),
  );
  expect((await json('get', 'y')).value === `${long}\n${long}`).toBe(true);
  expect(await json('get', 'x')).toMatchObject({ value: 'a bc' });
});

test('the counters of SQLite outlast the requests of a long file, also under a statement log', async () => {
  const pad = `'${'x'.repeat(9000)}'`;
  const order = `insert into orders values (null), (null); select ${pad};
    insert into lines values (last_insert_rowid (), changes(), ${pad}), (last_insert_rowid(), 2, '');`;
  const schema = `create table orders (id integer primary key);
    create table lines (id, changes, note, primary key (id, note)) without rowid;`;
  const { json, ok } = await cluster(
    '--nodes',
    '2',
    '--log',
    'statement',
    '--init',
    save(schema + order.repeat(30)),
  );
  const check = 'select count(*) as lines, sum(id) as ids, sum(changes) as changes from lines';
  expect(await json('sql', check, '--read', 'n2')).toMatchObject({
    rows: [{ lines: 60, ids: 1860, changes: 120 }],
  });
  const trigger =
    'pragma foreign_keys = on; create /* audit */ trigger t after delete on orders begin select 1; end;';
  expect(await ok('sql', '--file', save(trigger))).toContain('PRAGMA foreign_keys is left out');
  const marked = '-- +goose Up\ncreate table pets (a);\n-- +goose Down\ndrop table pets;';
  await ok('sql', '--file', save(marked));
  await ok('sql', 'select * from pets');
});

test('a folder that fails names the file, and loads in the order that the user then gives', async () => {
  const { say } = shell();
  const root = saveFolder({
    'migrations/1_a.sql': 'create table t (a)',
    'migrations/10_b.sql': 'create table u (a)',
    'migrations/2_c.sql': 'alter table u add b',
  });
  const start = (...paths: string[]) =>
    say(['up', '--nodes', '1', '--json', ...paths.flatMap((path) => ['--init', join(root, path)])]);
  expect(await start('migrations')).toMatchObject({
    exit: 8,
    stdout: expect.stringMatching(/2_c\.sql, line 1: no such table: u.*--init once for each file/s),
  });
  expect(await start('migrations/1_a.sql', 'migrations/10_b.sql', 'migrations/2_c.sql')).toMatchObject({
    exit: 0,
  });
  expect(await say(['sql', 'select b from t, u'])).toMatchObject({ exit: 0 });
});

test('a failed migration of Flyway says what only the tool can do', async () => {
  const { say } = shell();
  const start = (files: Record<string, string>) =>
    say(['up', '--json', '--nodes', '1', '--init', saveFolder({ 'V1__a.sql': 'select 1', ...files })]);
  expect(await start({ 'beforeValidate.sql': 'delete from flyway_schema_history' })).toMatchObject({
    exit: 8,
    stdout: expect.stringMatching(/beforeValidate\.sql, line 1.*Only the tool creates its table/s),
  });
  expect(await start({ 'later/V2__b.SQL': 'create table ${name} (a)' })).toMatchObject({
    exit: 8,
    stdout: expect.stringContaining('Flyway would replace the placeholder ${name}'),
    stderr: '',
  });
});

test('--json has the files and the warnings of a folder, and -q hides no warning about its data', async () => {
  const { run: replab, json } = shell();
  const rows = `select value from json_each('[${'0,'.repeat(10_000)}0]')`;
  const folder = saveFolder({
    'V1__a.sql': `create table t (changes); insert into t values ('one'); ${rows}`,
    'seed.sql': 'delete from t',
    'U1__a.sql': 'drop table t',
  });
  const flags = ['--nodes', '1', '--init', folder];
  expect(await replab(['run', '-q', ...flags, '--', 'replab', 'sql', 'select * from t'])).toMatchObject({
    exit: 0,
    stdout: expect.stringContaining('one'),
    stderr: expect.stringMatching(/is not a Flyway migration.*restart at 0/s),
  });
  const { init } = await json<{ init: InitReport }>('up', ...flags);
  expect(init.folders).toMatchObject([{ applied: ['V1__a.sql'], leftOut: ['U1__a.sql', 'seed.sql'] }]);
  expect(init.messages[0]).toContain('has the layout of Flyway');
  expect(init.warnings[0]).toMatch(/^--init skips \S+seed\.sql/);
});

/** Each file works only in one transaction, or only in several. */
const transactionFiles = {
  'a.sql': `create type mood as enum ('ok'); create table notes (id serial, note text, mood mood); create schema other;
    create table parents (id int primary key); create table children (id int references parents initially deferred)`,
  'b.sql':
    "insert into notes default values; alter type mood add value 'sad'; insert into notes (mood) values ('sad')",
  'c.sql': "do $$ begin insert into notes (note) values ('do'); commit; end $$",
  'd.sql': 'lock notes; set local search_path = other; create table notes (a int)',
  'e.sql': 'insert into parents values (0); insert into children values (1); insert into parents values (1)',
  'f.sql': 'insert into children values (1); create index on children (id)',
  'g.sql': "set standard_conforming_strings = off; insert into notes (note) values ('it\\'s;')",
  'i.sql':
    'prepare p as select 1; set local jit = off; insert into children values (1); alter table children add b int',
  'j.sql':
    "select set_config('standard_conforming_strings', 'off', false); insert into notes (note) values ('\\x41')",
  'h.sql': 'grant select on notes to reader',
};

test.skipIf(!(await isEngineInstalled('postgres')))(
  '--init and sql --file leave the same data in PostgreSQL, and CREATE DATABASE keeps its options',
  async () => {
    const folder = saveFolder(transactionFiles);
    const create = save(
      `set search_path = nowhere; set app.early = 1; create database app template template0 locale 'C.UTF-8' owner boss;
      select 1 / current_setting('app.early')::int`,
    );
    const migrations = saveFolder({
      '1_a.up.sql': 'create schema moved; set search_path = moved',
      '1_a.down.sql': 'drop schema moved',
      '2_b.up.sql': 'create table times as select now() as at; insert into times values (now())',
      '10_c.up.sql': 'create index concurrently on times (at)',
    });
    const flyway = saveFolder({
      'V1__a.sql': "set search_path = moved; set app.kept = 'yes'; set standard_conforming_strings = off",
      'V2__b.sql': "create table settings as select current_setting('app.kept') as kept, 'a\\';' as quote",
    });
    const inits = [create, folder, migrations, flyway].flatMap((path) => ['--init', path]);
    const { json, ok } = await cluster('--engine', 'postgres', '--nodes', '2', ...inits);
    await ok('put', 'x', '1');
    const state = `select (select string_agg(concat(id, note, mood), ' ' order by id) from notes) as notes,
      (select count(*) from children) as children, (select count(*) from other.notes) as other,
      (select count(distinct at) from moved.times) as times, 'É' ilike 'é' as folds, (select kept from public.settings) as kept`;
    const expected = {
      rows: [{ notes: "1 2sad 3do 4it's; 5A", children: 3, other: 0, times: 1, folds: 'true', kept: 'yes' }],
    };
    expect(await json('sql', state, '--read', 'n2')).toMatchObject(expected);
    await ok(
      'sql',
      'drop table notes, parents, children; drop type mood; drop schema other cascade; alter role reader rename to former',
    );
    for (const name of Object.keys(transactionFiles)) await ok('sql', '--file', join(folder, name));
    expect(await json('sql', state)).toMatchObject(expected);
    expect(await ok('sql', '--file', save("create database app template template0 locale 'C'"))).toContain(
      'does not get the options of CREATE DATABASE',
    );
  },
);

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'MariaDB takes bodies without DELIMITER, the options of its database, and names its limit',
  async () => {
    const create = save('CREATE DATABASE /*!32312 IF NOT EXISTS*/ `app` /*!40100 COLLATE utf8mb4_bin */;');
    const migrations = saveFolder({
      '1_a.sql': `-- migrate:up
        create table codes (code varchar(9) primary key, n int);
        create definer /* ann */ = gone@localhost trigger t before insert on codes for each row
          begin if new.n is null then set new.n = 7; end if; end;
        set autocommit = 0;
        insert ignore into codes (code) values ('ab'), ('AB');
        \n-- migrate:down\ndrop table codes;`,
    });
    const flags = [
      '--nodes',
      '1',
      '--config',
      'max_allowed_packet=1M',
      '--init',
      create,
      '--init',
      migrations,
    ];
    const { json, ok, say } = await cluster('--engine', 'mariadb', ...flags);
    await ok(
      'sql',
      '--file',
      save("update codes set n = n + 1; insert into codes values ('c', row_count())"),
    );
    expect(await json('sql', 'select group_concat(n order by code) from codes')).toMatchObject({
      value: '8,8,2',
    });
    expect((await say(['sql', '--file', save('select 1 /* open;\ndrop table codes;')])).stderr).toContain(
      'line 1: this comment has no end',
    );
    const rows =
      "lock tables codes write;\ninsert into codes values ('d', 1);\ninsert into codes values ('d', 2);";
    expect((await say(['sql', '--file', save(rows)])).stderr).toContain('line 3: Duplicate entry');
    expect(await say(['sql', '--file', save(`delimiter $\nselect '${'x'.repeat(2 ** 20)}'`)])).toMatchObject({
      exit: 3,
      stderr: expect.stringContaining('at most 1 MiB (--config max_allowed_packet)'),
    });
  },
);
