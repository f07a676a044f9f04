import { expect, test } from 'vitest';
import stringWidth from 'string-width';
import { paragraph, proseLines } from '../../../src/app/text/prose.ts';
import { narrowSigns, lineText, safe } from '../../../src/app/text/line.ts';

test('prose without blanks breaks by cells, and loses no character', () => {
  expect(paragraph('名前の説明ですa', 7, false).map(lineText)).toEqual(['名前の', '説明で', 'すa']);
});

test('a joined emoji stays whole, and a joiner between letters shows', () => {
  expect(safe('👩\u200D👧 a\u200Db', false)).toBe('👩\u200D👧 a\\u{200d}b');
});

test('a table loses no surplus cell, and no indented row', () => {
  expect(proseLines('| a |\n| - |\n| b | c |', 40, false).map(lineText)).toEqual(['a', 'b  c']);
  expect(proseLines('| a |\n    b\n| c |', 40, false).map(lineText)).toEqual(['a', 'b', 'c']);
});

test('each narrow sign takes one cell in Ink too', () => {
  const signs = Array.from({ length: 0x3000 }, (_, i) => String.fromCodePoint(i)).filter((sign) =>
    narrowSigns.test(sign),
  );
  expect(signs.filter((sign) => stringWidth(sign) !== 1)).toEqual([]);
});
