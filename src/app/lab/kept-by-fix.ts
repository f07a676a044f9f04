import { ExpressionError } from '../../cluster/client/expectation/ast.ts';
import { fieldsIn } from '../../cluster/client/expectation/fields-in.ts';
import { blocksOf, type BlockMark, type CommandLine, type Lab } from './lab.ts';

/** The names of results that only blocks marked `fix` save. Without the fix these results do not exist. */
export function keptByFix(lab: Pick<Lab, 'sections'>): readonly string[] {
  const kept = (isWanted: (mark: BlockMark) => boolean): readonly string[] =>
    blocksOf(lab).flatMap(({ mark, commands }) => (isWanted(mark) ? commands.flatMap(keptNames) : []));
  const others = new Set(kept((mark) => mark !== 'fix'));
  return [...new Set(kept((mark) => mark === 'fix'))].filter((name) => !others.has(name));
}

/** The names under which a command saves its result. */
export function keptNames({ words }: CommandLine): readonly string[] {
  return words.flatMap((word, i) => {
    if (word === '--save') return words.slice(i + 1, i + 2);
    return word.startsWith('--save=') ? [word.slice('--save='.length)] : [];
  });
}

/** The first of `names` that an `expect` command uses; null if it uses none, and for other commands. */
export function findUsedResult(command: CommandLine, names: readonly string[]): string | null {
  const asked = listCheckedFields(command);
  return names.find((name) => asked.includes(name)) ?? null;
}

const optionsWithValue = new Set(['-c', '--cluster', '--within', '--from', '--timeout', '--seed', '--save']);

/** The saved results and the fields of the cluster that an `expect` command reads; none for other commands. */
export function listCheckedFields({ words }: CommandLine): readonly string[] {
  if (words[0] !== 'expect') return [];
  return words
    .filter((word, i) => i > 0 && !/^--?[a-z][\w-]*(=|$)/.test(word) && !optionsWithValue.has(words[i - 1]!))
    .flatMap(fieldsInWord);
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
