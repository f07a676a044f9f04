import { resolve } from 'node:path';
import { resolveOptionPath } from '../commands/shared/mode-options.ts';

/** A lab names its handlers and rules by paths that begin in its own folder. */
export function locateFiles(words: readonly string[], folder: string): readonly string[] {
  if (words[0] === 'up') return words.map((word) => resolveOptionPath(word, folder));
  return words.map((word, i) =>
    words[i - 1] === '--rule' && words.includes('sink') ? resolve(folder, word) : word,
  );
}
