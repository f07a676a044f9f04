// @module-tag full
import { describe, expect, test } from 'vitest';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { longLimit } from '../../support/limits.ts';
import { has } from '../../support/missing.ts';
import { until } from '../../support/until.ts';
import { cluster, shell, type Shell } from '../replab.ts';
import { isEngineInstalled, listPostgresVersions } from './installed.ts';
import { connectAsApp } from './postgres-access.ts';

const versions = (await isEngineInstalled('postgres')) ? await listPostgresVersions() : [];
const version = versions[0]?.major ?? 0;
const newest = versions.findLast(({ major }) => major >= 16);
const hasMesh = version > 0 && has('postgres@16', newest !== undefined, 'replab engines install postgres');

const mesh = ['--mode', 'multi-leader', '--nodes', '2'];
const createTable = 'create table t (id int primary key, v text)';

function awaitStatus({ json }: Shell, text: RegExp): Promise<unknown> {
  const says = async (): Promise<boolean> => text.test((await json<Snapshot>('status')).health.summary);
  return until(`status says ${text}`, says);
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
  await ok('expect', 'divergence.state = "equal"', '--within', longLimit);
  await ok('diff');
  await ok('sql', 'create unique index only_here on u (v)');
  const { exit, stdout } = await say(['diff']);
  expect(exit).not.toBe(0);
  expect(stdout).toContain('only_here');
  await ok('expect', 'divergence.state = "diverged"', '--within', longLimit);
  await ok('sql', 'drop index only_here');
  await ok('expect', 'divergence.state = "equal"', '--within', longLimit);
}

/** `watch` takes a node without a digest for one that clients write to. */
async function expectDigestsToOutlastRetries({ json }: Shell): Promise<void> {
  const positions = new Set<string>();
  await until('the WAL to grow six times, with digests all the while', async () => {
    const { nodes } = await json<{ nodes: readonly { have: unknown; digest: string | null }[] }>('status');
    if (nodes.some(({ digest }) => digest === null)) positions.clear();
    else positions.add(JSON.stringify(nodes[0]!.have));
    return positions.size > 6;
  });
}

const otherSettings = [
  "timezone = 'Asia/Tokyo'",
  'datestyle = german',
  'intervalstyle = iso_8601',
  'extra_float_digits = -9',
  'bytea_output = escape',
  'search_path = s',
  'quote_all_identifiers = on',
  'standard_conforming_strings = off',
  'lock_timeout = 1',
  'statement_timeout = 500',
];

/** Leaves the nodes equal. */
async function expectOnlyDataToCount(replab: Shell): Promise<void> {
  const { ok, say } = replab;
  const [first, second] = [await connectAsApp(replab, 'n1'), await connectAsApp(replab, 'n2')];
  for (const app of [second, first])
    await app.query(String.raw`create schema s; create table s.kinds (at timestamptz default '2026-02-01 12:00Z',
      i interval default '1 day', f float8 default pi(), b bytea default '\x00ff', r regclass default 's.kinds', v int)`);
  // The second text is the first after pg_dump.
  await first.query(
    "create table s.dumped (a varchar(9), check (a between 'a' and 'z' and a in ('x', 'y''s')))",
  );
  await second.query(`create table s.dumped (a varchar(9), check (((a::text >= 'a') and (a::text <= 'z'))
    and a::text = any ((array['x'::varchar, 'y''s'::varchar])::text[])))`);
  await first.query('insert into s.kinds default values');
  await second.query(otherSettings.map((setting) => `alter role postgres set ${setting}`).join(';'));
  await ok('wait', 'caught-up');

  await second.query('begin; lock s.kinds');
  const diff = say(['diff']);
  const waiting = `select pg_stat_clear_snapshot(); select from pg_stat_activity
    where usename = 'postgres' and wait_event_type = 'Lock' and clock_timestamp() > query_start + '0.6s'`;
  await until('diff to outlast the limits of its role', async () => (await second.query(waiting)).length > 0);
  await second.query('commit');
  expect(await diff).toMatchObject({ exit: 0 });

  await second.query('begin; lock s.kinds');
  expect(await say(['diff', '--timeout', '5s'])).toMatchObject({
    exit: 2,
    stdout: expect.stringMatching(/n2 .*`--timeout`/),
  });
  await second.query('alter table s.kinds alter v type bigint, add check (v > 0); commit');
  expect((await say(['diff'])).stdout).toMatch(/v +integer +bigint\n.*no such definition +CHECK \(v > 0\)/);
  await second.query('alter role postgres reset all');
  const trigger =
    'create trigger quiet before update on s.kinds for each row execute function suppress_redundant_updates_trigger()';
  await first.query(`create type s.pair as (a int); create domain s.word text; create table s.parent ();
    create table s.child (); ${trigger}`);
  await second.query(`create type s.pair as (a text); create domain s.word text collate "C"; create table s.parent ();
    create table s.child () inherits (s.parent); ${trigger}; alter table s.kinds disable trigger quiet`);
  const { stdout } = await say(['diff', '--json']);
  for (const part of ['type pair', 'type word', 'INHERITS s.parent', 'trigger quiet'])
    expect(stdout).toContain(part);
  for (const app of [first, second]) await app.query('drop schema s cascade');
}

