import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../src/verify/history/read-history.ts';
import type { Value } from '../../../src/verify/history/value.ts';
import { fc } from '../../support/property.ts';

describe('EDN', () => {
  const value: fc.Arbitrary<Value> = fc.letrec<{ value: Value }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constant(null),
      fc.boolean(),
      fc.maxSafeInteger(),
      fc.string(),
      fc.array(tie('value'), { maxLength: 4 }),
      fc.dictionary(fc.string(), tie('value'), { maxKeys: 3, noNullPrototype: true }),
    ),
  })).value;
  const blank = fc.constantFrom(' ', '\n', ', ', ' ; a comment ] "\n', ' #_[1 2] ', ' #_ #foo "x" ');

  function print(of: Value, between: string): string {
    if (of === null) return 'nil';
    if (typeof of === 'string') return JSON.stringify(of);
    if (typeof of !== 'object') return String(of);
    if (Array.isArray(of)) return `[${of.map((item: Value) => print(item, between)).join(between)}]`;
    return `{${Object.entries(of)
      .map(([name, field]) => `${JSON.stringify(name)}${between}${print(field, between)}`)
      .join(between)}}`;
  }

  test('any value between any blanks comes back', async () => {
    await fc.assert(
      fc.property(value, blank, (error, between) => {
        const text = `{:type :invoke${between}:process 0 :f :read :value ${print(error, between)}}`;
        const { keyed, operations } = readHistory(text);
        fc.pre(!keyed);
        expect(operations[0]!.input).toEqual(error);
      }),
    );
  });

  test('keywords, symbols, sets, characters, tags, ratios and numbers too large to be exact', () => {
    const text = String.raw`{:type :invoke :process 0 :f :read :value [:k/w sym #{1} \a #inst "2020" 1/2 12345678901234567890 2N 1.5 ##NaN "\n\u0041"]}`;
    expect(readHistory(text).operations[0]!.input).toEqual([
      'k/w',
      'sym',
      [1],
      'a',
      '2020',
      '1/2',
      '12345678901234567890',
      2,
      1.5,
      'NaN',
      '\nA',
    ]);
  });
});
