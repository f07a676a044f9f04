// @module-tag full
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../src/app/main/library/index.ts';
import { longLimit } from '../support/limits.ts';
import { cluster, shell as emptyShell, type Shell } from './replab.ts';

interface Diffed {
  readonly nodes: readonly { readonly state: string; readonly tables?: { readonly differences: unknown } }[];
}

async function diffOf({ ok, say }: Shell) {
  await ok('wait', 'caught-up');
  const { exit, stdout } = await say(['diff', '--json']);
  return { exit, follower: (JSON.parse(stdout) as Diffed).nodes[1]! };
}

describe('the same workload under the four kinds of log', () => {
  test.each([
    ['logical', 0],
    ['statement', 1],
    ['wal', 0],
    ['trigger', 0],
  ])('after RANDOM() under %s, diff exits %i', async (log, exit) => {
    const shell = await cluster('--nodes', '2', '--log', log);
    const { ok, json } = shell;
    await ok('sql', 'CREATE TABLE t (id INTEGER PRIMARY KEY, v); INSERT INTO t VALUES (1, 0), (2, 0)');
    await ok('put', 'x', '1');
    expect((await diffOf(shell)).exit).toBe(0);
    const written = await json('sql', 'UPDATE t SET v = RANDOM() WHERE id = ?', '--params', '[2]');
    expect(written).toMatchObject({ changed: 1, warnings: exit === 1 ? [expect.any(String)] : [] });
    const differences = exit === 1 ? [{ table: 't', kind: 'values', key: { id: 2 }, columns: ['v'] }] : [];
    expect(await diffOf(shell)).toMatchObject({ exit, follower: { tables: { differences } } });
    expect(await json('checkpoint')).toMatchObject({ identical: log === 'wal' ? true : null });
  });
});

test('a query shows values without doubt, and a held transaction commits after its command has ended', async () => {
  const { ok, json, say } = await cluster('--nodes', '1', '--sql-time-limit', '300ms');
  await ok('sql', 'CREATE TABLE t (v)');
  const insert = "INSERT INTO t VALUES (NULL), ('NULL'), (x'00ff'), (1.0), ('a' || char(27))";
  expect(await json('sql', insert, '--hold', '300ms', '--background')).toMatchObject({ kind: 'open' });
  await ok('wait', 'transactions');
  expect(await ok('sql', 'SELECT v FROM t')).toBe("v\nNULL\n'NULL'\nx'00ff'\n1.0\na\\u001b\n");
  expect(await json('sql', 'SELECT count(*) AS n FROM t')).toMatchObject({ value: 5, rows: [{ n: 5 }] });
  await ok('sql', 'INSERT INTO t VALUES (6)', '--hold', '10m', '--background');
  expect((await say(['status'])).stdout).toContain('n1 has 1 open transaction');
  expect(await json('sql', 'COMMIT')).toMatchObject({ changed: 1 });
  const refused = await say(['sql', 'DELETE FROM t; DELETE FROM u']);
  expect(refused).toMatchObject({ exit: 8, stderr: expect.stringContaining('no such table: u') });
  const runaway = await say(['sql', `DELETE FROM t WHERE v = 6; SELECT count(*) FROM t${', t'.repeat(20)}`]);
  expect(runaway).toMatchObject({ exit: 8, stderr: expect.stringContaining('The limit is 300ms.') });
  expect(await json('sql', 'SELECT count(*) FROM t')).toMatchObject({ value: 6 });
});

test('a follower halts at a statement that fails there, and skip lets it go on', async () => {
  const shell = await cluster('--nodes', '2', '--log', 'statement');
  const { ok, json, say } = shell;
  await ok('sql', 'CREATE TABLE t (v UNIQUE); INSERT INTO t VALUES (node_name())');
  await ok('sql', "INSERT INTO t VALUES ('n2')");
  await ok('expect', 'nodes[1].skippable.index = 4', '--within', longLimit);
  const { stdout, stderr } = await say(['status']);
  expect(stdout).toContain('; n2 halted at 1@n1/4: UNIQUE constraint failed: t.v\n');
  expect(stderr).toContain('skip -c c1 n2');
  expect(await json('skip', 'n2')).toMatchObject({ changed: true, skipped: '1@n1/4', halted: null });
  const differences = [{ kind: 'missing-row', reference: { v: 'n1' } }];
  expect(await diffOf(shell)).toMatchObject({ exit: 1, follower: { tables: { differences } } });
  expect(await json('skip', 'n2')).toMatchObject({ changed: false });
  await ok('lost');
  await ok('promote', 'n2');
  expect(await say(['lost'])).toMatchObject({
    exit: 2,
    stdout: expect.stringContaining('n2 skipped the entry 1@n1/4'),
  });
});

