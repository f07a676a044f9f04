/**
 * Reads from a trace how a program has reacted to a fault (a trap) in a sweep, which its exit code cannot show. Each
 * function is one sign, and most compare the trapped run with the two clean runs:
 *
 *     clean runs     INSERT order;              UPDATE stock
 *     trapped run    INSERT order (reply lost); INSERT order    `hasResent`
 *     trapped run    INSERT order (reply lost); SELECT order    `hasExtraRead`
 *     trapped run    INSERT order (reply lost); UPDATE stock    neither: the program has ignored its error
 */
import type { Commit, TracedStatement } from '../../../../model/commit.ts';
import type { Dataset } from '../../../../model/dataset.ts';
import { beginsWith, mayChangeData } from '../../../../statements/effects.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import { CacheKeys } from '../datasets/cache-keys.ts';
import { cancelEqual, DataItems, listLeaves } from '../datasets/items.ts';
import { createTextMask, readTimeMs, timeMark } from '../datasets/text-mask.ts';
import { listErasures } from './erasures.ts';
import {
  collectPatterns,
  findSurplus,
  isCumulative,
  listPositions,
  listSent,
  onlyErases,
  tallySurplus,
  type RunPosition,
  type RunStatements,
  type TracedRun,
  type TrapMoment,
  type TrapSite,
} from './traced-run.ts';

/** After the trap, the program has retried the commit, or asked what became of it. */
export function hasFollowedUp(site: TrapSite): boolean {
  return exceedsCleanRuns(site, (position) => listRelated(position).length);
}

/** The run has sent the writes of the trapped commit more often than the clean runs. */
export function hasResent(site: TrapSite): boolean {
  const writes = new Set(site.trapped.commit.writes?.map(({ pattern }) => pattern));
  return exceedsCleanRuns(
    site,
    ({ run }) => listSent(run).filter(({ pattern }) => writes.has(pattern)).length,
  );
}

/** The run has written to the data of the trapped commit more often than the clean runs, with any statement. */
export function hasRewritten(site: TrapSite): boolean {
  const tables = new WrittenTables([site.trapped.commit]);
  return exceedsCleanRuns(
    site,
    ({ run }) => listSent(run).filter((sent) => mayChangeData(sent) && tables.isNamedIn(sent)).length,
  );
}

/** The program has asked the server to cancel more queries than in the clean runs. */
export function hasCancelled(site: TrapSite): boolean {
  return exceedsCleanRuns(
    site,
    ({ run }) => run.steps.filter(({ type }) => type === 'cancel-request').length,
  );
}

/** After the trap, the program has read the commit's data more often than in the clean runs. */
export function hasExtraRead(site: TrapSite): boolean {
  return exceedsCleanRuns(
    site,
    (position) => listRelated(position).filter(({ kind }) => kind === 'read').length,
  );
}

/** The program has sent the statement once more, and not because a read has found the rows, as a fixture would. */
export function hasRetried(site: TrapSite): boolean {
  const isSame = ({ pattern }: TracedStatement): boolean =>
    site.trapped.commit.writes?.[0]?.pattern === pattern;
  const next = listRelated(site.trapped).find((sent) => sent.kind === 'read' || isSame(sent));
  return next?.kind !== 'read' && exceedsCleanRuns(site, ({ run }) => listSent(run).filter(isSame).length);
}

function exceedsCleanRuns({ trapped, clean }: TrapSite, count: (position: RunPosition) => number): boolean {
  return findSurplus(count(trapped), clean.map(count)) > 0;
}

/** The next statement on the commit's data after the trap, if the clean runs go on with the same statement. Otherwise null. */
export function findUsualNext({ trapped, clean }: TrapSite): TracedStatement | null {
  const [next] = listRelated(trapped);
  return next !== undefined && clean.every((position) => listRelated(position)[0]?.pattern === next.pattern)
    ? next
    : null;
}

/**
 * The later statements that repeat a commit, ask for the status of a transaction, list all keys, or name the commit's
 * tables.
 */
function listRelated({ run, at, commit }: RunPosition): readonly TracedStatement[] {
  const tables = new WrittenTables([commit]);
  return listSent(run, at).filter(
    (sent) =>
      sent.kind !== 'other' &&
      (sent.pattern === commit.pattern ||
        sent.calls.some((name) => name.endsWith('pg_xact_status') || name.endsWith('txid_status')) ||
        beginsWith(sent, 'keys', 'scan', 'dbsize') ||
        tables.isNamedIn(sent)),
  );
}

/**
 * Finds an INSERT or the like that the run has repeated with the same values. A test that fails at its double write
 * skips its later writes, so the mere number of commits does not show the repeat.
 */
export function findExactRepeat(site: TrapSite): Commit | undefined {
  return tallySurplus(site, ({ statements, parameters, tables }) =>
    JSON.stringify([statements, parameters, tables]),
  ).find(({ commit, surplus }) => surplus > 0 && isCumulative(commit))?.commit;
}

/**
 * Whether the test runner gave a test to another worker: `w1.orders` has fewer commits than usual, and `w2.orders` has
 * more.
 */
