// @module-tag full
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { tempDir } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { connectAsApp } from './engines/postgres-access.ts';
import { cluster, shell, type Shell } from './replab.ts';

function writeSql(text: string): string {
  const file = join(tempDir(), 'init.sql');
  writeFileSync(file, text);
  return file;
}

const valueOf = async ({ json }: Shell, ...words: readonly [string, ...string[]]): Promise<unknown> =>
  (await json<{ readonly value: unknown }>(...words)).value;

describe('the baseline', () => {
  test('outlives its file, an empty cluster and kept data, and brings back the leader and the settings', async () => {
    const files = ['create table t (id integer primary key);', 'insert into t values (7);'].map(writeSql);
    const flags = ['--nodes', '2', ...files.flatMap((file) => ['--init', file])];
    const replab = await cluster(...flags);
    const { ok, json, run } = replab;
    const schema = readFileSync(files[0]!);
    writeFileSync(files[0]!, 'create table other (id integer primary key);');
    expect(await json('reset', '--empty')).toMatchObject({ baseline: false });
    await ok('switchover', 'n2');
    await ok('set', 'sync=1');
    await ok('down', '--keep');
    expect(await run(['up', ...flags])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/The files of --init have changed.*`replab down -c c1`/s),
    });
    writeFileSync(files[0]!, schema);
    expect((await run(['up', ...flags])).stderr).toContain('skips --init');
    for (const file of files) rmSync(file);
    expect(await json('sql', '.tables')).toMatchObject({ rows: [{ name: 'kv' }] });
    await ok('set', 'address=silent');
    expect(await json('reset')).toMatchObject({ baseline: true, led: [{ node: 'n1' }] });
    expect(await valueOf(replab, 'sql', 'select id from t', '--read', 'n2')).toBe(7);
    expect(await json('status')).toMatchObject({ options: { sync: 'none' }, addressBehaviour: 'close' });
  });

  test('comes from the SQL files of a folder, in the order of their names', async () => {
    const folder = tempDir();
    const replab = shell();
    const up = ['up', '--nodes', '1', '--init', folder] as const;
    writeFileSync(join(folder, '03.sh'), 'exit 1');
    expect((await replab.run(up)).stderr).toContain('has no .sql');
    writeFileSync(join(folder, '02.sql.gz'), gzipSync('insert into t values (7);'));
    writeFileSync(join(folder, '01.sql'), 'create table t (id integer primary key);');
    expect(await replab.run(up)).toMatchObject({
      exit: 3,
      stderr: expect.stringMatching(/03\.sh.*--setup/s),
    });
    rmSync(join(folder, '03.sh'));
    await replab.ok(...up);
    expect(await valueOf(replab, 'sql', 'select id from t')).toBe(7);
  });

  test('kept data without a record of --init open only without it', async () => {
    const { ok, say } = await cluster('--nodes', '1');
    await ok('put', 'x', '1');
    await ok('down', '--keep');
    expect(await say(['up', '--init', writeSql('create table t (a);')])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/no record that it has loaded.*without --init/s),
    });
    await ok('up');
    expect(await ok('get', 'x')).toBe('1\n');
  });

  test('check blames the cluster for a stale read, but not for a value of the baseline', async () => {
    const setUnrecorded = String.raw`const s = net.connect(new URL(process.env.REDIS_URL).port, "127.0.0.1"); s.on("data", () => s.destroy()).write("AUTH " + process.env.REDIS_PASSWORD + "\r\nSET c 5\r\n")`;
    const setup = `replab put a 7 && "${process.execPath}" -e '${setUnrecorded}'`;
    const { ok, say } = await cluster('--nodes', '2', '--setup', setup);
    expect(await ok('get', 'c')).toMatch(/^5/);
    expect((await say(['check', 'manual'])).document).toMatchObject({ verdict: 'unknown' });
    for (const line of ['reset', 'isolate n2', 'put b 1', 'get b --read n2']) await ok(...line.split(' '));
    expect((await say(['check', 'manual'])).document).toMatchObject({ verdict: 'violated' });
    for (const line of ['reset', 'get a', 'put a 7']) await ok(...line.split(' '));
    expect((await say(['check', 'manual'])).document).toMatchObject({ verdict: 'unknown' });
  });

  test('kept data keep --lag until a start turns it off', async () => {
    const { ok, json } = await cluster('--nodes', '1', '--lag', '2s');
    for (const [flags, faults] of [
      [[], [{ text: 'lag @followers 2s' }]],
      [['--lag', '0'], []],
      [[], []],
    ] as const) {
      await ok('down', '--keep');
      await ok('up', ...flags);
      expect(await json('status')).toMatchObject({ faults });
    }
  });

  test('--lag names a follower, until it leaves or a start names none', { tags: 'commit' }, async () => {
    const { ok, json } = await cluster('--lag', 'n3:1m');
    for (const [lines, lagging] of [
      [['reset'], ['n3']],
      [['down --keep', 'up'], ['n3']],
      [['node rm n3', 'reset'], []],
      [['down --keep', 'up'], []],
      [['down --keep', 'up --lag 1m'], ['n2']],
    ] as const) {
      for (const line of lines) await ok(...line.split(' '));
      const faults = lagging.map((node) => ({ lag: { nodes: [node] } }));
      expect(await json('status'), lines.join(', ')).toMatchObject({ faults });
    }
  });

  test('a kept --lag that has no effect gets a warning', async () => {
    const { ok, run } = await cluster('--lag', 'n2:1ms');
    for (const [lines, warning] of [
      [['promote n2', 'down --keep'], 'n2 is the leader'],
      [['promote n1', 'node rm n2', 'down --keep'], 'n2 has left the cluster'],
    ] as const) {
      for (const line of lines) await ok(...line.split(' '));
      const { exit, stderr } = await run(['up', '--json']);
      expect([exit, stderr]).toEqual([0, expect.stringContaining(warning)]);
    }
  });

  test('a start that fails leaves no cluster', { tags: 'commit' }, async () => {
    const { run, json } = shell();
    for (const [flag, value, cause] of [
      ['--init', 'missing.sql', 'missing.sql'],
      ['--database', 'shop', 'no named databases'],
      ['--lag', 'n9:1s', 'there is no node n9'],
      ['--lag', 'n1:1s', 'n1 is the leader'],
      ['--setup', 'exit 42', 'exit 42'],
    ] as const) {
      expect((await run(['up', '--nodes', '1', flag, value])).stderr).toContain(cause);
      expect(await json('ls')).toMatchObject({ clusters: [] });
    }
  });

  test('without a leader, keys return to their present homes', async () => {
    const setup = 'replab put a 1 && replab put c 1';
    const replab = await cluster('--mode', 'leaderless', '--nodes', '1', '--n', '1', '--setup', setup);
    await replab.ok('node', 'add');
    await replab.ok('node', 'add');
    await replab.ok('node', 'rm', 'n1');
    await replab.ok('del', 'a');
    await replab.ok('reset');
    const { nodes } = await replab.json<{ readonly nodes: readonly { readonly keys: number }[] }>('status');
    expect(nodes[0]!.keys + nodes[1]!.keys).toBe(2);
    for (const key of ['a', 'c']) expect(await valueOf(replab, 'get', key)).toBe('1');
  });
});