test('equal rows in tables with other definitions have diverged, also after a restart', async () => {
  const shell = await cluster('--nodes', '2', '--log', 'statement');
  const { ok } = shell;
  await ok('sql', 'CREATE TABLE t (v TEXT)');
  const migration = 'DROP TABLE t; CREATE TABLE t (v INTEGER NOT NULL UNIQUE CHECK (v > 0))';
  await ok('sql', `${migration}; INSERT INTO t VALUES (node_name() = 'n1'); DELETE FROM t`);
  await ok('expect', 'nodes[1].skippable.index > 0', '--within', longLimit);
  await ok('skip', 'n2');
  await ok('restart', 'n2');
  await ok('expect', 'divergence.state = "diverged"', '--within', longLimit);
  const reference = { definition: 'integer not null unique check (v > 0)' };
  const differences = [{ kind: 'definition', columns: ['v'], reference, node: { definition: 'text' } }];
  expect(await diffOf(shell)).toMatchObject({ exit: 1, follower: { tables: { differences } } });
  await ok('sql', migration);
  await ok('wait', 'converged');
});

test('a divergence is found while a follower lags under a load, and ends when the data match again', async () => {
  const { ok, say } = await cluster('--nodes', '2', '--log', 'statement');
  await ok('link', 'n1:n2', '--delay', '300ms');
  await ok('load', 'register', '--background');
  await ok('sql', 'CREATE TABLE t (v); INSERT INTO t VALUES (node_name())');
  const whileLagging = (result: string): string =>
    `nodes[1].behind > 0 and health.shards[0].compared.n2.result = "${result}"`;
  await ok('expect', `${whileLagging('diverged')} and divergence.state = "diverged"`, '--within', longLimit);
  expect((await say(['status'])).stdout).toContain('contents diverged');
  await ok('sql', 'DELETE FROM t');
  await ok('expect', `${whileLagging('same')} and divergence.state = "behind"`, '--within', longLimit);
});

test('a follower that lacks entries without old values is behind, and diff reads all pages of a table', async () => {
  const shell = await cluster('--nodes', '2', '--log', 'statement');
  const { ok, say } = shell;
  const hundreds = `json_each('${JSON.stringify([...Array.from({ length: 101 }).keys()])}')`;
  await ok(
    'sql',
    `CREATE TABLE t (id INTEGER PRIMARY KEY, v); INSERT INTO t (v) SELECT 0 FROM ${hundreds} a, ${hundreds} b`,
  );
  await ok('wait', 'caught-up');
  await ok('isolate', 'n2');
  await ok('put', 'x', '1');
  await ok('sql', 'UPDATE t SET v = node_name() WHERE id = 10201');
  expect(await say(['diff'])).toMatchObject({ exit: 2, stdout: expect.stringMatching(/^behind/) });
  await ok('heal');
  expect(await diffOf(shell)).toMatchObject({
    exit: 1,
    follower: { tables: { differences: [{ key: { id: 10_201 } }] } },
  });
});

test('a follower with the published part is equal in that part, and never replaces the leader', async () => {
  await using own = await Cluster.up({ nodes: 2, log: 'trigger', publish: 'users.id,users.name' });
  const client = own.client();
  await client.sql('CREATE TABLE users (id INTEGER PRIMARY KEY, name, secret)');
  await client.sql('INSERT INTO users VALUES (1, ?, ?)', { params: ['ann', 'hidden'] });
  await own.wait('caught-up');
  expect((await client.sql('SELECT * FROM users', { read: 'n2' })).rows).toEqual([{ id: 1, name: 'ann' }]);
  expect((await own.run('diff')).exit).toBe(0);
  for (const line of ['promote n2 --force', 'switchover', 'failover --kill-old'])
    await expect(own.run(line)).rejects.toMatchObject({ code: 'has-subset' });
  expect((await client.put('x', '1')).at.text).toMatch(/^1@n1\//);
  client.close();
});

test('a node with another page size halts under a wal log, and the cluster stays up', async () => {
  const { ok, say } = await cluster('--nodes', '1', '--log', 'wal', '--page-size', 'n2=8192');
  const { exit, stderr } = await say(['node', 'add', '--quiet']);
  expect(exit).toBe(5);
  expect(stderr).toMatch(/n2 halted at .* pages of 8192 bytes\.\n {2}fix: Remove the node/);
  expect((await say(['wait', 'caught-up', '--timeout', '200ms'])).exit).toBe(5);
  await ok('put', 'x', '1');
});

test('up does not suggest a read from a node that has halted', async () => {
  const { ok, say } = emptyShell();
  const { stderr } = await say(['up', '--log', 'wal', '--page-size', 'n3=8192']);
  await ok('down');
  expect(stderr).toContain('x --read n2\n');
});

test('the rows that a write returns do not carry unpublished data to a follower', async () => {
  const { ok } = await cluster('--nodes', '2', '--log', 'trigger', '--publish', 'users.id', '--sync', 'all');
  await ok('sql', 'CREATE TABLE users (id PRIMARY KEY, password)');
  expect(await ok('sql', "INSERT INTO users VALUES (1, 'tulip') RETURNING *", '--as', 'ann')).toContain(
    'tulip',
  );
  expect(await ok('log', 'n2', '--json')).not.toMatch(/tulip|password/);
});

test('a file with one invalid word of 9 MB is refused, and its outcome is known', async () => {
  const { run } = await cluster('--nodes', '1');
  const { exit, stderr } = await run(['sql', '--file', '-'], { input: 'a'.repeat(9e6) });
  expect(exit).toBe(8);
  expect(stderr).toContain('No statement of the request has changed anything');
});