export function hasSwappedWorkers(site: TrapSite): boolean {
  const nameTables = ({ database, tables }: Commit): string => [database, ...tables].join();
  const nameWithoutSchema = ({ tables, pattern }: Commit): string =>
    tables.map((name) => name.split('.').at(-1)).join() || pattern;
  const nameInFull = (commit: Commit): string => nameTables(commit) + nameWithoutSchema(commit);

  const [extra] = cancelEqual([site.trapped.run.commits, site.clean[0].run.commits], nameInFull);
  const gained = new Set(extra.map(nameWithoutSchema));
  return tallySurplus(site, nameInFull).some(
    ({ commit, surplus }) => surplus < 0 && gained.has(nameWithoutSchema(commit)),
  );
}

/** How far a failed run has come, compared with the clean runs. */
export interface RunExtent {
  readonly hasWritten: boolean;
  /** It has as many commits as a clean run, and no statement has committed less often. */
  readonly hasAllCommits: boolean;
  readonly hasMoreCommits: boolean;
  /** The final data may not show the state at the failure: the run has changed the schema, or overwritten or erased. */
  readonly hidesData: boolean;
}

/** Writes to the `cache` do not count as missing, because the data show whether that has left a stale value. */
export function measureExtent(site: TrapMoment, cache: CacheKeys = new CacheKeys()): RunExtent {
  const { run, at } = site.trapped;
  const countAll = (counted: TracedRun): number =>
    counted.commits.filter((commit) => !cache.hasCommit(commit)).length +
    listPositions(counted, 'schema').length;
  const hasSchema = listPositions(run, 'schema').length > 0;
  const usual = collectPatterns(site.clean[0].run);
  // Invalidations of the cache are left out. A write that fills it counts: the database may never have got its value.
  const work = listPositions(run, 'commit').filter(
    ({ commit }) => !(cache.hasCommit(commit) && onlyErases(commit)),
  );

  const reachesUsualCount = site.clean.some((clean) => countAll(run) >= countAll(clean.run));
  const lacksNoStatement = tallySurplus(site, ({ pattern }) => pattern).every(
    ({ commit, surplus }) => surplus > 0 || cache.hasCommit(commit),
  );

  const isOverwritten = work.some(
    (later) => later.at > at && usual.has(later.commit.pattern) && !isCumulative(later.commit),
  );
  const lastWrite = work.findLast((earlier) => earlier.at < at && !onlyErases(earlier.commit));
  const erasures = lastWrite === undefined ? [] : listErasures(lastWrite);
  const isErased = erasures.some(
    (later) => later.at > at && (usual.has(later.commit.pattern) || later.commit.tables.length === 0),
  );

  return {
    hasWritten: hasSchema || work.length > 0,
    hasAllCommits: reachesUsualCount && lacksNoStatement,
    hasMoreCommits: site.clean.every((clean) => countAll(run) > countAll(clean.run)),
    hidesData: hasSchema || isOverwritten || isErased,
  };
}

/**
 * Whether a lock that the `failed` run has left may be what stops the `rerun`. `control` is a run after a successful
 * one, which skips the work that happens only once. What it still commits is taken for the lock. The failed run must
 * have committed such a statement, and the rerun must have sent no write that the control run lacks.
 */
export function stopsAtLock(failed: RunStatements, rerun: RunStatements, control: RunStatements): boolean {
  const taken = new Set(control.commits.map(({ pattern }) => pattern));
  const usual = collectPatterns(control);
  return (
    failed.commits.some(({ pattern }) => taken.has(pattern)) &&
    listSent(rerun).every((sent) => !mayChangeData(sent) || usual.has(sent.pattern))
  );
}

/** The run has sent a change of the schema that `control`, a run after a successful one, skips. */
export function reachesMigration(run: RunStatements, control: RunStatements): boolean {
  const usual = collectPatterns(control);
  return listSent(run).some(({ kind, pattern }) => kind === 'schema' && !usual.has(pattern));
}

/**
 * A time in the data that a failed run has left. If it belongs to a lock, the program may work again once it has passed.
 * - `deadline`: a TTL, or a time that is still to come.
 * - `stamp`: a time such as `claimed_at`, in a row or key that the clean run does not leave in that state.
 */
export type LeftTime = 'deadline' | 'stamp' | null;

export function findLeftTime(start: Dataset, clean: Dataset, failed: Dataset): LeftTime {
  const mask = createTextMask(start.readAtMs, []);
  const [written] = cancelEqual(new DataItems(failed).contrast(new DataItems(start)), ({ text }) => text);

  const isFuture = (value: string): boolean =>
    mask(value) === timeMark && readTimeMs(value) > failed.readAtMs;
  for (const item of written) {
    if (item.expiresAtMs !== undefined || listLeaves(item).some(({ value }) => isFuture(value)))
      return 'deadline';
  }
  const stamped = written.map(({ text }) => mask(text)).filter((text) => text.includes(timeMark));
  if (stamped.length === 0) return null;
  const wanted = new Set(stamped);
  const usual: string[] = [];
  for (const { text } of new DataItems(clean)) if (wanted.has(mask(text))) usual.push(mask(text));
  const [unfinished] = cancelEqual([stamped, usual], (text) => text);
  return unfinished.length > 0 ? 'stamp' : null;
}
