import { blocksOf, type BlockMark, type CommandLine, type Lab } from '../lab.ts';
import { keptNames, listCheckedFields } from '../parse/saved-names.ts';

/** The names of results that only blocks marked `fix` save. Without the fix these results do not exist. */
export function keptByFix(lab: Pick<Lab, 'sections'>): readonly string[] {
  const kept = (isWanted: (mark: BlockMark) => boolean): readonly string[] =>
    blocksOf(lab).flatMap(({ mark, commands }) => (isWanted(mark) ? commands.flatMap(keptNames) : []));
  const others = new Set(kept((mark) => mark !== 'fix'));
  return [...new Set(kept((mark) => mark === 'fix'))].filter((name) => !others.has(name));
}

/** The first of `names` that an `expect` command uses; null if it uses none, and for other commands. */
export function findUsedResult(command: CommandLine, names: readonly string[]): string | null {
  const asked = listCheckedFields(command);
  return names.find((name) => asked.includes(name)) ?? null;
}
