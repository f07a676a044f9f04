import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { PgDumpStatement } from '../../src/engines/postgres/dump/split.ts';
import { readDump as read, type ReadDump } from './read-dump.ts';

test.for([
  ['postgres', 'select 1;\n\\! id', '2: \\! is a command of psql'],
  ['postgres', 'select 1 \\g | id', '1: \\g is a command'],
  ['postgres', '\\echo `id`', '1: \\echo is a command'],
  ['postgres', '\\c "host=elsewhere dbname=a"', 'can name only a database'],
  ['postgres', "copy (select 1) TO /* */ Program 'id'", '1: a lab cannot use'],
  ['postgres', '\ncopy t from stdin;\n1\n', '2: the rows of COPY lack their last line'],
  ['mariadb', 'select 1;\nsystem id', '2: system is a command'],
  ['mariadb', '/*!50000 \\! id */;', '1: \\! is a command'],
  ['replab', '.shell id', '1: .shell is a command'],
  ['replab', 'BEGIN;\ncreate table t (a);', '2: the file ends inside a transaction'],
  ['redis', 'set a 1\n"module" load x', '2: module writes no data'],
  ['replab', 'insert into sqlite_sequence (seq, name) values (1, 2)', '1: the built-in nodes take rows'],
  ['postgres', 'select 1;\n/* note\nselect 2;', '2: the comment has no end'],
  ['replab', 'select 1;\n/* note\nselect 2;', '2: this comment has no end'],
  ['mariadb', 'select 1\n/* note select 2', '2: this comment has no end'],
  ['postgres', '--\n-- PostgreSQL database dump\n--\nselect 1;\n', '4: the dump lacks its last line'],
  ['mariadb', '-- MariaDB dump 10.19\nselect 1;\n', '2: the dump lacks its last line, "-- Dump completed"'],
  ['redis', 'set a "b', '1: a quote is not closed'],
  ['redis', '*2\r\n$3\r\ndel\r\n$9\r\na\r\n', '1: the command is not valid RESP'],
] as const)('%s refuses before it sends anything: %j', async ([engine, text, refusal]) => {
  expect(await read(engine, text)).toContain(refusal);
});

test.for([
  ['postgres', "begin; select e'\\';', $a$;$$;$a$, a$b$ /* /* ; */ ; */; commit", 3],
  ['postgres', 'vacuum', 1],
  ['postgres', "select e'a' -- b\n  '\\';'; select e'a' '\\'", 2],
  ['mariadb', "use information_schema; select '\\';', 1--1 # ;\n, \\N", 2],
  ['mariadb', 'create procedure p() begin select 1; commit; end', 1],
  ['replab', "pragma  main.table_info(t); select '\\', [;]", 2],
] as const)('a file of plain SQL stays one request on %s: %j', async ([engine, text, length]) => {
  expect(await read(engine, text)).toMatchObject({ fitsRequest: true, statements: { length } });
});

test('comments have a limit of nesting, so that the memory has one', async () => {
  await expect(read('postgres', `select 1;\n${'/*'.repeat(1_200_000)}`)).rejects.toMatchObject({
    code: 'over-limit',
    given: { detail: 'A comment in a dump has at most 1000000 levels of nesting' },
  });
});

test('a dump may have gzip, UTF-16 and the line ends of Windows', async () => {
  const text = "\uFEFF\\connect -reuse-previous=on \"dbname='a\\' b'\"\r\ncopy t from stdin;\r\né\r\n\\.\r\n";
  const { statements } = (await read('postgres', gzipSync(Buffer.from(text, 'utf16le')))) as ReadDump;
  expect(statements[0]).toMatchObject({ database: "a' b" });
  const { file, at, end } = (statements[1] as PgDumpStatement).rows!;
  expect(file.read(at, end)).toBe('\xC3\xA9\r\n');
});

test('commands for Redis have the quotes of redis-cli, or are RESP', async () => {
  const text = `# keys\nmset à "\\xff\\n\\"" 'it\\'s\\n' ""\r\n*2\r\n$3\r\ndel\r\n$2\r\n\r\n\r\n`;
  expect(await read('redis', text)).toMatchObject({
    statements: [{ words: ['mset', '\xC3\xA0', '\xFF\n"', "it's\\n", ''] }, { words: ['del', '\r\n'] }],
  });
});

