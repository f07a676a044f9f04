/**
 * Picks the commits of a trapped run whose values differ from the two clean runs of a sweep, so that they get a
 * snapshot. Snapshots are few, so each kind of change is picked only once for each statement:
 *
 *     clean runs     SET order:7 new      SET order:8 new      SET order:9 new
 *     trapped run    SET order:8 new      SET order:9 new      SET order:10 lost
 *                    picked: the id +1    the same change      picked: another word too
 */
import { nameCommitValues } from '../../../../statements/commit-values.ts';
import type { Commit } from '../../../../model/commit.ts';
import {
  haveSameItems,
  isNarrowEraser,
  listPositions,
  nameCommitGroup,
  onlyErases,
  type RunPosition,
  type TracedRun,
} from './traced-run.ts';

/**
 * After this many picks, the uses of a statement no longer pair up with those of the clean runs, as after a failed
 * test. From then on, a commit is picked only if the first clean run has its values nowhere.
 */
const changesInStep = 3;
const numbers = /0x[\da-f]+|\d+/g;

export class ValueChanges {
  /** For each clean run: the commits of each statement. */
  readonly #clean: readonly ReadonlyMap<string, readonly RunPosition[]>[];
  readonly #cleanValues: ReadonlySet<string>;
  readonly #randomWords = new Map<string, ReadonlySet<number>>();
  /** The number of commits so far, and the changes that were picked. */
  readonly #byStatement = new Map<string, { uses: number; readonly changes: Set<string> }>();

  constructor(clean: readonly TracedRun[]) {
    this.#clean = clean.map((run) =>
      Map.groupBy(listPositions(run, 'commit'), ({ commit }) => nameLiveGroup(commit)),
    );
    this.#cleanValues = new Set(clean[0]?.commits.map(nameCommitValues));
  }

  /**
   * Takes the next commit of the run. If it is picked, returns the matching commit of the first clean run, and otherwise
   * null.
   */
  take(commit: Commit, isAfterTrap: boolean): RunPosition | null {
    const group = nameLiveGroup(commit);
    const { uses = 0, changes = new Set<string>() } = this.#byStatement.get(group) ?? {};
    this.#byStatement.set(group, { uses: uses + 1, changes });
    const [first, second] = this.#clean.map((groups) => groups.get(group)?.[uses]);
    if (!isAfterTrap || !first || !second || (onlyErases(commit) && !isNarrowEraser(commit))) return null;

    const values = nameCommitValues(commit);
    if (values === nameCommitValues(first.commit)) return null;
    if (changes.size >= changesInStep && this.#cleanValues.has(values)) return null;

    // Only the words on which the clean runs agree count.
    const randomIndexes = this.#findRandomWords(group);
    const foundWords = splitWords(commit);
    const secondWords = splitWords(second.commit);
    const shifts: string[] = [];
    for (const [at, word] of splitWords(first.commit).entries()) {
      if (randomIndexes.has(at) || word !== secondWords[at] || word === foundWords[at]) continue;
      shifts.push(`${at}:${nameShift(word, foundWords[at] ?? '')}`);
    }

    const change = shifts.join(' ');
    if (change === '' || changes.has(change)) return null;
    changes.add(change);
    return first;
  }

  #findRandomWords(group: string): ReadonlySet<number> {
    const indexes =
      this.#randomWords.get(group) ??
      findRandomIndexes(
        this.#clean.map((groups) => groups.get(group)!.map(({ commit }) => splitWords(commit))),
      );
    this.#randomWords.set(group, indexes);
    return indexes;
  }
}

/**
 * The indexes at which the values of a statement differ between the clean runs. Takes `runs[run][commit][index]`. It
 * looks at all commits together, because a random value of a single one may be equal in both runs by chance.
 */
export function findRandomIndexes(runs: readonly (readonly (readonly string[])[])[]): ReadonlySet<number> {
  const length = runs.flat().reduce((max, values) => Math.max(max, values.length), 0);
  const indexes = Array.from({ length }, (_, at) => at);
  return new Set(indexes.filter((at) => !haveSameItems(runs, (values) => values[at] ?? '')));
}

/** Names the statement of a commit without `followsListing`, which is set only after the run has ended. */
function nameLiveGroup(commit: Commit): string {
  return nameCommitGroup({ ...commit, followsListing: undefined });
}

/** Words are compared by index, so the added last word makes a text differ from a longer one that begins with it. */
function splitWords(commit: Commit): readonly string[] {
  return [...nameCommitValues(commit).split(/[\s,]+/), 'the end'];
}

/** Names how a word has changed: `+1` from `order:7` to `order:8`, and `new>lost` if more than its numbers differ. */
function nameShift(usual: string, found: string): string {
  if (usual.replaceAll(numbers, '0') !== found.replaceAll(numbers, '0')) return `${usual}>${found}`;
  const old = usual.match(numbers)!;
  return found
    .match(numbers)!
    .map((number, at) => `+${Number(number) - Number(old[at])}`)
    .join('');
}
