import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { readTypedLines } from '../../src/app/cli/typed-lines.ts';
import { readTextFile } from '../../src/cluster/user-files/input.ts';
import { isLab } from '../../src/app/commands/shared/lab-names.ts';
import { valueOfBytes } from '../../src/app/commands/shared/values.ts';
import { openAll, openLab } from '../../src/app/labs/catalogue.ts';
import { readAnswerFile } from '../../src/app/labs/exercises/answer-file.ts';
import { digestLab, isDigestOf } from '../../src/app/labs/exercises/handout.ts';
import { blocksOf, type Lab } from '../../src/app/labs/lab.ts';
import { readLab } from '../../src/app/labs/parse/read-lab.ts';
import { skeleton } from '../../src/app/labs/skeleton.ts';
import { noteSkippedFiles, warnOfUnreadAnswers } from '../../src/app/labs/output/skipped.ts';
import { loadSinkRule } from '../../src/modes/single-leader/sink/rule.ts';
import { checkSqlScript } from '../../src/cluster/client/sql-script.ts';
import { exitCodeOf, toReplabError, type ReplabError } from '../../src/cluster/control/errors/errors.ts';
import { readRecordedEvents } from '../../src/cluster/recording/read-events.ts';
import { readRecording } from '../../src/cluster/recording/read-recording.ts';
import { closestWord } from '../../src/lib/closest-word.ts';
import { decodeFile } from '../../src/lib/decode-file.ts';
import { inputLimits } from '../../src/lib/input-limits.ts';
import { isJsonDeeperThan } from '../../src/lib/nesting.ts';
import { listUnusedRegions, parseLatency } from '../../src/model/latency.ts';
import { parse } from '../../src/cluster/client/expectation/ast.ts';
import { evaluate } from '../../src/cluster/client/expectation/evaluate.ts';
import { locateAccepted } from '../../src/app/testing/accepted/accepted.ts';
import { writeStarter } from '../../src/app/labs/commands/challenge/starter.ts';
import { tempDir } from '../support/until.ts';
import { findEngine } from '../../src/engines/engines.ts';
import { restoreEvent } from '../../src/model/event.ts';

const { signal } = new AbortController();
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const crlf = (text: string): string => text.replaceAll('\n', '\r\n');
const nest = (open: string, close: string, depth: number): string =>
  `${open.repeat(depth)}1${close.repeat(depth)}`;
const wordsOf = (lab: Lab) => blocksOf(lab).map(({ commands }) => commands.map(({ words }) => words));

const forms: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8 with a byte order mark and CRLF': (text) => Buffer.from(`\uFEFF${crlf(text)}`),
  'UTF-16 of PowerShell': (text) => utf16(`\uFEFF${crlf(text)}`),
  'UTF-16BE': (text) => utf16(`\uFEFF${text}`).swap16(),
  'UTF-16 that iconv has given a second mark': (text) => utf16(`\uFEFF\uFEFF${text}`),
};

const utf32 = (text: string): Buffer =>
  Buffer.from(Uint32Array.from(text, (char) => char.codePointAt(0)!).buffer);

const refusedForms: Readonly<Record<string, (text: string) => Buffer>> = {
  'Latin-1': (text) => Buffer.from(`${text}é`, 'latin1'),
  'UTF-16LE without a mark': utf16,
  'UTF-16BE without a mark': (text) => utf16(text).swap16(),
  'UTF-16 that is cut off': (text) => utf16(`\uFEFF${text}`).subarray(0, -1),
  'UTF-32': (text) => utf32(`\uFEFF${text}`),
  'UTF-32 without a mark': utf32,
};

