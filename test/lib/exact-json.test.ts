import { expect, test } from 'vitest';
import { formatCanonicalJson, formatJson, parseExactJson } from '../../src/lib/exact-json.ts';
import { fc } from '../support/property.ts';

test('any JSON beside a large integer is written as it came', async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      const text = `[${json},12345678901234567891,${json}]`;
      expect(formatJson(parseExactJson(text))).toBe(text);
    }),
  );
});

test.for([
  ['deep nesting', `${'[{"a":'.repeat(20_000)}12345678901234567891${'}]'.repeat(20_000)}`],
  ['numbers that overflow', '[1e999,-1.5E+400]'],
  ['digits in strings', String.raw`["\" 12345678901234567891\\",-12345678901234567891,"\ud800"]`],
  ['the names of methods', '{"__proto__":12345678901234567891,"length":0,"toJSON":{"toString":1}}'],
] as const)('a text with %s is written as it came', ([, text]) => {
  expect(formatCanonicalJson(parseExactJson(text))).toBe(text);
});

test('canonical keys are sorted, with whole numbers first', () => {
  expect(formatCanonicalJson({ b: 0, 10: 0, a: 0, 9: 0, c: undefined })).toBe('{"9":0,"10":0,"a":0,"b":0}');
});
