import { expect, test, vi } from 'vitest';
import { joinLines, LineJoiner } from '../../../src/app/cli/join-lines.ts';
import { readCommandLine } from '../../../src/app/cli/read-line.ts';
import { readCommandLines } from '../../../src/app/labs/parse/command-lines.ts';
import { MistakeList } from '../../../src/app/labs/parse/mistake.ts';
import { commandLimits } from '../../../src/lib/input-limits.ts';

test.for([
  [String.raw`put x "say \"hi\""`, { words: ['put', 'x', 'say "hi"'] }],
  [String.raw`put x 'it'\''s'`, { words: ['put', 'x', "it's"] }],
  ['put x 1 # note', { words: ['put', 'x', '1'], text: 'put x 1', comment: '# note' }],
  ['$ npx replab get "a b"', { words: ['get', 'a b'], text: 'get "a b"' }],
  ['Replab', { words: [], text: '' }],
  ['npx vitest', { words: ['npx', 'vitest'] }],
  ['! get x', { words: ['!', 'get', 'x'], negated: false }],
  ['get x | head', { why: '| means nothing here: quote it. A line is one command.' }],
  ["put x 'a", { why: 'A quote is not closed.' }],
  ['put x \\', { why: 'Nothing follows the backslash.' }],
] as const)('reads %s', ([line, expected]) => {
  expect(readCommandLine(line)).toMatchObject(expected);
});

test('reads ! where the caller allows it', () => {
  const read = readCommandLine('$ ! replab get x', { allowNegation: true });
  expect(read).toMatchObject({ words: ['get', 'x'], negated: true });
});

test('refuses too many words', () => {
  expect(readCommandLine('a '.repeat(commandLimits.words + 1))).toMatchObject({ isOverLimit: true });
});

test.for([
  ['put \\  \n x \\\n1\nheal\n', ['1-3 put x 1', '4-4 heal']],
  ["put y 'a \\ \nb\\\nc' # it's \\\nget a\\ \n", ["1-3 put y 'a \\ \nb\\\nc' # it's \\", '4-4 get a\\ ']],
  ['put y "a \\\n b \\ \nc"', ['1-3 put y "a  b \\ \nc"']],
  ["get a\\\n#'\n'", ["1-3 get a#'\n'"]],
  ['get a\\\\\nheal \\\n', ['1-1 get a\\\\', '2-2 heal ']],
  ['heal \\', ['1-1 heal \\']],
  ["\u00A0 # it's\nput x \\\n\u00A0\u00A0v", ["1-1 # it's", '2-3 put x v']],
] as const)('joins the lines of %j', ([script, expected]) => {
  expect([...joinLines(script)].map(({ first, last, text }) => `${first}-${last} ${text}`)).toEqual(expected);
});

test('at a prompt, a backslash before a last space escapes it', () => {
  expect(new LineJoiner().add('put x \\ ')).toBe('put x \\ ');
});

test.for([
  ['a quote over many lines', "'", 'aaa\n', "'"],
  ['backslashes outside quotes', '', 'aaa \\\n', 'a'],
  ['backslashes inside quotes', '"', 'aaa\\\n', '"'],
  ['quotes that close and open again', "'", `a' "b" 'c\n`, "'"],
  ['one long line', '', `$'a' "b" \\c `, ''],
] as const)('splits no character twice: %s', ([, start, repeated, end]) => {
  const script = `put x ${start}${repeated.repeat(900)}${end}`;
  const split = countSplitCharacters(() => readCommandLines(new MistakeList('long.replab'), 1, script));
  expect(split).toBeGreaterThan(script.length / 3);
  expect(split).toBeLessThanOrEqual(script.length);
});

/** `splitWords` looks for a continuation at the start of each text, which shows the texts that it gets. */
function countSplitCharacters(read: () => unknown): number {
  using startsWith = vi.spyOn(String.prototype, 'startsWith');
  read();
  const { calls, contexts } = startsWith.mock;
  return contexts.filter((_, i) => calls[i]![0] === '\\\n' && calls[i]![1] === 0).join('').length;
}