for (const engine of ['redis', 'etcd', 'mariadb', 'mysql']) {
  test.skipIf(!(await isEngineInstalled(engine)))(`${engine} returns to its baseline`, async () => {
    const replab = await cluster('--engine', engine, '--nodes', '1', '--setup', 'replab put a 1');
    await replab.ok('put', 'a', '2');
    await replab.ok('reset');
    expect(await valueOf(replab, 'get', 'a')).toBe('1');
  });
}

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'a MEMORY table forks no follower of MariaDB',
  async () => {
    const file = writeSql('create table m (id int primary key) engine = memory;');
    const replab = await cluster('--engine', 'mariadb', '--nodes', '2', '--init', file);
    await replab.ok('reset');
    await replab.ok('sql', 'select * from m', '--read', 'n2');
    await replab.ok('sql', 'insert into m values (7)');
    await replab.ok('wait', 'caught-up');
    expect(await valueOf(replab, 'sql', 'select id from m', '--read', 'n2')).toBe(7);
  },
);

test.skipIf(!(await isEngineInstalled('postgres')))(
  'PostgreSQL uses templates only while they are exact',
  async () => {
    const file = writeSql(`create table t (id serial); insert into t default values;
    create unlogged table cache as select 1; create role clerk; grant create on database shop to clerk;
    alter database shop set work_mem = '7MB';`);
    const replab = await cluster(
      '--engine',
      'postgres',
      '--nodes',
      '2',
      '--database',
      'shop',
      '--init',
      file,
    );
    const ask = async (node: string, sql: string) => await (await connectAsApp(replab, node)).query(sql);
    const state = `select current_database() as name, current_setting('work_mem') as memory, array(table t) as rows,
    array(select (datname, datdba, datacl) from pg_database order by datname) as databases, to_regrole('guest')`;
    const before = await ask('n2', state);
    expect(before).toMatchObject([{ name: 'shop', memory: '7MB', rows: '{1}' }]);
    const expectReset = async (inPlace: boolean): Promise<void> => {
      expect(await replab.json('reset')).toMatchObject({ baseline: true, inPlace });
      expect(await ask('n2', state)).toEqual(before);
      const next = 'insert into t default values returning id, (select count(*) from cache)';
      expect(await ask('n1', next)).toEqual([{ id: '2', count: '1' }]);
    };
    await ask('n1', 'create database extra');
    await ask('n1', "delete from t; alter database shop set work_mem = '9MB'");
    await ask('n1', 'begin; lock table t');
    await expectReset(true);
    await ask('n1', 'create role guest');
    await expectReset(false);
    await expectReset(true);
    expect(await replab.ok('diff', '--json')).not.toContain('replab_baseline');
  },
);
