import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { hasControls } from '../../../src/lib/controls.ts';
import type { Commit } from '../../../src/model/commit.ts';
import { matchesStatement } from '../../../src/statements/patterns.ts';
import { encodeCommand } from '../../../src/node/process/resp-writer.ts';
import { fc } from '../../support/property.ts';
import { commands, Transcript } from './transcript.ts';

function commit(...requests: readonly (readonly string[])[]): readonly Commit[] {
  const seen = new Transcript();
  for (const words of requests) {
    seen.client(encodeCommand(words, 'latin1'));
    seen.server('+OK\r\n');
  }
  return seen.commits;
}

const sha1 = (script: string): string => createHash('sha1').update(script).digest('hex');

test.for([
  [['incr', 'visits'], 'INCR visits', 'INCR visits'],
  [
    ['SET', 'shop:user:17:name', 'J\xC3\xBC \xFF\x1B'],
    String.raw`SET shop:user:17:name "Jü \xff\u001b"`,
    'SET shop:user:*',
  ],
  [['XGROUP', 'CREATE', 'jobs', 'g', '$'], 'XGROUP CREATE jobs g $', 'XGROUP CREATE jobs *'],
  [
    ['RL.SQL', "insert into t1\n values (-7, 'it''s')"],
    "RL.SQL insert into t1 values (-7, 'it''s')",
    'RL.SQL insert into t1 values (*, *)',
  ],
  [['MIGRATE', 'h', '1', 'k', '0', '9', 'AUTH', 'secret'], 'MIGRATE h 1 k 0 9 …', 'MIGRATE h *'],
] as const)('the statement and pattern of %j', ([words, statement, pattern]) => {
  expect(commit(words)).toMatchObject([{ statement, pattern }]);
});

test('a DEL of different keys keeps the pattern that names its case in JUnit', () => {
  expect(commit(['DEL', 'user:1', 'cart:1'])).toMatchObject([
    { statement: 'DEL user:1 cart:1', pattern: 'DEL *', fullPattern: 'DEL user:*' },
  ]);
});

test('a trace has the end of a long value, and no password', () => {
  const seen = Object.assign(new Transcript(), { trace() {} });
  const value = `${'x'.repeat(1000)}end`;
  seen.client(commands(`SET k ${value}`));
  seen.server('+OK\r\n');
  seen.client(commands('MIGRATE h 1 k 0 9 AUTH secret'));
  seen.server('+OK\r\n');
  expect(seen.commits.map(({ spelledWrites }) => spelledWrites![0])).toEqual([
    `SET,k,${value}`,
    'MIGRATE,h,1,k,0,9',
  ]);
});

test('EVAL and EVALSHA of a script have its name and one pattern', () => {
  const script = '--[[\n  Pays. ]] return 1';
  const hash = sha1(script).slice(0, 8);
  expect(
    commit(['SCRIPT', 'LOAD', script], ['EVALSHA', sha1(script), '0'], ['EVAL', script, '0']),
  ).toMatchObject(
    ['EVALSHA', 'EVAL'].map((name) => ({
      statement: `${name} ${hash} (Pays. ]] return 1) 0`,
      pattern: `EVAL* ${hash} *`,
      isOpaque: true,
    })),
  );
});

test('a transaction has its database and its writes, and no password', () => {
  const lines = ['SELECT 3', 'MULTI', 'AUTH secret', 'INCR a', 'INCR a', 'DEL b', 'EXEC'];
  expect(commit(...lines.map((line) => line.split(' ')))).toEqual([
    { statement: 'INCR a', pattern: 'INCR a', statements: ['INCR a', 'DEL b'], tables: [], database: '3' },
  ]);
});

test.for([
  ['DISCARD', '+OK', '1'],
  ['EXEC', '*-1', '1'],
  ['EXEC', '-EXECABORT', '1'],
  ['EXEC', '*1\r\n+OK', '2'],
])('a SELECT in a transaction counts only if that runs: %s, %j', ([end, reply, database]) => {
  const seen = new Transcript();
  for (const [request, answer] of [
    ['SELECT 1', '+OK'],
    ['MULTI', '+OK'],
    ['SELECT 2', '+QUEUED'],
    ['MULTI', '-ERR MULTI calls can not be nested'],
    [end, reply],
    ['INCR n', ':1'],
  ]) {
    seen.client(commands(request!));
    seen.server(`${answer}\r\n`);
  }
  expect(seen.commits).toMatchObject([{ statement: 'INCR n', database }]);
});

test('each statement is short and printable, and matches its pattern', async () => {
  const bytes = fc
    .uint8Array({ maxLength: 300, size: 'max' })
    .map((some) => Buffer.from(some).toString('latin1'));
  const names = fc.constantFrom('SET', 'EVAL', 'EVALSHA', 'RL.SQL', 'BITOP', 'FCALL');
  await fc.assert(
    fc.property(names, fc.array(fc.oneof(fc.string(), bytes)), (name, args) => {
      const { statement, pattern } = commit([name, ...args])[0]!;
      expect([statement.length <= 400, hasControls(statement), matchesStatement(pattern, statement)]).toEqual(
        [true, false, true],
      );
    }),
  );
});