describe.skipIf(version === 0)('PostgreSQL with a logical log', () => {
  test.skipIf(version < 15)(
    'a subscriber differs by an index, waits for its table, halts at a duplicate, and never leads',
    async () => {
      const replab = await cluster('--engine', 'postgres', '--log', 'logical', '--nodes', '2');
      const { ok, say } = replab;
      await ok('put', 'x', 'copied');
      await ok('wait', 'caught-up', '--timeout', longLimit);
      expect(await ok('get', 'x', '--read', 'n2')).toContain('copied');
      await expectIndexToDiffer(replab);
      await expectOnlyDataToCount(replab);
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

  test.skipIf(version < 15)('a write at a subscriber is not green while the leader is busy', async () => {
    const replab = await cluster('--engine', 'postgres', '--log', 'logical', '--nodes', '2');
    const { ok, json } = replab;
    const [leader, subscriber] = [await connectAsApp(replab, 'n1'), await connectAsApp(replab, 'n2')];
    const isInDoubt = async (): Promise<boolean> =>
      (await json<Snapshot>('status')).health.summary.includes('n2 may have taken writes as a follower');
    for (const app of [subscriber, leader]) await app.query(createTable);
    await leader.query("insert into t select generate_series(1, 2000), 'a'; delete from t where id > 1");
    await ok('wait', 'converged', '--timeout', longLimit);

    // The data are not compared while a statement that has written runs.
    const busy = leader
      .query("do $$ begin insert into t values (2, 'b'); perform pg_sleep(600); end $$")
      .catch(() => {});
    await ok('put', 'x', '1');
    // As autovacuum does, this commits twice: when it truncates the table, and with the statistics.
    await subscriber.query('vacuum analyze t');
    expect(await subscriber.query("select from pg_class where relname = 't' and relpages = 1")).toHaveLength(
      1,
    );
    await subscriber.query('begin; delete from t; rollback');
    await subscriber.query('begin; delete from t');
    expect(await isInDoubt()).toBe(false);
    await subscriber.query('analyze t; commit');
    await until('the write to show', isInDoubt);

    await ok('sql', "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'");
    await busy;
    await awaitStatus(replab, /diverged/);
    expect(await isInDoubt()).toBe(false);
  });

  test.skipIf(version >= 16)('a mesh is refused if the version lacks origin = none', async () => {
    const { exit, stderr } = await shell().say(['up', '--engine', 'postgres', ...mesh]);
    expect([exit, stderr]).toEqual([8, expect.stringContaining('version 16 or newer')]);
  });

  for (const { word } of versions.filter(({ major }) => major >= 16))
    test(`in a mesh of ${word}, ANALYZE is no write, and a skipped update shows at once`, async () => {
      const replab = await cluster('--engine', word, ...mesh, '--config', 'log_error_verbosity=verbose');
      const { ok, json } = replab;
      const readNotes = async (): Promise<unknown> => {
        await ok('wait', 'caught-up', '--timeout', longLimit);
        return (await json<Snapshot>('status')).health.noteDetails
          .filter(({ topic }) => topic === 'writes-at-risk')
          .map(({ text }) => text);
      };
      for (const node of ['n1', 'n2']) await ok('sql', createTable, '--at', node);
      await ok('sql', "insert into t values (1, 'a')", '--at', 'n1');
      await ok('wait', 'converged', '--timeout', longLimit);

      await ok('isolate', 'n2');
      await ok('sql', "insert into t values (2, 'b')", '--at', 'n1');
      await ok('sql', 'analyze t', '--at', 'n2');
      await ok('heal');
      expect(await readNotes()).toEqual([]);

      await ok('isolate', 'n2');
      await ok('sql', 'delete from t where id = 1', '--at', 'n1');
      await ok('sql', "update t set v = 'c' where id = 1", '--at', 'n2');
      await ok('heal');
      expect(await readNotes()).toEqual(['a node has skipped 1 update of a missing row']);
    });

  test.runIf(hasMesh)('in a mesh, updates diverge in silence, and inserts halt', async () => {
    const replab = await cluster('--engine', newest!.word, ...mesh);
    const { ok } = replab;
    const nodes = ['n1', 'n2'];
    const writeApart = async (sql: string): Promise<void> => {
      await ok('isolate', 'n2');
      for (const node of nodes) await ok('sql', sql.replace('NODE', node), '--at', node);
      await ok('heal');
    };
    for (const node of nodes) await ok('sql', createTable, '--at', node);
    await ok('sql', "insert into t values (1, 'a')", '--at', 'n2');
    await ok('wait', 'converged', '--timeout', longLimit);

    await ok('expect', 'health.shards[0].conflicts.lostAtLeast = 0');

    await writeApart("update t set v = 'NODE'");
    await awaitStatus(replab, /diverged/);
    await ok('expect', 'health.shards[0].conflicts.lostAtLeast = null', '--within', longLimit);
    expect([await readRows(replab, 'n1'), await readRows(replab, 'n2')]).toEqual(['1n2', '1n1']);

    await writeApart("insert into t values (2, 'NODE')");
    await awaitStatus(replab, /halted.*halted/);
    expect(await replab.json('conflicts')).toMatchObject({ open: 2 });
    await expectDigestsToOutlastRetries(replab);
    for (const node of nodes) await ok('skip', node);
    await ok('wait', 'caught-up', '--timeout', longLimit);
    expect([await readRows(replab, 'n1'), await readRows(replab, 'n2')]).toEqual(['1n2 2n1', '1n1 2n2']);
  });
});
