import { expect, test } from 'vitest';
import type { LostReport } from '../../../src/model/lost-report.ts';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const settings = [
  'log_bin_compress=ON',
  'log_bin_compress_min_len=10',
  'binlog_alter_two_phase=ON',
  'binlog_annotate_row_events=OFF',
  'binlog_checksum=NONE',
  'binlog_row_image=MINIMAL',
  'n2:replicate_ignore_table=replab.replab_kv',
];

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'lost and log read a binary log with other settings, and a filter leaves the losses open',
  async () => {
    const config = settings.flatMap((one) => ['--config', one]);
    const { ok, say } = await cluster('--engine', 'mariadb', '--nodes', '2', ...config);
    const readLost = async (): Promise<LostReport> =>
      JSON.parse((await say(['lost', '--json'])).stdout) as LostReport;
    await ok(
      'sql',
      "create table t (id int primary key, a text, b text); insert into t values (1, 'a', 'b')",
    );
    await ok('wait', 'caught-up');
    await ok('isolate', 'n1');
    await ok('sql', String.raw`update t set a = 'two\nlines'; insert into t values (2, 'a \\x09 b', 'b')`);
    expect(await ok('log', 'n1')).toContain('rows of replab.t');
    expect((await say(['sql', 'alter table t add unique (b(1))'])).stderr).toContain('Duplicate entry');
    await ok('sql', 'alter table t add c int');
    await ok('kill', 'n1');
    await ok('failover');
    const { dropped, unknown } = await readLost();
    expect(dropped![0]!.rows).toEqual([
      { action: 'update', table: 't', values: { id: '1', a: 'two\nlines' } },
      { action: 'insert', table: 't', values: { id: '2', b: 'b' }, unread: ['a'] },
      { action: 'statement', table: null, values: { sql: 'alter table t add c int' } },
    ]);
    expect(dropped![0]!.unknown).toContain('replicate_ignore_table');
    expect(unknown.join()).toContain('replicate_ignore_table');
  },
);
