import { expect, test } from 'vitest';
import { parseJson } from '../../src/lib/parse-json.ts';
import { readHistory } from '../../src/verify/history/read-history.ts';
import { listLeaves, type DataItem } from '../../src/verify/datasets/items.ts';

const names = ['\\', '\n', '"', 'x\\n', 'x\ny', '%92;', '%', '\\%', '\uD800', '__proto__', ''];

test('each name is read as it is written, whichever name came before', () => {
  for (const first of names)
    for (const second of names) {
      const text = JSON.stringify([{ [first]: '\\":%' }, { [second]: { [first]: null } }], null, 1);
      expect(JSON.stringify(parseJson(text), null, 1)).toBe(text);
    }
});

test('two spellings of a name are one field, and a mistake has its own position', () => {
  expect(parseJson(String.raw`{"a":1,"\u0061":2,"a":3,"\n":4,"\u000a" :5}`)).toEqual({ a: 3, '\n': 5 });
  expect(() => parseJson(String.raw`{"\n":1,}`)).toThrow('position 8');
});

test('histories and compared data keep such values apart', () => {
  const values = [{ '\\': 1 }, { '\n': 1 }];
  const lines = values.flatMap((value) =>
    ['invoke', 'ok'].map((type) => JSON.stringify({ type, process: 0, f: 'write', value })),
  );
  expect(readHistory(lines.join('\n')).operations.map(({ input }) => input)).toEqual(values);
  const item = { fields: [['', JSON.stringify(values)]] } as unknown as DataItem;
  expect(listLeaves(item).map(({ path }) => path)).toEqual([['\\'], ['\n']]);
});
