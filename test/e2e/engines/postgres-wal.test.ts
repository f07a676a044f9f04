import { expect, test } from 'vitest';
import { PgConnection } from '../../../src/engines/postgres/connection.ts';
import type { LostReport } from '../../../src/model/lost-report.ts';
import { longLimitMs } from '../../support/limits.ts';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const schema = { action: 'schema', table: null, values: {} };
const insert = (values: object, more = {}) => ({ action: 'insert', table: 't', values, ...more });
const note = `${'ab'.repeat(90)}é`;

test.skipIf(!(await isEngineInstalled('postgres')))(
  'the settings of PostgreSQL change no dropped row, and lost says when they hide some',
  async () => {
    const config = ['wal_level=replica', 'quote_all_identifiers=on'].flatMap((one) => ['--config', one]);
    const { ok, say } = await cluster('--engine', 'postgres', '--nodes', '2', '--sync', '1', ...config);
    const { hostname: host, port, username: user, password } = new URL(await ok('url', 'n1'));
    const endpoint = { host, port: Number(port), user, password, database: 'postgres' };
    const client = await PgConnection.open(endpoint, AbortSignal.timeout(longLimitMs));
    const [server] =
      await client.query(`create table t (c0 text, at timestamp); insert into t values ('kept');
      create role hasty; alter role hasty set synchronous_commit = off;
      select current_setting('server_version_num') as version`);
    await ok('wait', 'caught-up');
    await ok('isolate', 'n1');

    await client.query('set synchronous_commit = local');
    await client.query('alter table t alter at type timestamptz');
    const [at, rows] = ['2020-01-02 03:04:05+00', [schema] as object[]];
    // After a checkpoint, the new name and the new row are only in compressed images of their pages.
    for (const [i, method] of ['pglz', 'lz4', 'zstd'].entries()) {
      await client.query(`set wal_compression = ${method}; checkpoint`);
      await client.query(
        `alter table t rename c${i} to c${i + 1}; insert into t values ('${note}', '${at}')`,
      );
      rows.push(schema, insert({ [`c${i + 1}`]: note, at }));
    }
    if (Number(server!['version']) >= 180_000) {
      await client.query('alter table t add size int generated always as (length(c3)) virtual');
      await client.query("insert into t values ('x')");
      rows.push(schema, insert({ c3: 'x', at: null }, { unread: ['size'] }));
    }
    client.close();
    await ok('kill', 'n1');
    await ok('promote', 'n2', '--force');

    const unknown = 'with synchronous_commit=off, the WAL may lack the last commits';
    const [drop] = (JSON.parse((await say(['lost', '--json'])).stdout) as LostReport).dropped!;
    expect(drop).toMatchObject({ acknowledged: 'perhaps', unknown });
    expect(drop!.rows).toEqual(rows);
  },
);
