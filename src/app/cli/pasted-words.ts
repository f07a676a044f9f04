import { describePasted, retypePasted } from '../../lib/pasted.ts';
import { quoteWord, splitWords } from '../../lib/shell-words.ts';
import { didYouMean } from '../../lib/closest-word.ts';

/** A damaged URL cannot be parsed, so any part of it may be a password. */
function cutAddress(word: string): string {
  return word.replace(/(:\/\/|password\s*=).*/is, '$1…');
}

function listPasted(words: readonly string[]): readonly string[] {
  return words.map(cutAddress).filter((word) => describePasted(word) !== null);
}

/** Names the first word that would be one of `options` with plain hyphens; null if there is none. */
export function explainPastedOption(words: readonly string[], options: readonly string[]): string | null {
  for (const word of listPasted(words.includes('--') ? words.slice(0, words.indexOf('--')) : words)) {
    const [, name, rest = ''] = /^-+([a-z][a-z-]*)([= ].*)?$/i.exec(retypePasted(word).trim()) ?? [];
    const option = options.find((one) => one.replace(/^-+/, '') === name?.toLowerCase());
    if (option !== undefined)
      return `${describePasted(word)}${didYouMean(option + rest.replaceAll(/["']/g, ''))}`;
  }
  return null;
}

/** Names pasted quotes or spaces that made the shell split a line wrongly; null unless plain ones make it valid. */
export function explainPastedSplit(
  words: readonly string[],
  isValid: (words: readonly string[]) => boolean,
): string | null {
  const [first] = listPasted(words);
  if (first === undefined) return null;
  const split = splitWords(
    words.map((word) => (describePasted(word) === null ? keepWhole(word) : retypePasted(word))).join(' '),
  );
  const meant = split.type === 'words' ? split.words.map(({ text }) => text) : null;
  if (meant === null || !isValid(meant)) return null;

  // The shell has removed any plain quotes inside the pasted ones, so a guess would turn `a = "1"` into `a = 1`.
  const mayLackQuotes = meant.some(
    (word) => !words.includes(word) && /^(?=.* )[^'"]*[=([{][^'"]*$/s.test(word),
  );
  if (mayLackQuotes) return `${describePasted(first)} Type plain quotes in their place.`;
  return `${describePasted(first)}${didYouMean(meant.map((word) => quoteWord(cutAddress(word))).join(' '))}`;
}

function keepWhole(word: string): string {
  return /^[^\s'"\\]+$/.test(word) ? word : quoteWord(word);
}

/**
 * A note on text of the user that looks pasted, or null. Dashes and quotes inside a text are ordinary, so they count
 * only if the command has failed.
 */
export function notePasted(words: readonly string[], hasFailed: boolean): string | null {
  const word = listPasted(words).find(
    (one) =>
      hasFailed ||
      (describePasted(one[0]! + one.at(-1)!) !== null &&
        /^(?:["'].*["']|[^"'].*[^"']|[^"'])$/s.test(retypePasted(one))),
  );
  return word === undefined ? null : `${describePasted(word)} replab took it as typed.`;
}