test.for([
  ['postgres', "alter type mood add value 'sad'; insert into t values ('sad')"],
  ['postgres', 'do $$ begin insert into t default values; commit; end $$'],
  ['postgres', 'select 1; reindex /* all */ table concurrently t'],
  ['postgres', "select 1; alter system set work_mem = '8MB'"],
  ['postgres', "set standard_conforming_strings = off; select 'a\\'b'"],
  ['postgres', "select 1; set client_encoding = 'LATIN1'"],
  ['mariadb', 'create database if not exists app collate utf8mb4_bin'],
  ['mariadb', "set sql_mode = 'NO_BACKSLASH_ESCAPES'; select 'C:\\', 'D:\\new'"],
  ['mariadb', 'set names latin1; select 1'],
  ['mariadb', "insert into t values ('x' collate utf8mb4_0900_ai_ci)"],
  ['replab', 'select 1; /* a */ pragma /* b */ foreign_keys = on'],
] as const)(
  'a file that a request of %s would change or refuse gets a session: %j',
  async ([engine, text]) => {
    expect(await read(engine, text)).toMatchObject({ fitsRequest: false });
  },
);

test.for([
  `select set_config('a.b', '${'x'.repeat(400)}', true)`,
  'create temp table t () on /* */ commit drop',
])('a statement that lasts until the commit makes its file one transaction: %#', async (text) => {
  expect(await read('postgres', `${text}; select 1`)).toMatchObject({ transaction: 'needed' });
});

test.for([
  ['mariadb', { sql_mode: 'NO_BACKSLASH_ESCAPES' }, "select '\\'; select ';'"],
  [
    'mariadb',
    {},
    "set /* */ @@session.sql_mode = concat(@@sql_mode, ',NO_BACKSLASH_ESCAPES'); select '\\', ';'",
  ],
  ['mariadb', {}, "set @note = 'sql_mode = NO_BACKSLASH_ESCAPES'; select '\\';'"],
  ['mariadb', {}, "delimiter $$\nselect 1; select '$$' end$$ select 2$$"],
  ['postgres', { standard_conforming_strings: 'off' }, "select '\\';'; select 2"],
] as const)('%s reads strings as its settings %j and the file say: %j', async ([engine, config, text]) => {
  expect(await read(engine, text, { config })).toMatchObject({ statements: { length: 2 } });
});

test.for(['utf8', 'utf16le'] as const)(
  'a large file in %s keeps each character and each line',
  async (encoding) => {
    const lines = Array.from({ length: 5000 }, (_, i) => `select '${'😀é'.repeat(150)}${i}'`);
    const text = `\uFEFF${lines.join(';\n')};\n`;
    const { texts } = (await read('postgres', Buffer.from(text, encoding))) as ReadDump;
    expect(Buffer.from(texts.join(';\n'), 'latin1').toString() === lines.join(';\n')).toBe(true);
    await expect(read('postgres', Buffer.from(`${text}\0`, encoding))).rejects.toThrow(
      'f is not valid UTF-8',
    );
    expect(await read('postgres', Buffer.from(`${text}\\! id`, encoding))).toMatch(/^5001: /);
  },
);

test('a statement or a row may be longer than a window, up to the limit of its engine', async () => {
  const long = 'x'.repeat(9 * 2 ** 20);
  const countKept = async (engine: string, text: string) =>
    ((await read(engine, text)) as ReadDump).texts.filter((one) => one.length < long.length / 2).length;
  const rule = `create rule r as on insert to t do (select '${long}'; select 2)`;
  expect(
    await countKept('postgres', `/* ${long}; */ ${rule}; copy t from stdin;\n${long}\n\\.x\n\\.\nselect 1`),
  ).toBe(3);
  expect(
    await countKept('redis', `*2\r\n$3\r\ndel\r\n$${long.length}\r\n${long}\r\n# ${long}\ndel "${long}"`),
  ).toBe(2);
  expect(await read('postgres', `select 1;\nselect '${long};`)).toContain('2: a quote or a comment');
  expect(await read('redis', `ping\nconfig set a "${long}"`)).toContain('2: config writes no data');
  expect(await read('postgres', `copy (select '${long}') to program 'id'`)).toContain('1: a lab cannot use');
  const longest = `select '${'x'.repeat(9 * 2 ** 20 - 9)}'`;
  expect(await read('replab', longest)).toMatchObject({ texts: { length: 1 } });
  await expect(read('replab', `select 1;\n${longest}a`)).rejects.toMatchObject({
    code: 'over-limit',
    given: {
      source: 'The statement in f, line 2,',
      detail: 'A statement for the built-in nodes has at most 9 MiB',
    },
  });
});

test('a large file loads without a temporary directory', async () => {
  vi.stubEnv('TMPDIR', '/dev/null/none');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await read('replab', `a;${' '.repeat(5e6)}b`)).toMatchObject({ texts: ['a', 'b'] });
});
