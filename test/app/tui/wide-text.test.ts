import { expect, test } from 'vitest';
import { wordsWithin } from '../../../src/app/tui/lab/prose-words.ts';
import { safe } from '../../../src/app/tui/line.ts';

test('prose without blanks breaks by cells, and loses no character', () => {
  expect(wordsWithin('名前の説明ですa', 7)).toEqual(['名前の', '説明で', 'すa']);
});

test('a joined emoji stays whole, and a joiner between letters shows', () => {
  expect(safe('👩\u200D👧 a\u200Db', false)).toBe('👩\u200D👧 a\\u{200d}b');
});
