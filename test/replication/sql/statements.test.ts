import { expect, test } from 'vitest';
import { isKeyword, tokenizeSql } from '../../../src/replication/sql/sql-tokens.ts';
import {
  abridgeSql,
  countParameters,
  isLoneCommit,
  mayWriteAtServer,
  onlyReads,
  replacesRows,
  skimStatements,
  splitStatements,
} from '../../../src/replication/sql/statements.ts';

test('tokens are in lower case and without quotes, and only words and signs can be keywords', () => {
  const tokens = tokenizeSql(`FROM /* from */ "From" 'From' (`);
  expect(tokens.map(({ text }) => text)).toEqual(['from', 'from', 'from', '(']);
  expect(tokens.map((token) => isKeyword(token, 'from', '('))).toEqual([true, false, false, true]);
});

test.for([
  ['BEGIN; A; B; COMMIT', ['A', 'B']],
  ['BEGIN IMMEDIATE TRANSACTION; A; END;', ['A']],
  ['BEGIN; A', ['BEGIN', 'A']],
  ['A; COMMIT', ['A', 'COMMIT']],
  ['BEGIN READ ONLY; A; COMMIT', ['BEGIN READ ONLY', 'A', 'COMMIT']],
] as const)('a request is one transaction: %s has the statements %j', ([sql, texts]) => {
  for (const statements of [splitStatements(sql), [...skimStatements(sql)]])
    expect(statements.map(({ text }) => text.trim())).toEqual(texts);
});

test('a skimmed statement keeps four tokens, and one of each keyword that can make it write', () => {
  const [statement] = skimStatements(`WITH a AS (SELECT 'into', "update" FROM t) DELETE FROM u WHERE DELETE`);
  expect(statement!.tokens.map(({ text }) => text)).toEqual(['with', 'a', 'as', '(', 'delete']);
});

test('a lone COMMIT has no statement beside it', () => {
  expect(['commit;', 'COMMIT; A', 'A'].map(isLoneCommit)).toEqual([true, false, false]);
});

test.for([
  ['SELECT 1; PRAGMA table_info(t)', true],
  ['WITH a AS (SELECT 1) SELECT * FROM a', true],
  ['EXPLAIN DELETE FROM t', true],
  ['WITH a AS (SELECT 1) INSERT INTO t SELECT * FROM a', false],
  ['SELECT 1; DROP TABLE t', false],
] as const)('whether any node can answer %s: %s', ([sql, expected]) => {
  expect(onlyReads(sql)).toBe(expected);
});

test.for([
  ['SELECT a FROM t FOR UPDATE', true],
  [`SELECT nextval('s')`, true],
  [`SELECT 'update', "into" FROM t`, false],
] as const)('whether %s may write at a server: %s', ([sql, expected]) => {
  expect(mayWriteAtServer(splitStatements(sql)[0]!)).toBe(expected);
});

test('a question mark in a string is no parameter', () => {
  expect(countParameters(splitStatements(`SELECT ?, '?', ?`)[0]!)).toBe(2);
});

test('the function replace is not the conflict rule', () => {
  const texts = ['INSERT OR REPLACE INTO t VALUES (1)', `UPDATE t SET a = replace(a, 'x', 'y')`];
  expect(texts.map((sql) => replacesRows(tokenizeSql(sql)))).toEqual([true, false]);
});

test('an event has at most 80 characters of a text, on one line', () => {
  const texts = [' SELECT\n\t1 ', 'a'.repeat(80), 'a'.repeat(81)];
  expect(texts.map(abridgeSql)).toEqual(['SELECT 1', 'a'.repeat(80), `${'a'.repeat(79)}…`]);
});
