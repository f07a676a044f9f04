import { appendFileSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { decodeCommands, describeWrite } from '../../../src/engines/redis/aof-commands.ts';
import { describeDrops } from '../../../src/model/drops-text.ts';
import { plain } from '../../../src/lib/style.ts';
import { AofOffsets } from '../../../src/engines/redis/aof-tail.ts';
import type { RedisLine } from '../../../src/engines/redis/connection.ts';
import { encodeCommand } from '../../../src/node/process/resp-writer.ts';

const encode = (command: string): string => encodeCommand(command.split(' '));
const firstLine = 'file 1.aof seq 1 type i';

/** A master that one probe has seen at the fork, and that has then logged `text` and died. */
function strand(text: string, fields: Record<string, string> = {}, appendfsync = 'no') {
  const dir = mkdtempSync(join(tmpdir(), 'replab-aof-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  mkdirSync(join(dir, 'appendonlydir'));
  const file = join(dir, 'appendonlydir', '1.aof');
  const setManifest = (lines: string): void =>
    writeFileSync(
      join(dir, 'appendonlydir', 'appendonly.aof.manifest'),
      `file 0.rdb seq 1 type b\n${lines}\n`,
    );
  setManifest(firstLine);
  writeFileSync(file, encode('SELECT 0') + encode('set kept 1'));
  const line = {
    call: async ([name]: readonly string[]) => {
      if (name !== 'CONFIG') throw new Error('the server is dead');
      return { kind: 'array', items: [{ kind: 'bulk', text: appendfsync }] };
    },
  } as unknown as RedisLine;
  const marks = new AofOffsets({ id: 'n1', dir }, line);
  const info = {
    role: 'master',
    redis_version: '8.8.0',
    run_id: 'r',
    master_replid: 'a',
    master_repl_offset: '50',
    aof_enabled: '1',
    aof_base_size: '0',
    aof_current_size: String(statSync(file).size),
    aof_buffer_length: '0',
    ...fields,
  };
  const probe = (more = {}): void => marks.note(new Map(Object.entries({ ...info, ...more })));
  probe();
  appendFileSync(file, text);
  const endpoint = { host: '127.0.0.1', port: 0, user: null, password: null, database: null };
  return { probe, setManifest, open: () => marks.openTail(50, { endpoint, line }, null) };
}

test('a timestamp is no command, wherever a chunk ends', async () => {
  const text = `#TS:1\r\n${encode('set a #TS:2\r\n')}#TS:3\r\n${encode('set b ')}*2\r\n$3\r\ndel`;
  const bytes = [...Buffer.from(text)].map((byte) => Buffer.of(byte));
  expect(await Readable.from(decodeCommands(Readable.from(bytes))).toArray()).toEqual([
    ['set', 'a', '#TS:2\r\n'],
    ['set', 'b', ''],
  ]);
});

test('the commands have their real keys, also after Redis 8 has added offsets to the manifest', async () => {
  const master = strand(['XGROUP CREATE s g 0', 'msetex 1 k v', 'flushdb async'].map(encode).join(''));
  master.setManifest(`${firstLine} startoffset 0 endoffset 99`);
  expect(await master.open().read()).toEqual({
    count: 3,
    unknown: null,
    rows: [
      {
        action: 'xgroup',
        table: null,
        values: { key: 's', value: 'CREATE g 0' },
        arguments: ['CREATE', 's', 'g', '0'],
      },
      { action: 'msetex', table: null, values: { key: 'k', value: 'v' }, arguments: ['1', 'k', 'v'] },
      { action: 'flushdb', table: null, values: { value: 'async' }, arguments: ['async'] },
    ],
  });
});

test.each([
  ['SET,k,a b,PXAT,17', 'a b', 'set k "a b" PXAT 17'],
  ['SET,k,,NX', '', 'set k "" NX'],
  ['MSET,k,1,j,2', '1', 'mset k 1 j 2'],
  ['SETRANGE,k,3,v', 'v', 'setrange k 3 v'],
  ['HSET,k,f,a b', "f 'a b'", 'hset k f "a b"'],
])('a dropped %s keeps its arguments apart', (command, value, line) => {
  const row = describeWrite(command.split(','), null);
  expect(row.values).toEqual({ key: 'k', value });
  const drop = { count: 1, rows: [row], unknown: null, event: 1, from: null, to: null };
  expect(describeDrops([{ ...drop, acknowledged: 'yes' }], 1, 80, plain)[1]).toBe(`  ${line}`);
});

test('a file that may lack writes does not prove that none was dropped', async () => {
  const [off, rewritten] = [strand(''), strand('')];
  const readers = [off.open(), rewritten.open(), strand('', {}, 'everysec').open()];
  off.probe({ aof_enabled: '0' });
  rewritten.setManifest(`${firstLine}\nfile 2.aof seq 2 type i`);
  readers.push(strand('', { aof_buffer_length: '9' }).open());
  expect(await Promise.all(readers.map(async (reader) => (await reader.read()).unknown))).toEqual([
    expect.stringContaining('turned it off'),
    expect.stringContaining('rewritten'),
    expect.stringContaining('everysec'),
    expect.stringContaining('does not show the fork'),
  ]);
});

test.for([
  [{ redis_version: '7.0.15' }, 1],
  [{ redis_version: '8.10.0' }, 0],
  [{ redis_version: '7.2.4', valkey_version: '9.1.0' }, 1],
  [{ redis_version: '7.2.4', valkey_version: '10.0.0' }, 0],
] as const)('only a known version is read: %o', async ([fields, count]) => {
  const tail = await strand(encode('set a 1'), fields).open().read();
  expect([tail.count, tail.unknown === null]).toEqual([count, count === 1]);
});
