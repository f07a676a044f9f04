import { splitWords, trimContinuation } from '../../../lib/shell-words.ts';

/** Yields the commands of a script, each with the number of its last line. An open quote or a backslash joins lines. */
export function* splitScript(script: string): Generator<{ readonly text: string; readonly line: number }> {
  const lines = script.replace(/\n$/, '').split('\n');
  let text = '';
  let quote = '';
  for (const [i, typed] of lines.entries()) {
    const trimmed = trimContinuation(typed);
    // Inside quotes, spaces belong to the value.
    const line = trimmed === typed || splitWords(quote + typed).type === 'open' ? typed : trimmed;
    text += line;
    // Only the new line is split: after a stray quote, splitting all lines again would take quadratic time.
    if (splitWords(quote + line).type === 'open' && i + 1 < lines.length) {
      const split = splitWords(`${quote}${line}\n`);
      quote = split.type === 'open' ? split.waitsFor : '';
      text += '\n';
    } else {
      yield { text, line: i + 1 };
      [text, quote] = ['', ''];
    }
  }
}
