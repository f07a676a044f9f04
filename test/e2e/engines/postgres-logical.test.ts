import { describe, expect, test } from 'vitest';
import { findPostgres, readMajorVersion } from '../../../src/cluster/engines/postgres/find-postgres.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { until } from '../../support/until.ts';
import { cluster, shell, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const installation = (await isEngineInstalled('postgres')) ? await findPostgres(process.env) : null;
const version = installation === null ? 0 : readMajorVersion(installation);
if (installation !== null && version < 16)
  console.warn(`tests of the mesh are skipped because PostgreSQL ${installation.version} is older than 16`);

const slow = { timeout: 180_000 };
const mesh = ['--engine', 'postgres', '--mode', 'multi-leader', '--nodes', '2'];
const createTable = 'create table t (id int primary key, v text)';

function awaitStatus({ json }: Shell, text: RegExp): Promise<unknown> {
  const says = async (): Promise<boolean> => text.test((await json<Snapshot>('status')).health.summary);
  return until(`status says ${text}`, says, { deadlineMs: 60_000 });
}

async function readRows({ json }: Shell, node: string): Promise<unknown> {
  const sql = "select string_agg(id || v, ' ' order by id) from t";
  return (await json<{ value: unknown }>('sql', sql, '--read', node)).value;
}

/** Leaves the nodes equal. */
async function expectIndexToDiffer({ ok, say }: Shell): Promise<void> {
  for (const node of ['n1', 'n2'])
    await ok('sql', 'create table u (id int primary key, v int)', '--at', node);
  await ok('wait', 'caught-up');
  await ok('diff');
  await ok('sql', 'create unique index only_here on u (v)');
  const { exit, stdout } = await say(['diff']);
  expect(exit).not.toBe(0);
  expect(stdout).toContain('only_here');
  await ok('expect', 'divergence.state = "diverged"', '--within', '30s');
  await ok('sql', 'drop index only_here');
  await ok('expect', 'divergence.state = "equal"', '--within', '30s');
}

describe.skipIf(version < 15)('PostgreSQL with a logical log', () => {
  test(
    'a subscriber differs by an index, waits for its table, halts at a duplicate, and never leads',
    slow,
    async () => {
      const replab = await cluster('--engine', 'postgres', '--log', 'logical', '--nodes', '2');
      const { ok, say } = replab;
      await ok('put', 'x', 'copied');
      await ok('wait', 'caught-up', '--timeout', '60s');
      expect(await ok('get', 'x', '--read', 'n2')).toContain('copied');
      await expectIndexToDiffer(replab);
      const created = await say(['sql', `${createTable}; insert into t values (1, 'a')`]);
      expect(created.stdout + created.stderr).toContain('does not copy CREATE TABLE');
      await awaitStatus(replab, /n2 halted.*"public.t" does not exist.*repeat the DDL/);
      expect((await say(['status'])).stderr).not.toContain('skip');
      await ok('sql', `${createTable}; insert into t values (2, 'own')`, '--at', 'n2');
      await ok('sql', "insert into t values (2, 'b')");
      await ok('sql', "insert into t values (3, 'c')");
      await awaitStatus(replab, /n2 halted.*Key \(id\)=\(2\)/);
      expect(await replab.json('skip', 'n2')).toMatchObject({ skipped: 'from n1', halted: null });
      await awaitStatus(replab, /diverged/);
      expect(await readRows(replab, 'n2')).toBe('1a 2own 3c');

      expect((await say(['put', 'x', '1', '--at', 'n2'])).exit).toBe(8);
      await ok('kill', 'n1');
      expect((await say(['failover'])).stderr).toContain('no follower of this engine can become the leader');
    },
  );

  test.skipIf(version >= 16)('a mesh is refused if the version lacks origin = none', async () => {
    const { exit, stderr } = await shell().say(['up', ...mesh]);
    expect([exit, stderr]).toEqual([8, expect.stringContaining('version 16 or newer')]);
  });

  test.skipIf(version < 16)('in a mesh, updates diverge in silence, and inserts halt', slow, async () => {
    const replab = await cluster(...mesh);
    const { ok } = replab;
    const nodes = ['n1', 'n2'];
    const writeApart = async (sql: string): Promise<void> => {
      await ok('isolate', 'n2');
      for (const node of nodes) await ok('sql', sql.replace('NODE', node), '--at', node);
      await ok('heal');
    };
    for (const node of nodes) await ok('sql', createTable, '--at', node);
    await ok('sql', "insert into t values (1, 'a')", '--at', 'n2');
    await ok('wait', 'converged', '--timeout', '60s');

    await writeApart("update t set v = 'NODE'");
    await awaitStatus(replab, /diverged/);
    expect([await readRows(replab, 'n1'), await readRows(replab, 'n2')]).toEqual(['1n2', '1n1']);

    await writeApart("insert into t values (2, 'NODE')");
    await awaitStatus(replab, /halted.*halted/);
    expect(await replab.json('conflicts')).toMatchObject({ open: 2 });
    for (const node of nodes) await ok('skip', node);
    await ok('wait', 'caught-up', '--timeout', '60s');
    expect([await readRows(replab, 'n1'), await readRows(replab, 'n2')]).toEqual(['1n2 2n1', '1n1 2n2']);
  });
});
