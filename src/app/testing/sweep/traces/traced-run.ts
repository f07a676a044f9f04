/**
 * The types and counts with which a sweep compares traces. A trace lists the statements and commits of one run of a
 * program. A sweep has two *clean* runs, and *trapped* runs in which a trap has lost one request or reply:
 *
 *     clean runs    INSERT order;                            UPDATE stock
 *     trapped run   INSERT order (reply lost); INSERT order; UPDATE stock
 *
 * Each commit of a statement is one *use* of it. The *surplus* of a statement is the number of uses that the trapped run
 * has more than both clean runs: 1 for the INSERT, and 0 for the UPDATE. It is negative if uses are missing.
 */
import { nameCommitValues } from '../../../../statements/commit-values.ts';
import type { Commit, CommitList, TracedStatement } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import type { TraceStep } from '../../../../model/trace.ts';

/** The tables or keys that a program has written, as replab read them while the program waited. */
export interface DataSnapshot {
  /** The number of steps before it. */
  readonly at: number;
  readonly data: Dataset;
}

export interface TracedRun extends CommitList {
  readonly steps: readonly TraceStep[];
  readonly snapshots: readonly DataSnapshot[];
  /** At least this many steps preceded the trap, in whichever store it fired. They include all that may erase. */
  readonly stepsBeforeTrap?: number | undefined;
  /**
   * The number of steps in the startup of the user's server, before the command began. Absent if the startup commits
   * nothing.
   */
  readonly commandAt?: number;
}

/** Enough of a trace for the rules that only ask which statements it has. */
export type RunStatements = Pick<TracedRun, 'steps' | 'commits'>;

/** A commit of a run, with the index of its step. */
export interface RunPosition {
  readonly run: TracedRun;
  readonly at: number;
  readonly commit: Commit;
}

/** The position of a trap, and the same position in the two clean runs. */
export interface TrapSite {
  readonly trapped: RunPosition;
  readonly clean: readonly [RunPosition, RunPosition];
}

/** A `TrapSite` without its commits, for rules that also apply to a store in which no trap has fired. */
export interface TrapMoment {
  readonly trapped: Omit<RunPosition, 'commit'>;
  readonly clean: readonly [Pick<RunPosition, 'run'>, Pick<RunPosition, 'run'>];
}

/** The same positions with another commit, so that the rules for a site examine that commit's statement. */
export function replaceCommit({ trapped, clean }: TrapSite, commit: Commit): TrapSite {
  return {
    trapped: { ...trapped, commit },
    clean: [
      { ...clean[0], commit },
      { ...clean[1], commit },
    ],
  };
}

/** Equal for the commits of one statement on the same tables. */
export function nameCommitGroup({ pattern, database, tables, followsListing }: Commit): string {
  return [pattern, database, followsListing, ...tables].join('\n');
}

export function listPositions(
  run: TracedRun,
  type: 'commit' | 'schema' | 'rollback' | 'trap',
): readonly RunPosition[] {
  return run.steps.flatMap((step, at) => (step.type === type ? [{ run, at, commit: step.commit }] : []));
}

/** The statements that the program has sent, whether or not they committed. */
export function listSent({ steps }: RunStatements, from = 0, to = steps.length): readonly TracedStatement[] {
  return steps.slice(from, to).flatMap((step) => (step.type === 'sent' ? [step.statement] : []));
}

/** The patterns of all statements of a run, including statements that found nothing to change and so made no commit. */
export function collectPatterns(run: RunStatements): ReadonlySet<string> {
  return new Set([...listSent(run), ...run.commits].map(({ pattern }) => pattern));
}

/** How often the run has committed the statement of this position. */
export function countUses({ run, commit }: RunPosition): number {
  const group = nameCommitGroup(commit);
  return run.commits.filter((other) => nameCommitGroup(other) === group).length;
}

/** How far a count lies outside those of the clean runs. If they have 2 and 3, then 5 gives 2, 3 gives 0, and 1 gives -1. */
export function findSurplus(found: number, clean: readonly number[]): number {
  return Math.max(0, found - Math.max(...clean)) + Math.min(0, found - Math.min(...clean));
}

/** The surplus of the statement of a site. */
export function findUseSurplus({ trapped, clean }: TrapSite): number {
  return findSurplus(countUses(trapped), clean.map(countUses));
}

