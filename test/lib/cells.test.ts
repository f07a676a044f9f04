import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { plain } from '../../src/lib/style.ts';
import { table } from '../../src/app/text/table.ts';
import { countCells, shortenToCells } from '../../src/lib/cells.ts';
import { fold } from '../../src/lib/fold.ts';

test.each([
  '名前',
  'Zoë',
  'Zoe\u0308',
  '🙂',
  '👍🏽',
  '👩‍👩‍👧',
  '🇩🇪',
  '❤️',
  '❤',
  '1️⃣',
  '1\u20E3',
  'ｶﾞ',
  '한글'.normalize('NFD'),
  'ที่',
  'किताब',
  'a\u200Bb',
  '… → ·',
])('%s is as wide as Ink counts it', (text) => {
  expect(countCells(text)).toBe(stringWidth(text));
});

test.each([
  ['น้ำ', 2],
  ['नमस्ते', 4],
  ['\uD800', 1],
])('%s has a cell for each letter, and Ink, which counts fewer, does not cut it', (text, cells) => {
  expect(countCells(text)).toBe(cells);
  expect(stringWidth(text)).toBeLessThanOrEqual(cells);
});

test('tables, cuts and folds count cells', () => {
  const rows = ['名前', 'e\u0308', '\n'].map((key) => [key, 'v']);
  expect(table(['KEY', 'V'], rows, plain).split('\n')).toEqual([
    'KEY     V',
    '名前    v',
    'e\u0308       v',
    '\\u000a  v',
  ]);
  expect(shortenToCells('👩‍👩‍👧名前', 5)).toBe('👩‍👩‍👧名…');
  expect(fold('名前 名前 名前', 9)).toEqual(['名前 名前', '名前']);
});
