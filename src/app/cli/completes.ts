import type { ClusterRecord } from '../../cluster/state/cluster-record.ts';

/** A word that completion offers, and its meaning. */
export interface Candidate {
  readonly word: string;
  readonly means?: string;
}

/** The data that completion may use. They come from files, never from a supervisor. */
export interface Known {
  readonly root: string;
  /** The record of the cluster that the line is about; null if that is not clear, or if the cluster does not exist. */
  cluster(): ClusterRecord | null;
}

/**
 * The possible values of an argument or an option. `words`: only the part after the last of `separators` is completed.
 * `files`: paths, which the shell itself completes. `command-line`: a command line of replab begins here.
 */
export type Completes =
  | {
      readonly kind: 'words';
      readonly separators: string;
      /** `before`: the words of the command that stand before this one. */
      words(known: Known, before: readonly string[]): readonly Candidate[];
      /** All words, if they depend on nothing. */
      readonly fixed?: readonly string[];
      /** For words of the form NAME=VALUE: all names, with the form of their values. */
      readonly settings?: readonly { readonly name: string; readonly placeholder: string }[];
      /** These words are offered only if the word has no separator yet. */
      readonly alone?: readonly Candidate[];
    }
  | { readonly kind: 'files' }
  | { readonly kind: 'command-line' };

export const files: Completes = { kind: 'files' };
export const completesCommandLine: Completes = { kind: 'command-line' };

/** One or more of these words, with commas between them. */
export function listOf(...words: readonly string[]): Completes {
  return { kind: 'words', separators: ',', words: () => words.map((word) => ({ word })) };
}

/** One word, out of candidates that are found only when the user asks for them. */
export function wordFrom(words: Extract<Completes, { kind: 'words' }>['words']): Completes {
  return { kind: 'words', separators: '', words };
}

export function fixed(...words: readonly string[]): Extract<Completes, { kind: 'words' }> {
  return { kind: 'words', separators: '', words: () => words.map((word) => ({ word })), fixed: words };
}

/** As `fixed`, and completion also offers the words that `more` finds. */
export function fixedAnd(words: readonly string[], more: () => readonly Candidate[]): Completes {
  return {
    kind: 'words',
    separators: '',
    words: () => [...words.map((word) => ({ word })), ...more()],
    fixed: words,
  };
}

/** The plain words in a placeholder: `normal` and `full` in `normal|full`, `none` and `all` in `none|K|all`. */
export function wordsOfPlaceholder(placeholder: string | null): readonly string[] {
  return (placeholder ?? '').split('|').filter((word) => /^[a-z][a-z-]*$/.test(word));
}

export function ofPlaceholder(placeholder: string | null): Completes | undefined {
  const words = wordsOfPlaceholder(placeholder);
  return words.length === 0 ? undefined : fixed(...words);
}
