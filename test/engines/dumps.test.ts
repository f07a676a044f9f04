import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { checkDumpOfLab, locateDumpError, unpackDump } from '../../src/app/commands/shared/dump-file.ts';
import type { Dump } from '../../src/cluster/client/dumps/contract.ts';
import { findEngine } from '../../src/engines/engines.ts';

/** Reads a file as a lab does. A text is the refusal. */
async function read(engine: string, bytes: string | Buffer): Promise<Dump | string> {
  const reader = await findEngine(engine)!.dumps!.loadReader();
  const file = await unpackDump(new AbortController(), reader, 'f', Buffer.from(bytes));
  try {
    const dump = reader.read(file.text);
    checkDumpOfLab({ startsPrograms: false }, dump);
    return dump;
  } catch (error) {
    const { line, detail } = locateDumpError(file, error);
    return `${line}: ${detail}`;
  }
}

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
  ['redis', 'set a "b', '1: a quote is not closed'],
  ['redis', '*2\r\n$3\r\ndel\r\n$9\r\na\r\n', '1: the command is not valid RESP'],
] as const)('%s refuses before it sends anything: %j', async ([engine, text, refusal]) => {
  expect(await read(engine, text)).toContain(refusal);
});

test.for([
  ['postgres', "begin; select e'\\';', $a$;$$;$a$, a$b$ /* /* ; */ ; */; commit", 3],
  ['postgres', 'vacuum', 1],
  ['mariadb', "use information_schema; select '\\';', 1--1 # ;\n, \\N", 2],
  ['mariadb', 'create procedure p() begin select 1; commit; end', 1],
  ['replab', "pragma  main.table_info(t); select '\\', [;]", 2],
] as const)('a file of plain SQL stays one request on %s: %j', async ([engine, text, length]) => {
  expect(await read(engine, text)).toMatchObject({ fitsRequest: 'yes', statements: { length } });
});

test('a dump may have gzip, UTF-16 and the line ends of Windows', async () => {
  const text = "\uFEFF\\connect -reuse-previous=on \"dbname='a\\' b'\"\r\ncopy t from stdin;\r\né\r\n\\.\r\n";
  expect(await read('postgres', gzipSync(Buffer.from(text, 'utf16le')))).toMatchObject({
    statements: [{ database: "a' b" }, { rows: { text: '\xC3\xA9\r\n' } }],
  });
});

test('commands for Redis have the quotes of redis-cli, or are RESP', async () => {
  const text = `# keys\nmset à "\\xff\\n\\"" 'it\\'s\\n' ""\r\n*2\r\n$3\r\ndel\r\n$2\r\n\r\n\r\n`;
  expect(await read('redis', text)).toMatchObject({
    statements: [{ words: ['mset', '\xC3\xA0', '\xFF\n"', "it's\\n", ''] }, { words: ['del', '\r\n'] }],
  });
});
