import { expect, test } from 'vitest';
import { openResp } from '../../src/cluster/servers/drivers/resp-connection.ts';
import type { LostReport } from '../../src/model/lost-report.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { longLimitMs } from '../support/limits.ts';
import { tempDir, until } from '../support/until.ts';
import { cluster, type Shell } from './replab.ts';

interface ChangeLine {
  readonly cursor: string;
  readonly at: string;
  readonly op: string;
  readonly last: boolean;
}

async function runSql({ json, password }: Shell, ...transactions: readonly string[]): Promise<void> {
  const redis = openResp((await json<Snapshot>('status')).nodes[0]!.address.client!, password());
  for (const sql of transactions)
    expect(await redis.ask(['RL.SQL', sql], longLimitMs)).toMatchObject({ value: { kind: 'array' } });
  redis.close();
}

function linesOf(text: string): readonly ChangeLine[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as ChangeLine)));
}

const createTable = 'create table t (id integer primary key, v)';

test('log --cdc continues exactly after each cursor, and refuses one that the log does not have', async () => {
  const shell = await cluster('--nodes', '1');
  const { ok, say, json } = shell;
  await runSql(
    shell,
    createTable,
    "insert into t values (1, 'a'), (2, 'b'); update t set v = 'c' where id = 1; delete from t where id = 2",
  );
  await ok('put', 'x', '1');
  const all = linesOf(await ok('log', '--cdc'));
  expect(all).toMatchObject([
    { op: 'schema', last: true },
    { op: 'insert', last: false, table: 't', old: null, new: { id: 1, v: 'a' } },
    { op: 'insert', last: false },
    { op: 'update', last: false, old: { id: 1, v: 'a' }, new: { id: 1, v: 'c' } },
    { op: 'delete', last: true, new: null },
    { op: 'insert', last: true, table: 'kv', new: { key: 'x', value: '1' } },
  ]);
  for (const [i, { cursor }] of all.entries())
    expect(linesOf(await ok('log', '--cdc', '--after', cursor))).toEqual(all.slice(i + 1));
  expect(linesOf(await ok('log', '--cdc', '--follow', '--limit', '2'))).toEqual(all.slice(0, 2));
  expect(await json('log', '--totals')).toMatchObject({ writes: 3, rows: 5, pages: null });

  const errorAfter = async (cursor: string): Promise<unknown> =>
    JSON.parse((await say(['log', '--cdc', '--json', '--after', cursor])).stdout);
  expect(await errorAfter('1@n1/99')).toMatchObject({ error: { code: 'position-ahead' } });
  expect(await errorAfter('0@n1/4:1')).toMatchObject({ error: { code: 'position-discarded' } });
  expect(await errorAfter('1@n1/4:9')).toMatchObject({ error: { code: 'usage' } });
});

test('a cursor and a store refuse another log that has the same position', async () => {
  const { ok, say } = await cluster('--nodes', '1');
  const store = tempDir();
  await ok('put', 'x', 'old');
  const { cursor, at } = linesOf(await ok('log', '--cdc'))[0]!;
  await ok('sink', store);
  await ok('down');
  await ok('up', '--nodes', '1');
  await ok('put', 'x', 'new');
  const errorOf = async (...words: string[]): Promise<unknown> =>
    JSON.parse((await say([...words, '--json'])).stdout || '{}');
  expect(await ok('log', '--cdc', '--after', at)).toBe('');
  expect(await errorOf('log', '--cdc', '--after', cursor)).toMatchObject({
    error: { code: 'cursor-foreign' },
  });
  expect(await errorOf('sink', store)).toMatchObject({ error: { code: 'sink-foreign' } });
});

test('log --cdc --follow moves to the next leader, and ends when a failover discards its position', async () => {
  const { ok, start } = await cluster('--nodes', '2');
  const { seen, ended } = start(['log', '--cdc', '--follow']);
  const putAndSee = async (value: string): Promise<void> => {
    await ok('put', 'x', value);
    await until(value, () => seen.stdout.includes(value), { show: () => seen });
  };
  await putAndSee('first');
  await ok('switchover');
  await putAndSee('second');
  await ok('wait', 'caught-up');
  await ok('isolate', 'n2');
  await putAndSee('doomed');
  await ok('promote', 'n1', '--force');
  const { exit, stdout, stderr } = await ended;
  const positions = linesOf(stdout).map(({ at }) => at);
  expect([exit, positions.length]).toEqual([8, 3]);
  expect(stderr).toContain(`does not contain ${positions[2]}`);
  expect(stderr).toContain(`--cdc --after ${positions[1]}`);
});

test.for([
  { log: 'logical', restored: 2, impossible: 1, text: 'insert t (id=1, v="gone")' },
  { log: 'trigger', restored: 2, impossible: 1, text: 'change table: insert t (id=1, v="gone")' },
  { log: 'statement', restored: 1, impossible: 2, text: "statement: insert into t values (1, 'gone')" },
  { log: 'wal', restored: 0, impossible: 4, text: 'of 4096 bytes' },
])(
  'a $log log: lost lists keys and SQL, and restores what it can',
  async ({ log, restored, impossible, text }) => {
    const shell = await cluster('--nodes', '2', '--log', log, '--rejoin', 'keep');
    const { ok, say } = shell;
    await runSql(shell, createTable);
    await ok('put', 'x', 'old');
    await ok('wait', 'caught-up');
    await ok('isolate', 'n1');
    await ok('put', 'x', 'mine');
    await ok('put', 'y', 'mine');
    await ok('incr', 'n');
    await runSql(shell, "insert into t values (1, 'gone')");
    await ok('del', 'absent');
    await ok('promote', 'n2', '--force');
    await ok('put', 'y', 'newer');
    await ok('heal');
    await ok('wait', 'converged');

    await ok('expect', 'lost.acknowledged = 4');
    const { document } = await say(['lost']);
    expect(document).toMatchObject({ exit: 1, count: 4, complete: true });
    expect((document as unknown as LostReport).writes.map(({ key }) => key)).toEqual(['x', 'y', 'n', null]);
    expect((await say(['lost'])).stdout).toContain(text);
    expect((await ok('log', '--discarded')).match(/ {2}acknowledged$/gm)).toHaveLength(4);
    expect((await say(['lost', '--restore'])).document).toMatchObject({
      exit: 1,
      restored,
      impossible: { length: impossible },
    });
    expect([await ok('get', 'x'), await ok('get', 'y')]).toEqual([
      log === 'wal' ? 'old\n' : 'mine\n',
      'newer\n',
    ]);
    expect((await say(['lost', '--restore'])).document).toMatchObject({ restored: 0, unchanged: restored });
    expect((await say(['log', '--cdc'])).exit).toBe(['logical', 'trigger'].includes(log) ? 0 : 8);
  },
);