/**
 * Finds the trap, and the matching commit in each clean run: a trap at the third use of a statement matches its third
 * use. Null if the trace has no trap. `hasCommitted`: the trap has lost a reply, so the step before it is its own
 * commit.
 */
export function locateTrap(
  run: TracedRun,
  clean: readonly [TracedRun, TracedRun],
  hasCommitted: boolean,
): TrapSite | null {
  const [trapped] = listPositions(run, 'trap');
  if (trapped === undefined) return null;
  const earlier = listPositions(run, 'commit').filter(({ at }) => at < trapped.at - Number(hasCommitted));
  const findTwin = (other: TracedRun): RunPosition => {
    const all = listPositions(other, 'commit');
    // Each key is looser than the one before: another worker has other tables, and a random name gives another pattern.
    for (const keyOf of [nameCommitGroup, ({ pattern }: Commit) => pattern, () => '']) {
      const isAlike = ({ commit }: RunPosition): boolean => keyOf(commit) === keyOf(trapped.commit);
      const twin = all.filter(isAlike)[earlier.filter(isAlike).length];
      if (twin !== undefined) return twin;
    }
    return all.at(-1)!;
  };
  return { trapped, clean: [findTwin(clean[0]), findTwin(clean[1])] };
}

/** Groups the commits by `keyOf`, and lists the groups of both clean runs whose surplus is not 0. */
export function tallySurplus(
  { trapped, clean }: TrapMoment,
  keyOf: (commit: Commit) => string,
): readonly { readonly commit: Commit; readonly surplus: number }[] {
  const found = Map.groupBy(trapped.run.commits, keyOf);
  const first = Map.groupBy(clean[0].run.commits, keyOf);
  const second = Map.groupBy(clean[1].run.commits, keyOf);

  const tally: { commit: Commit; surplus: number }[] = [];
  for (const [key, inFirst] of first) {
    const inSecond = second.get(key);
    if (inSecond === undefined) continue;
    const surplus = findSurplus(found.get(key)?.length ?? 0, [inFirst.length, inSecond.length]);
    if (surplus !== 0) tally.push({ commit: inFirst[0]!, surplus });
  }
  return tally;
}

/** The retry of the trapped commit, if it has the same values. */
export function findExactRetry(site: TrapSite): RunPosition | undefined {
  const { run, at, commit } = site.trapped;
  const values = nameCommitValues(commit);
  const isSame = (other: Commit): boolean =>
    other.pattern === commit.pattern && nameCommitValues(other) === values;
  const laterUses = listPositions(run, 'commit').filter(
    (other) => other.at > at && other.commit.pattern === commit.pattern,
  );
  const retry = laterUses.find((use) => isSame(use.commit));
  if (retry === undefined || retry === laterUses[0]) return retry;

  // Concurrent requests may come between the two. But a later test may also write these values again, so the run must
  // have them more often than the clean runs, and lack no other values of the statement.
  const countSame = ({ commits }: TracedRun): number => commits.filter(isSame).length;
  const isExtra = site.clean.every((clean) => countSame(clean.run) < countSame(run));
  const replacesOther = tallySurplus(site, nameCommitValues).some(
    (group) => group.surplus < 0 && group.commit.pattern === commit.pattern,
  );
  return isExtra && !replacesOther ? retry : undefined;
}

/**
 * Whether a repeat of the commit would add more, as INSERT or INCR does. A commit that also deletes may only replace its
 * rows.
 */
export function isCumulative({ writes = [] }: Commit): boolean {
  return writes.some(({ kind }) => kind === 'add') && !writes.some(({ kind }) => kind === 'erase');
}

export function onlyErases({ writes = [] }: Commit): boolean {
  return writes.length > 0 && writes.every(({ kind }) => kind === 'erase');
}

/** Whether a delete chooses its rows or keys, as `DELETE … WHERE` and `DEL k` do. `TRUNCATE` and `FLUSHDB` do not. */
export function isNarrowEraser({ writes = [] }: Commit): boolean {
  return writes.some(({ keys, clauses }) => keys !== undefined || clauses.includes('where'));
}

/** Whether the lists have the same items, in any order. */
export function haveSameItems<T>(lists: readonly (readonly T[])[], name: (item: T) => string): boolean {
  return new Set(lists.map((list) => JSON.stringify(list.map(name).toSorted()))).size === 1;
}
