import { nameCommitValues } from '../../statements/commit-values.ts';
import type { Commit } from '../../model/commit.ts';
import {
  haveSameItems,
  isNarrowEraser,
  listPositions,
  nameCommitGroup,
  onlyErases,
  type RunPosition,
  type TracedRun,
} from './traced-run.ts';

/** A statement with so many changes has lost step with the clean runs, as after a failed test. Then only new values count. */
const changesInStep = 3;
const numbers = /0x[\da-f]+|\d+/g;

/**
 * Follows the commits of a run, and picks those whose values differ in a new way from the same use in the clean runs.
 * A trap may use up an id, which raises all later ones by one. That is one change of a statement, and needs only one snapshot.
 */
export class ValueChanges {
  readonly #clean: readonly ReadonlyMap<string, readonly RunPosition[]>[];
  readonly #usual: ReadonlySet<string>;
  readonly #randomWords = new Map<string, ReadonlySet<number>>();
  readonly #seen = new Map<string, { uses: number; readonly changes: Set<string> }>();

  constructor(clean: readonly TracedRun[]) {
    this.#clean = clean.map((run) =>
      Map.groupBy(listPositions(run, 'commit'), ({ commit }) => nameLiveGroup(commit)),
    );
    this.#usual = new Set(clean[0]?.commits.map(nameCommitValues));
  }

  /** Takes the next commit. For one that it picks, it returns the same use in the first clean run. */
  take(commit: Commit, isAfterTrap: boolean): RunPosition | null {
    const group = nameLiveGroup(commit);
    const { uses = 0, changes = new Set<string>() } = this.#seen.get(group) ?? {};
    this.#seen.set(group, { uses: uses + 1, changes });
    const [first, second] = this.#clean.map((groups) => groups.get(group)?.[uses]);
    if (!isAfterTrap || !first || !second || (onlyErases(commit) && !isNarrowEraser(commit))) return null;
    const values = nameCommitValues(commit);
    if (
      values === nameCommitValues(first.commit) ||
      (changes.size >= changesInStep && this.#usual.has(values))
    )
      return null;
    const random = this.#findRandomWords(group);
    const [found, other] = [splitWords(commit), splitWords(second.commit)];
    const change = splitWords(first.commit)
      .flatMap((word, at) =>
        random.has(at) || word !== other[at] || word === found[at]
          ? []
          : `${at}:${nameShift(word, found[at] ?? '')}`,
      )
      .join(' ');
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

/** Takes the values of each use of a statement in each clean run. One use proves little: its random value may be equal in both. */
export function findRandomIndexes(runs: readonly (readonly (readonly string[])[])[]): ReadonlySet<number> {
  const length = runs.flat().reduce((max, values) => Math.max(max, values.length), 0);
  const indexes = Array.from({ length }, (_, at) => at);
  return new Set(indexes.filter((at) => !haveSameItems(runs, (values) => values[at] ?? '')));
}

/** A run that still goes on has no marks on its listed deletes. */
function nameLiveGroup(commit: Commit): string {
  return nameCommitGroup({ ...commit, followsListing: undefined });
}

/** The last item makes a longer text differ from its start. */
function splitWords(commit: Commit): readonly string[] {
  return [...nameCommitValues(commit).split(/[\s,]+/), 'the end'];
}

/** `+1` for `order:7` and `order:8`. */
function nameShift(usual: string, found: string): string {
  if (usual.replaceAll(numbers, '0') !== found.replaceAll(numbers, '0')) return `${usual}>${found}`;
  const old = usual.match(numbers)!;
  return found
    .match(numbers)!
    .map((number, at) => `+${Number(number) - Number(old[at])}`)
    .join('');
}
