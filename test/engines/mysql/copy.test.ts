import { expect, test } from 'vitest';
import { findUneditedTable, isDumpValid, repeatDump } from '../../../src/engines/mysql-family/copy.ts';

const asEnum = { '`s`': 'CAST(`s` AS UNSIGNED)' };
const asText = { '`s`': '`s`' };

test.for([
  ['an ENUM becomes text', asEnum, asText, true, false],
  ['a table with an ENUM is new, and in the dump', undefined, asEnum, true, false],
  ['a table with an ENUM is new, and not in the dump', undefined, asEnum, false, true],
  ['a table is dropped', asEnum, undefined, true, true],
  ['a table gets a plain column', asEnum, { ...asEnum, '`n`': '`n`' }, true, true],
] as const)('during a dump, %s', ([, before, after, isDumped, isValid]) => {
  const [first, second] = [before, after].map((t) => ({ sums: [], databases: [], columns: { t } }));
  expect(isDumpValid(first!, second!, new Set(isDumped ? ['t'] : []))).toBe(isValid);
});

const path = '`d`.`t`';
const missed = { columns: asEnum as Record<string, string>, isSeen: false, isStored: true, rows: [[1]] };

test.for([
  ['has rows that need an edit', missed, path],
  ['was seen by the relay', { ...missed, isSeen: true }, null],
  ['needs no edit', { ...missed, columns: asText }, null],
  ['is empty', { ...missed, rows: [] }, null],
  ['is a view', { ...missed, isStored: false }, null],
] as const)('after a dump, a table %s', async ([, { columns, isSeen, isStored, rows }, found]) => {
  const tables = isStored ? [['d', 't']] : [];
  const readRows = async (sql: string) => (sql.includes('information_schema') ? tables : rows);
  const state = { sums: [], databases: ['d'], columns: { [path]: columns } };
  expect(await findUneditedTable({ readRows }, state, new Set(isSeen ? [path] : []))).toBe(found);
});

const exact = { adoptPosition: 'SET x', unedited: null };
const inexact = { adoptPosition: 'inexact', unedited: '`d`.`t`' };

test.for([
  ['the source changes once', [null, exact], 'SET x', 2],
  ['a table is missed once', [inexact, exact], 'SET x', 2],
  ['a table is missed twice', [inexact, inexact, exact], 'mysqldump reads `d`.`t` is unknown to replab', 2],
  ['the source never stops changing', [], 'of n1 changed during each of 20 dumps', 20],
] as const)('the dumps end if %s', async ([, results, ending, expected]) => {
  let dumps = 0;
  const result = await repeatDump('n1', 'mysqldump', async () => results[dumps++] ?? null).catch(String);
  expect([result, dumps]).toEqual([expect.stringContaining(ending), expected]);
});
