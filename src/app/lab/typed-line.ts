import { splitWords } from '../../lib/shell-words.ts';
import { lineRefusal } from './check-lines.ts';
import { respellNames } from '../commands/line-names.ts';
import { withPasted } from '../../lib/pasted.ts';

/** The words of a line that the reader typed, or the reason why a lab cannot run it. */
export function readTypedLine(
  line: string,
): { readonly words: readonly string[] } | { readonly why: string } {
  const split = splitWords(line);
  if (split.type === 'operator')
    return {
      why: withPasted(`\`${split.operator}\` does not work here. To use it in a value, quote it.`, line),
    };
  if (split.type !== 'words')
    return { why: split.waitsFor === '\\' ? 'Nothing follows the backslash.' : 'A quote is not closed.' };
  const typed = split.words.map(({ text }) => text);
  const words = respellNames(typed[0]?.toLowerCase() === 'replab' ? typed.slice(1) : typed);
  const why = words[0] === 'help' ? null : lineRefusal(words);
  return why === null ? { words } : { why };
}
