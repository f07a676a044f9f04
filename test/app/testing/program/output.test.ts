import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { excerptOutput, findLastError } from '../../../../src/app/testing/program/output.ts';

const printError = (properties: object): string =>
  `${inspect(Object.assign(new Error('lost'), properties))}\n`;

test.for<[string, string, string]>([
  ['a flag', printError({ fatal: true, code: 'LOST' }), 'Error: lost'],
  [
    'other plain values',
    printError({ error: undefined, meta: { exception: 'x' }, onError() {} }),
    'Error: lost',
  ],
  [
    'an error without a stack',
    printError({ stack: '', fatal: true, sql: 'x'.repeat(80) }),
    '[Error: lost] {',
  ],
  ['a nested error', printError({ parent: new TypeError('inner'), fatal: true }), 'parent: TypeError: inner'],
  ['a later line', `${printError({ fatal: true })}  fatal: 'no branch'\n`, "fatal: 'no branch'"],
  ['an object that is no error', "{\n  error: 'refused',\n  id: 1\n}\n", "error: 'refused',"],
])("the properties of Node's errors are no error lines: %s", ([, output, line]) => {
  expect(findLastError(output)).toBe(line);
});

test('an excerpt keeps the properties of an error', () => {
  expect(excerptOutput({ output: printError({ fatal: true }) }, 20)).toContain('|   fatal: true');
});
