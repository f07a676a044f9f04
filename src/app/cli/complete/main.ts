import { splitWords } from '../../../lib/shell-words.ts';
import type { CommandTable } from '../application.ts';
import { complete, type Completion } from './complete.ts';
import { knownOf } from './known.ts';

/**
 * The hidden command `__complete`, which the scripts of `replab completion` call. `bash WORDBREAKS LINE` gets the
 * line up to the cursor, with the command. `zsh WORD...` and `fish WORD...` get the words of the line without the
 * command; the last one is completed.
 *
 * The answer is `files`, or `words` and then one candidate on each line. Except for bash, a tab and the meaning
 * follow each candidate. After an error the answer has no candidates.
 */
export async function completeForShell(
  commands: CommandTable,
  [shell, ...rest]: readonly string[],
): Promise<string> {
  try {
    return shell === 'bash'
      ? await completeForBash(commands, rest)
      : formatCompletion(await completeWords(commands, rest), true);
  } catch {
    return 'words\n';
  }
}

async function completeForBash(
  commands: CommandTable,
  [wordBreaks = '', line = '']: readonly string[],
): Promise<string> {
  const split = splitWords(line);
  if (split.type === 'operator') return 'words\n';
  const typed = split.words.slice(1).map(({ text }) => text);
  const last = split.words.at(-1);
  const isNew = last === undefined || (split.type === 'words' && last.to < line.length);
  const words = isNew ? [...typed, ''] : typed;
  const completion = await completeWords(commands, words);
  return formatCompletion(cutStart(completion, countKept(wordBreaks, words.at(-1) ?? '')), false);
}

/**
 * The number of characters of `word` that bash keeps. It keeps all up to and including the last word break, but
 * replaces that character too if it is one of readline's special prefixes.
 */
function countKept(wordBreaks: string, word: string): number {
  const ends = [...wordBreaks].map((char) => {
    const at = word.lastIndexOf(char);
    return at < 0 || '@$'.includes(char) ? at : at + 1;
  });
  return Math.max(...ends, 0);
}

async function completeWords(commands: CommandTable, words: readonly string[]): Promise<Completion> {
  return complete(commands, words, knownOf(words, process.env));
}

function cutStart(completion: Completion, length: number): Completion {
  if (completion.kind === 'files') return completion;
  return {
    kind: 'words',
    candidates: completion.candidates.map(({ word }) => ({ word: word.slice(length) })),
  };
}

function formatCompletion(completion: Completion, withMeaning: boolean): string {
  if (completion.kind === 'files') return 'files\n';
  const lines = completion.candidates.map(({ word, means = '' }) =>
    withMeaning && means !== '' ? `${word}\t${means}` : word,
  );
  return ['words', ...lines, ''].join('\n');
}
