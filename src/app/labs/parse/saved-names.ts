import { ExpressionError } from '../../../cluster/client/expectation/ast.ts';
import { fieldsIn } from '../../../cluster/client/expectation/fields-in.ts';
import type { CommandLine } from '../lab.ts';

/** The names under which a command saves its result. */
export function keptNames({ words }: CommandLine): readonly string[] {
  return words.flatMap((word, i) => {
    if (word === '--save') return words.slice(i + 1, i + 2);
    return word.startsWith('--save=') ? [word.slice('--save='.length)] : [];
  });
}

const optionsWithValue = new Set(['-c', '--cluster', '--within', '--from', '--timeout', '--seed', '--save']);

/** The words of an `expect` command that are not options; none for other commands. */
export function listExpressionWords({ words }: CommandLine): readonly string[] {
  if (words[0] !== 'expect') return [];
  return words.filter(
    (word, i) => i > 0 && !/^--?[a-z][\w-]*(=|$)/.test(word) && !optionsWithValue.has(words[i - 1]!),
  );
}

/** The saved results and the fields of the cluster that an `expect` command reads; none for other commands. */
export function listCheckedFields(command: CommandLine): readonly string[] {
  return listExpressionWords(command).flatMap(fieldsInWord);
}

/** An expression that is not valid reads nothing. */
export function fieldsInWord(word: string): readonly string[] {
  try {
    return [...fieldsIn(word)];
  } catch (error) {
    if (error instanceof ExpressionError) return [];
    throw error;
  }
}
