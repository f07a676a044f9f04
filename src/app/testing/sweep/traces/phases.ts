/**
 * Divides the runs of a sweep into *phases*, so that their data can be compared at the end of each. A phase has the
 * writes that one commit of a test fixture removes:
 *
 *     INSERT a; UPDATE a; TRUNCATE t;   INSERT b; TRUNCATE t
 *     └─ phase 1 ──────┘                └─ phase 2
 *
 * The other rules follow single statements, whose text may hide a difference, as with COPY, a subquery, or two updates
 * in another order. A phase is compared whatever its statements say.
 */
import type { Commit } from '../../../../model/commit.ts';
import type { TraceStep } from '../../../../model/trace.ts';
import { splitByTable, WrittenTables } from '../../../../statements/written-tables.ts';
import { erasesFrom, listErasures, type ErasureSite } from './erasures.ts';
import {
  haveSameItems,
  isNarrowEraser,
  listPositions,
  nameCommitGroup,
  onlyErases,
  type RunPosition,
  type TrapSite,
} from './traced-run.ts';

export interface ErasedPhase {
  /** The position just before the erasure. Its commit stands for all writes of the phase. */
  readonly written: TrapSite;
  /** The erasure that ends the phase, in the trapped run and in both clean runs. */
  readonly pair: ErasureSite;
  /** Apart from the trapped one, the run has other statements here than both clean runs. */
  readonly differs: boolean;
}

/** The phases after the trap that have a snapshot, or whose statements differ from the clean runs. */
export function listErasedPhases(
  { trapped, clean }: TrapSite,
  isWanted: (part: Commit) => boolean,
): readonly ErasedPhase[] {
  const groupsOfRuns = [trapped, ...clean].map(({ run }) =>
    Map.groupBy([...listPositions(run, 'commit'), ...listPositions(run, 'schema')], ({ commit }) =>
      nameCommitGroup(commit),
    ),
  );

  const phases: ErasedPhase[] = [];
  for (const [group, uses] of groupsOfRuns[0]!) {
    const mayErase = uses[0]!.commit.writes?.some(({ kind }) => kind === 'erase' || kind === 'call');
    // The phases of the runs can be matched only by a fixture that each run commits equally often.
    const usesOfRuns = groupsOfRuns.map((groups) => groups.get(group) ?? []);
    if (!mayErase || usesOfRuns.some(({ length }) => length !== uses.length)) continue;

    const withSnapshot = new Set(
      trapped.run.snapshots.map((snapshot) => uses.find(({ at }) => at >= snapshot.at)),
    );
    for (const [index, use] of uses.entries()) {
      if (use.at < trapped.at) continue;
      const erasers = usesOfRuns.map((runUses) => runUses[index]!);
      const parts = usesOfRuns.map((runUses) =>
        listErasedParts(runUses[index]!, runUses[index - 1]?.at ?? -1).filter(isWanted),
      );

      const others = parts.map((commits) =>
        commits.filter(({ pattern }) => pattern !== trapped.commit.pattern),
      );
      // A delete with a WHERE may be the program's own, and other requests may overtake it.
      const isFixture = onlyErases(use.commit) && !isNarrowEraser(use.commit);
      const cleanRunsAgree = haveSameItems(others.slice(1), nameCommitGroup);
      const differs = isFixture && cleanRunsAgree && !haveSameItems(others, nameCommitGroup);
      if (differs || withSnapshot.has(use)) phases.push(...createPhase(erasers, parts.flat(), differs));
    }
  }
  return phases;
}

/** The commits since `previousAt` that an eraser removes, each split into one part for each table. */
function listErasedParts({ run, at, commit: eraser }: RunPosition, previousAt: number): readonly Commit[] {
  const type = run.steps[at]!.type === 'schema' ? 'schema' : 'commit';
  return run.steps
    .slice(previousAt + 1, at)
    .flatMap((step) =>
      step.type === 'commit' && step.commit.database === eraser.database ? splitByTable(step.commit) : [],
    )
    .filter((part) => erasesFrom({ type, commit: eraser }, new WrittenTables([part])));
}

/** `erasers`: the end of the phase in the trapped run, and then in the clean runs. Empty if the phase has no erased writes. */
function createPhase(
  erasers: readonly RunPosition[],
  parts: readonly Commit[],
  differs: boolean,
): readonly ErasedPhase[] {
  if (parts.length === 0) return [];
  const commit: Commit = {
    ...parts[0]!,
    pattern: '',
    tables: [...new Set(parts.flatMap(({ tables }) => tables))],
    writes: parts.flatMap(({ writes = [] }) => writes),
  };
  const before = erasers.map(({ run, at }): RunPosition => ({ run, at: at - 1, commit }));
  const [trapped, first, second] = before.map((position) => listErasures(position)[0]);
  if (!trapped || !first || !second) return [];
  const written: TrapSite = { trapped: before[0]!, clean: [before[1]!, before[2]!] };
  return [{ written, pair: { trapped, clean: [first, second] }, differs }];
}

/**
 * The deletes that all runs have sent equally often, but that found rows at other times than in both clean runs. A
 * DELETE that finds no row makes no commit, so the phases of such runs cannot be matched.
 */
export function listUnpairedDeletes({ trapped, clean }: TrapSite): readonly Commit[] {
  const runs = [trapped, ...clean].map(({ run }) => run);
  const stepsByPattern = runs.map((run) => Map.groupBy(run.steps, patternOf));
  const deletes = runs.flatMap(({ commits }) =>
    commits.filter((commit) => onlyErases(commit) && commit.tables.length > 0),
  );

  const unpaired: Commit[] = [];
  for (const [pattern, commits] of Map.groupBy(deletes, (commit) => commit.pattern)) {
    // For each run, such as `sent, commit, sent`: the first DELETE has found rows, and the second has not.
    const types = stepsByPattern.map((steps) => (steps.get(pattern) ?? []).map(({ type }) => type));
    const sent = types.map((ofRun) => ofRun.filter((type) => type === 'sent'));
    if (sent[0]!.length === 0 || !haveSameItems(sent, String)) continue;

    // Among concurrent requests, and workers with their own tables, only the number counts.
    const hasOrder = !isNarrowEraser(commits[0]!) && new Set(commits.map(nameCommitGroup)).size === 1;
    const [found, first, second] = types.map((ofRun) => (hasOrder ? ofRun.join() : ofRun.length));
    if (first === second && found !== first) unpaired.push(commits[0]!);
  }
  return unpaired;
}

function patternOf(step: TraceStep): string | null {
  if (step.type === 'sent') return step.statement.pattern;
  return step.type === 'commit' ? step.commit.pattern : null;
}
