import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ServerNode } from '../../../src/cluster/servers/server.ts';
import { describeFilter } from '../../../src/cluster/servers/setting-table.ts';
import { BinlogRowReader } from '../../../src/engines/mysql-family/binlog-rows.ts';
import { readBinlogTail } from '../../../src/engines/mariadb/binlog-tail.ts';
import { readBinlogValue } from '../../../src/engines/mysql-family/binlog-values.ts';
import { readMariaLog } from '../../../src/engines/mariadb/binlog.ts';
import type { MysqlConnection } from '../../../src/engines/mysql-family/connection.ts';
import { binlogFilters } from '../../../src/engines/mysql-family/options.ts';

function buildEvent(type: number, body = Buffer.alloc(0)): Buffer {
  const header = Buffer.alloc(19);
  header.writeUInt8(type, 4);
  header.writeUInt32LE(1, 5);
  header.writeUInt32LE(header.length + body.length, 9);
  return Buffer.concat([header, body]);
}

function buildGtid(sequence: number, domain = 0): Buffer {
  return buildEvent(162, Buffer.from(Uint32Array.of(sequence, 0, domain).buffer));
}

const oldTimeTable = buildEvent(19, Buffer.from(`${'\0'.repeat(8)}\x01d\0\x01t\0\x02\x03\x0C`));

test.for([
  [null, '11.8.9', [buildGtid(9, 7), buildGtid(5)]],
  ['12.3.1', '12.3.1', [buildGtid(5)]],
  ['encrypted', '10.11.19', [buildEvent(164), buildGtid(5)]],
  ['gtid_domain_id', '10.11.19', [buildGtid(5), buildGtid(1, 7)]],
  ['ends before', '10.11.19', [buildGtid(1)]],
  ['unknown type 172', '11.8.9', [buildGtid(6), buildEvent(172)]],
  ['mysql56_temporal_format', '10.11.19', [buildGtid(6), oldTimeTable]],
] as const)('the reason why a log with a fork at 5 is not known: %s', async ([reason, version, events]) => {
  const dir = mkdtempSync(join(tmpdir(), 'replab-binlog-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  mkdirSync(join(dir, 'data'));
  writeFileSync(join(dir, 'data', 'binlog.000001'), Buffer.concat([Buffer.alloc(4), ...events]));
  const node = { id: 'n1', dir, installation: { version, programs: {} } } as ServerNode;
  expect(await readBinlogTail(node, { branch: '1', ancestors: [] }, 5, Promise.resolve(null))).toEqual({
    count: 0,
    rows: [],
    unknown: reason && expect.stringContaining(reason),
  });
});

test('text that lacks a transaction of the file is an error', () => {
  const reader = new BinlogRowReader({ tables: new Map(), main: '' });
  expect(() => [...reader.take([], { gtids: new Set(['0-1-6']), literals: new Set() })]).toThrow(
    'unknown form',
  );
});

test.for([
  ['float(10,2)', '12.5', '12.50'],
  ['float(10,2)', '12345.7', undefined],
  ["enum('a','?')", '2', undefined],
])('a %s that is printed as %s', ([type, text, value]) => {
  expect(readBinlogValue(text!, { name: 'c', type: type!, charset: '' }, new Set())).toBe(value);
});

test('only a setting that leaves out writes is a filter', () => {
  const settings = [
    ['n2:replicate_wild_ignore_table', 'a.%'],
    ['binlog_do_db', 'replab'],
    ['slave_skip_errors', '1062'],
    ['slave_skip_errors', 'OFF'],
    ['replicate_do_db', ''],
    ['replicate_events_marked_for_skip', 'REPLICATE'],
  ] as const;
  expect(settings.filter(([name, value]) => describeFilter(binlogFilters, { [name]: value }))).toEqual(
    settings.slice(0, 3),
  );
});

test('log reads each page once if the server gives 0 as the end of an event', async () => {
  const events = Array.from({ length: 6000 }, (_, i) =>
    i % 2 === 0 ? ['', i + 4, 'Gtid', 1, 0, `GTID 0-1-${i / 2 + 1}`] : ['', i + 4, 'Query', 1, 0, 'x'],
  );
  let pages = 0;
  const readRows = async (sql: string) => {
    if (sql === 'SHOW BINARY LOGS') return [['binlog.000001']];
    expect(++pages).toBeLessThan(3);
    const [from, skipped, limit] = /FROM (\d+) LIMIT (\d+), (\d+)/.exec(sql)!.slice(1).map(Number);
    return events.slice(from! - 4 + skipped!).slice(0, limit);
  };
  const records = await readMariaLog({ readRows } as unknown as MysqlConnection, { after: 0, limit: 9000 });
  expect(records.map(({ offset, text }) => `${offset}${text}`)).toEqual(
    Array.from({ length: 3000 }, (_, i) => `${i + 1}x`),
  );
});
