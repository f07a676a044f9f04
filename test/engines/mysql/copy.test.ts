import { expect, test } from 'vitest';
import { isDumpValid } from '../../../src/engines/mysql-family/copy.ts';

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
