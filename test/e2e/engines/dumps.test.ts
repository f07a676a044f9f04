import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { mariadbEngine } from '../../../src/engines/mariadb/mariadb.ts';
import { postgresEngine } from '../../../src/engines/postgres/postgres.ts';
import { tempDir } from '../../support/until.ts';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const slow = { timeout: 180_000 };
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

test('a dump of sqlite3 brings its rows, triggers and counters to a follower', slow, async () => {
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
  'what pg_dump writes gives the same dump again',
  slow,
  async () => {
    const { ok, say } = await cluster('--engine', 'postgres', '--nodes', '1', '--database', 'shop');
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
    expect(await ok('sql', '--file', save('copy t from stdin;\n1\n\\.\ncopy t to stdout;'))).toContain(
      '; 1 row changed',
    );
  },
);

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'a dump and a user of MariaDB reach a new node, where only the admin can write',
  slow,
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
  },
);

test.skipIf(!(await isEngineInstalled('redis')))('Redis loads a file of commands', slow, async () => {
  const { json } = await cluster(
    '--engine',
    'redis',
    '--nodes',
    '1',
    '--init',
    save('SET x "a b"\nAPPEND x c'),
  );
  expect(await json('get', 'x')).toMatchObject({ value: 'a bc' });
});
