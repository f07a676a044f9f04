import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { guardHost, guardText, trustStyle } from '../../../src/app/cli/guard.ts';
import type { Host } from '../../../src/app/cli/host.ts';
import { loadStyle } from '../../../src/app/cli/output.ts';
import { writeRepeatScript } from '../../../src/app/report/script.ts';
import { paintLine, plainPainter } from '../../../src/app/text/line.ts';
import { hasControls } from '../../../src/lib/controls.ts';
import { quoteLiterally, quoteWord, splitWords } from '../../../src/lib/shell-words.ts';

const key = "it's `a` \\033 %s 名\u001B[31m\u009B1\u202E\u007F\r\n";

test("replab's colours pass, and the same codes in data do not", async () => {
  const { bad, bold } = trustStyle(await loadStyle(true));
  expect(guardText(`\u001B[31m${bold(bad('\u001B[39m'))}`)).toBe(
    '\\u001b[31m\u001B[1m\u001B[31m\\u001b[39m\u001B[39m\u001B[22m',
  );
});

test('guarded JSON has the same value', () => {
  const line = guardText(JSON.stringify({ key }));
  expect([hasControls(line), JSON.parse(line)]).toEqual([false, { key }]);
});

test.each([
  [undefined, '\u0007'],
  [0, '\\u0007'],
  [80, '\\u0007'],
])('a value is exact only without a terminal: %s columns', (columns, expected) => {
  const printed: string[] = [];
  const host = { columns: () => columns, out: (text: string) => void printed.push(text) };
  guardHost(host as unknown as Host).out('\u0007', 'exact');
  expect(printed).toEqual([expected]);
});

test('a screen escapes what a view has left raw', () => {
  expect(paintLine(['a\n', ['bad', '\u001B']], 80, '…', plainPainter)).toBe(String.raw`a\n\u{1b}`);
});

test('a hint names the same key in bash and in replab shell', () => {
  const word = quoteWord(key);
  expect(hasControls(word)).toBe(false);
  expect(execFileSync('bash', ['-c', `printf %s ${word}`], { encoding: 'utf8' })).toBe(key);
  expect(splitWords(`${word} $'a'`)).toMatchObject({ words: [{ text: key }, { text: '$a' }] });
});

test('the script of a page gives sh the same key and the same input', () => {
  const put = { line: `put ${quoteLiterally(key)} -`, beganMs: 0, endedMs: 0 };
  const script = writeRepeatScript(
    'c1',
    [
      { ...put, input: key },
      { ...put, input: null },
    ],
    true,
  ).join('\n');
  expect(guardText(script)).toBe(script);
  const echo = 'replab() { printf %s "$4"; cat; }';
  expect(execFileSync('sh', ['-c', `${echo}\n${script}`], { encoding: 'utf8' })).toBe(key + key);
});
