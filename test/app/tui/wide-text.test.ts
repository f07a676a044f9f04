import { expect, test } from 'vitest';
import { paragraph } from '../../../src/app/tui/lab/prose.ts';
import { lineText, safe } from '../../../src/app/tui/line.ts';

test('prose without blanks breaks by cells, and loses no character', () => {
  expect(paragraph('名前の説明ですa', 7, false).map(lineText)).toEqual(['名前の', '説明で', 'すa']);
});

test('a joined emoji stays whole, and a joiner between letters shows', () => {
  expect(safe('👩\u200D👧 a\u200Db', false)).toBe('👩\u200D👧 a\\u{200d}b');
});
