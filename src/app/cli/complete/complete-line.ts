import { readdirSync } from 'node:fs';
import { hasControls } from '../../../lib/controls.ts';
import { splitWords } from '../../../lib/shell-words.ts';
import type { CommandTable } from '../application.ts';
import { complete } from './complete.ts';
import { knownOf } from './known.ts';

/**
 * Completes a line at a prompt: returns whole words, and the part of the line that they replace. `before` has the options
 * that name the prompt's cluster, and `root` is its state directory if that is not the user's own.
 */
export async function completeLine(
  commands: CommandTable,
  line: string,
  before: readonly string[],
  root?: string,
): Promise<[string[], string]> {
  const split = splitWords(line);
  if (split.type === 'operator') return [[], line];
  const last = split.words.at(-1);
  const isNew = last === undefined || (split.type === 'words' && last.to < line.length);
  const words = split.words.map(({ text }) => text);
  const typed = isNew ? '' : line.slice(last.from);
  // Quoted words are not completed, because the quotes of the candidates would be a guess.
  if (typed !== (isNew ? '' : last.text)) return [[], typed];
  try {
    const all = isNew ? [...words, ''] : words;
    const completion = await complete(commands, all, knownOf([...before, ...all], process.env, root));
    const found =
      completion.kind === 'files' ? listPaths(typed) : completion.candidates.map(({ word }) => word);
    return [found.length === 1 && !/[=/]$/.test(found[0]!) ? [`${found[0]} `] : found, typed];
  } catch {
    return [[], typed];
  }
}

function listPaths(typed: string): string[] {
  const dir = typed.slice(0, typed.lastIndexOf('/') + 1);
  return readdirSync(dir === '' ? '.' : dir, { withFileTypes: true })
    .map((entry) => `${dir}${entry.name}${entry.isDirectory() ? '/' : ''}`)
    .filter((path) => path.startsWith(typed) && !hasControls(path));
}