function save(name: string, content: string | Buffer, dir = tempDir()): string {
  const path = join(dir, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

/** The exit code and the cause. */
async function refusalOf(read: () => unknown): Promise<string> {
  try {
    await read();
    return 'accepted';
  } catch (thrown) {
    const error = toReplabError(thrown);
    return `${exitCodeOf(error)} ${String(error.facts['detail'] ?? (error as ReplabError<'usage'>).facts.message)}`;
  }
}

describe.for(Object.entries(forms))('saved as %s', ([, encode]) => {
  const text = 'a é\n一上 😀\n';

  test('a file has the same text', async () => {
    expect(await readTextFile({ signal }, save('t', encode(text)), inputLimits.token)).toBe(text);
  });

  test('a pipe has the same lines, even if it brings one byte at a time', async () => {
    const typed = readTypedLines(Readable.from([...encode(text)].map((byte) => Buffer.of(byte))), signal);
    expect([await typed.next(), await typed.next(), await typed.next()]).toEqual(['a é', '一上 😀', null]);
  });

  test('a lab with trailing spaces and the extension .MD has the same commands and digest', () => {
    const source = skeleton.replace('put x old', 'put x \\\n  old');
    const dir = dirname(save('one.MD', encode(`\n${source}`.replaceAll('\n', '  \n'))));
    const plain = readLab('one', 'one.md', source);
    expect(openAll(dir).labs.map(wordsOf)).toEqual([wordsOf(plain)]);
    expect(digestLab(openLab(dir, 'one'))).toBe(digestLab(plain));
  });

  test('a rule works, with the files that it imports', async () => {
    const dir = dirname(save('a.TS', encode('export const a: string = "é";\n')));
    save('b.js', encode('exports.b = require("./c.json");\n'), dir);
    save('c.json', encode('"名"\n'), dir);
    const source =
      'import { a } from "./a.TS";\nimport { b } from "./b.js";\nexport const map = () => ({ id: a + b });';
    const rule = await loadSinkRule(save('rule.MJS', encode(source), dir));
    expect(await rule.map({ table: 't', id: '1', row: {} })).toMatchObject({ id: 'é名' });
  });
});

describe.for(Object.entries(refusedForms))('saved as %s', ([, encode]) => {
  const refusal = 'is not valid UTF-8 text, or has a NUL byte. Save it as plain text in UTF-8';

  test('a history is refused, although its strings may have NUL', () => {
    expect(decodeFile(encode('{:value "a"}\n'), { allowNul: true })).toEqual({ wrong: refusal });
  });

  test('a pipe is refused', async () => {
    const typed = readTypedLines(Readable.from([encode('a')]), signal);
    await expect(typed.next()).rejects.toThrow(`Standard input ${refusal}`);
  });

  test('a lab is recognized, so that a list of labs can say what is wrong with it', () => {
    expect(isLab(save('notes.md', encode(skeleton)))).toBe(true);
  });
});

test('NUL is refused, except in a format that allows it', () => {
  const bytes = Buffer.from('["a\0"]');
  expect(decodeFile(bytes)).toHaveProperty('wrong');
  expect(decodeFile(bytes, { allowNul: true })).toEqual({ text: '["a\0"]' });
});

test('a value keeps each byte of UTF-8, and UTF-16 loses only its byte order mark', () => {
  expect(valueOfBytes(Buffer.from('\uFEFFé'), 'f')).toBe('\uFEFFé');
  for (const bytes of [Buffer.from('é \r\n'), utf16('\uFEFFé \r\n')])
    expect(valueOfBytes(bytes, 'f')).toBe('é \r\n');
});

test('a digest of an earlier release, which counted trailing spaces, still matches', () => {
  const digest = createHash('sha256').update('a  \nb').digest('hex').slice(0, 16);
  expect(isDigestOf({ source: 'a  \n\nb\n', tasks: [], sections: [] }, digest)).toBe(true);
  expect(isDigestOf({ source: 'a  \n\nc\n', tasks: [], sections: [] }, digest)).toBe(false);
});

test.for([
  ['replab', "select 'a\\';\n\\c shop", '8 \\c is a command of psql'],
  ['replab', '-- x\n.mode csv', '8 .mode is a command of the sqlite3 shell'],
  ['replab', 'select t\n.a, [\\c], source from t -- \\c', 'accepted'],
  ['postgres', "select $a$ it's $a$ \\gset", '8 \\gset is a command of psql'],
  ['postgres', 'COPY t (a) FROM stdin;\n1\n\\.', '8 COPY FROM stdin needs psql'],
  ['postgres', "select $$\\d$$, E'a''\\'\\d' /* /* */ \\d */", 'accepted'],
  ['postgres', 'select\u00A01', '8 the invisible character U+00A0'],
  ['replab', 'select\u30001', '8 the invisible character U+3000'],
  ['postgres', "select '\u00A0'", 'accepted'],
  ['mariadb', 'DELIMITER //', '8 DELIMITER is a command of the mariadb client'],
  ['mariadb', "select 'it\\'s \\n', \\N # \\c", 'accepted'],
] as const)('text that is not SQL is named on %s: %j', async ([engine, sql, said]) => {
  expect(await refusalOf(() => checkSqlScript(sql, findEngine(engine)!.sql))).toContain(said);
});

describe('past a limit', () => {
  test.for<readonly [string, (path: string) => unknown]>([
    ['h.edn', (path) => readTextFile({ signal }, path, inputLimits.history)],
    ['endless', () => readTextFile({ signal }, '/dev/zero', inputLimits.token)],
    ['one.md', (path) => openLab(null, path)],
    ['rule.mjs', loadSinkRule],
    ['recording/about.json', (path) => readRecording(dirname(dirname(path)))],
  ])('a huge file is refused: %s', async ([name, read]) => {
    const path = save(name, '');
    truncateSync(path, 2 ** 32);
    expect(await refusalOf(() => read(path))).toMatch(/^3 .*has at most \d+ MiB/);
  });

  test.for([
    ['YAML in brackets', '[]', nest('[', ']', 20_000)],
    ['YAML in blocks', '[]', `\n${nest('- ', '', 20_000)}`],
    ['quotations', 'What it is about', nest('>', '', 5000)],
    ['emphasis', 'What it is about', nest('*', '*', 200)],
    ['brackets of an expression', 'write.at.text', nest('(', ')', 20_000)],
    ['operators of an expression', 'write.at.text', nest('1+', '', 300)],
  ] as const)('a lab is refused for nested %s', async ([, plain, deep]) => {
    expect(await refusalOf(() => readLab('one', 'one.md', skeleton.replace(plain, deep)))).toMatch(
      /^3 .*nested too deeply/,
    );
  });

  test('a word of megabytes gets no guess, in time', () => {
    expect(closestWord('x'.repeat(3e7), ['status', 'put'])).toBeNull();
  });

  test('JSON and SQL are refused from the first level too many, and strings do not count', async () => {
    expect(['[{"a":"\\"[["},[]]', '[{"a":[]}]'].map((text) => isJsonDeeperThan(text, 2))).toEqual([
      false,
      true,
    ]);
    expect(readAnswerFile(save('a.json', nest('[', ']', 201)))).toMatch(/^It is nested too deeply/);
    expect(await refusalOf(() => checkSqlScript(nest('(', ')', 1000), {}))).toBe('accepted');
    expect(await refusalOf(() => checkSqlScript(nest('(', ')', 1001), {}))).toMatch(/^3 .*1000 levels/);
  });
});

describe('input that is left out is named', () => {
  test('a lab with another extension', () => {
    const dir = dirname(save('one.md', skeleton));
    save('two.md.txt', skeleton, dir);
    save('notes.txt', 'no lab', dir);
    expect(noteSkippedFiles(dir, ['one'])).toEqual([expect.stringContaining('two.md.txt is left out')]);
  });

  test('unknown and repeated fields within an answer', () => {
    const text = readFileSync(join(import.meta.dirname, '../example-course/handed-in/ada.json'), 'utf8');
    const notes: string[] = [];
    for (const one of [text, text.replaceAll('"verdict"', '"why": 1, "verdict": "wrong", "verdict"')])
      readAnswerFile(save('a.json', one), (note) => notes.push(note));
    expect(notes).toEqual([
      expect.stringContaining('a field twice'),
      'It has 2 fields that replab does not read.',
    ]);
  });

  test.for([
    ['a\n\nb\n', 1],
    ['a\n# b\n', 0],
    ['a\nQuit\nb\n', 0],
  ] as const)('answers after the last one, in a pipe that stays open: %j', async ([text, expected]) => {
    const pipe = new PassThrough();
    pipe.write(text);
    const typed = readTypedLines(pipe, signal);
    await typed.next();
    const warnings: string[] = [];
    await warnOfUnreadAnswers(typed, { warn: (one) => void warnings.push(one) });
    typed.close();
    expect(warnings).toHaveLength(expected);
  });

  test('latencies of another region, or of a pair that JSON has twice', () => {
    expect(listUnusedRegions('eu:us=8ms\neu:ap=9ms', ['eu', 'us'])).toEqual(['ap']);
    expect(parseLatency('{"eu:us": "8ms", "eu:us": "9ms"}', ['eu', 'us'])).toContain('given twice');
  });

  test('the last events of a recording, if they have invalid bytes or are nested too deeply', () => {
    const lines = ['1', '"é"', nest('[', ']', 300)].map(
      (value, i) => `{"seq":${i + 1},"axisMs":0,"node":null,"name":"ready","fields":{"a":${value}}}\n`,
    );
    const gaps: string[] = [];
    expect(
      readRecordedEvents(dirname(save('events.ndjson', Buffer.from(lines.join(''), 'latin1'))), gaps),
    ).toHaveLength(1);
    expect(gaps).toEqual(['The file of events has 2 damaged lines.']);
  });

  test('an event of a recording that lacks a field', () => {
    const [line, gaps] = ['{"seq":1,"axisMs":0,"node":null,"name":"cut","fields":{"id":"f1"}}\n', []];
    const events = readRecordedEvents(dirname(save('events.ndjson', line)), gaps);
    expect(events.map(restoreEvent)).toMatchObject([{ name: 'cut', fields: { id: 'f1' } }]);
    expect(gaps).toEqual(['replab does not understand 1 event, so faults and states may be missing.']);
  });
});

test('the case of the extension of accepted results and of a starter makes no difference', () => {
  const dir = dirname(save('replab.accepted.YAML', 'version: 1'));
  const path = locateAccepted({ optionsFile: join(dir, 'replab.yaml') }, { accept: false, accepted: null });
  expect(readFileSync(path, 'utf8')).toBe('version: 1');
  expect(writeStarter([join(dir, 'node.PY')]).json).toMatchObject({ language: 'Python' });
});

test('a regular expression that backtracks without end is stopped', async () => {
  expect(await evaluate(parse('$contains($, /(A+)+$/i)'), `${'a'.repeat(60)}b`)).toEqual({
    ok: false,
    reason: '/(A+)+$/ takes more than 5s',
  });
});
