/**
 * A phase has the writes that one commit of a fixture removes, since its previous one. The other rules follow single statements,
 * whose text may hide a difference: think of COPY, a subquery, or two updates in another order.
 */
import type { Commit } from '../../model/commit.ts';
import { splitByTable, WrittenTables } from '../../statements/written-tables.ts';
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
  readonly pair: ErasureSite;
  /** Apart from the trapped one, the run has other statements here than both clean runs. */
  readonly differs: boolean;
}

/** The phases after the trap that have a snapshot, or that differ. Only a fixture that each run commits equally often pairs them up. */
export function listErasedPhases(
  { trapped, clean }: TrapSite,
  isWanted: (part: Commit) => boolean,
): readonly ErasedPhase[] {
  const groups = [trapped, ...clean].map(({ run }) =>
    Map.groupBy([...listPositions(run, 'commit'), ...listPositions(run, 'schema')], ({ commit }) =>
      nameCommitGroup(commit),
    ),
  );
  return [...groups[0]!].flatMap(([group, uses]) => {
    const runs = groups.map((one) => one.get(group) ?? []);
    const mayErase = uses[0]!.commit.writes?.some(({ kind }) => kind === 'erase' || kind === 'call');
    if (!mayErase || runs.some(({ length }) => length !== uses.length)) return [];
    const seen = new Set(trapped.run.snapshots.map((snapshot) => uses.find(({ at }) => at >= snapshot.at)));
    return uses.flatMap((use, index) => {
      if (use.at < trapped.at) return [];
      const parts = runs.map((all) =>
        listErasedParts(all[index]!, all[index - 1]?.at ?? -1).filter(isWanted),
      );
      const others = parts.map((all) => all.filter(({ pattern }) => pattern !== trapped.commit.pattern));
      // A narrow delete may be the program's own, and other requests may overtake it.
      const differs =
        onlyErases(use.commit) &&
        !isNarrowEraser(use.commit) &&
        haveSameItems(others.slice(1), nameCommitGroup) &&
        !haveSameItems(others, nameCommitGroup);
      return differs || seen.has(use)
        ? pairUp(
            runs.map((all) => all[index]!),
            parts.flat(),
            differs,
          )
        : [];
    });
  });
}

function listErasedParts({ run, at, commit: eraser }: RunPosition, previousAt: number): readonly Commit[] {
  const type = run.steps[at]!.type === 'schema' ? 'schema' : 'commit';
  return run.steps
    .slice(previousAt + 1, at)
    .flatMap((step) =>
      step.type === 'commit' && step.commit.database === eraser.database ? splitByTable(step.commit) : [],
    )
    .filter((part) => erasesFrom({ type, commit: eraser }, new WrittenTables([part])));
}

function pairUp(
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
  const [own, first, second] = before.map((one) => listErasures(one)[0]);
  if (!own || !first || !second) return [];
  const written: TrapSite = { trapped: before[0]!, clean: [before[1]!, before[2]!] };
  return [{ written, pair: { trapped: own, clean: [first, second] }, differs }];
}

/** A DELETE that finds no row makes no commit. These have found rows at other times than in both clean runs, which sent them as often. */
export function listUnpairedDeletes({ trapped, clean }: TrapSite): readonly Commit[] {
  const runs = [trapped, ...clean].map(({ run }) => run);
  const steps = runs.map((run) =>
    Map.groupBy(run.steps, (step) =>
      step.type === 'sent' ? step.statement.pattern : step.type === 'commit' && step.commit.pattern,
    ),
  );
  const deletes = runs.flatMap(({ commits }) =>
    commits.filter((one) => onlyErases(one) && one.tables.length > 0),
  );
  return [...Map.groupBy(deletes, ({ pattern }) => pattern)].flatMap(([pattern, commits]) => {
    const types = steps.map((all) => (all.get(pattern) ?? []).map(({ type }) => type));
    // Among concurrent requests, and workers with their own tables, only the number counts.
    const hasOrder = !isNarrowEraser(commits[0]!) && new Set(commits.map(nameCommitGroup)).size === 1;
    const [own, first, second] = types.map((all) => (hasOrder ? all.join() : all.length));
    const sent = types.map((all) => all.filter((type) => type === 'sent'));
    return first === second && own !== first && sent[0]!.length > 0 && haveSameItems(sent, String)
      ? commits[0]!
      : [];
  });
}
