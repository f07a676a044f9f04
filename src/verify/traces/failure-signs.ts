/** An exit code cannot show that a failure was honest. These signs in the trace can speak against that. */
import type { Commit, TracedStatement } from '../../model/commit.ts';
import type { Dataset } from '../../model/dataset.ts';
import { beginsWith, mayChangeData } from '../../statements/effects.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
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
export function hasFollowedUp({ trapped, clean }: TrapSite): boolean {
  return (
    findSurplus(
      listRelated(trapped).length,
      clean.map((one) => listRelated(one).length),
    ) > 0
  );
}

/** The run has sent the writes of the trapped commit more often than the clean runs. */
export function hasResent({ trapped, clean }: TrapSite): boolean {
  const writes = new Set(trapped.commit.writes?.map(({ pattern }) => pattern));
  const count = ({ run }: RunPosition): number =>
    listSent(run).filter(({ pattern }) => writes.has(pattern)).length;
  return findSurplus(count(trapped), clean.map(count)) > 0;
}

/** After the trap, it has read the commit's data more often than the clean runs. */
export function hasExtraRead({ trapped, clean }: TrapSite): boolean {
  const count = (position: RunPosition): number =>
    listRelated(position).filter(({ kind }) => kind === 'read').length;
  return findSurplus(count(trapped), clean.map(count)) > 0;
}

/** It has sent the statement once more, and not because a read has found the rows, as a fixture would. */
export function hasRetried({ trapped, clean }: TrapSite): boolean {
  const isSame = ({ pattern }: TracedStatement): boolean => trapped.commit.writes?.[0]?.pattern === pattern;
  const count = ({ run }: RunPosition): number => listSent(run).filter(isSame).length;
  const next = listRelated(trapped).find((sent) => sent.kind === 'read' || isSame(sent));
  return next?.kind !== 'read' && findSurplus(count(trapped), clean.map(count)) > 0;
}

/** The statement on the commit's data with which the program has gone on after the trap, just as the clean runs do. */
export function findUsualNext({ trapped, clean }: TrapSite): TracedStatement | null {
  const [next] = listRelated(trapped);
  return next !== undefined && clean.every((one) => listRelated(one)[0]?.pattern === next.pattern)
    ? next
    : null;
}

/** The later statements that concern a commit. */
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

/** A test that fails at its double write skips its later writes, so only the values show the repeat. */
export function findExactRepeat(site: TrapSite): Commit | undefined {
  return tallySurplus(site, ({ statements, parameters, tables }) =>
    JSON.stringify([statements, parameters, tables]),
  ).find(({ commit, surplus }) => surplus > 0 && isCumulative(commit))?.commit;
}

/** A runner has given a test to another worker, so a table has lost commits to its namesake in another schema or database. */
export function hasSwappedWorkers(site: TrapSite): boolean {
  const nameTables = ({ database, tables }: Commit): string => [database, ...tables].join();
  const nameBare = ({ tables, pattern }: Commit): string =>
    tables.map((name) => name.split('.').at(-1)).join() || pattern;
  const [extra] = cancelEqual(
    [site.trapped.run.commits, site.clean[0].run.commits],
    (one) => nameTables(one) + nameBare(one),
  );
  return tallySurplus(site, (one) => nameTables(one) + nameBare(one)).some(
    ({ commit, surplus }) => surplus < 0 && extra.some((one) => nameBare(one) === nameBare(commit)),
  );
}

export interface RunExtent {
  readonly hasWritten: boolean;
  readonly hasAllCommits: boolean;
  readonly hasMoreCommits: boolean;
  /** The data at the end say nothing about the moment of the failure. */
  readonly hidesData: boolean;
}

/** A run may lack any write to a `cache`, because the data show whether that has left a stale value. */
export function measureExtent(site: TrapMoment, cache: CacheKeys = new CacheKeys()): RunExtent {
  const { run, at } = site.trapped;
  const countAll = (one: TracedRun): number =>
    one.commits.filter((commit) => !cache.hasCommit(commit)).length + listPositions(one, 'schema').length;
  const hasSchema = listPositions(run, 'schema').length > 0;
  const usual = collectPatterns(site.clean[0].run);
  // A fill counts as work, because its value may be one that the database never got.
  const work = listPositions(run, 'commit').filter(
    ({ commit }) => !(cache.hasCommit(commit) && onlyErases(commit)),
  );
  const last = work.findLast((one) => one.at < at && !onlyErases(one.commit));
  return {
    hasWritten: hasSchema || work.length > 0,
    hasAllCommits:
      site.clean.some((one) => countAll(run) >= countAll(one.run)) &&
      tallySurplus(site, ({ pattern }) => pattern).every(
        ({ commit, surplus }) => surplus > 0 || cache.hasCommit(commit),
      ),
    hasMoreCommits: site.clean.every((one) => countAll(run) > countAll(one.run)),
    hidesData:
      hasSchema ||
      work.some((one) => one.at > at && usual.has(one.commit.pattern) && !isCumulative(one.commit)) ||
      (last !== undefined &&
        listErasures(last).some(
          (one) => one.at > at && (usual.has(one.commit.pattern) || one.commit.tables.length === 0),
        )),
  };
}

/** The failed run has taken a lock that each run takes, and the next run has not got past it. */
export function stopsAtLock(failed: RunStatements, rerun: RunStatements, control: RunStatements): boolean {
  const taken = new Set(control.commits.map(({ pattern }) => pattern));
  const usual = collectPatterns(control);
  return (
    failed.commits.some(({ pattern }) => taken.has(pattern)) &&
    listSent(rerun).every((sent) => !mayChangeData(sent) || usual.has(sent.pattern))
  );
}

/** The run has reached a change of the schema that a finished program skips. */
export function reachesMigration(run: RunStatements, control: RunStatements): boolean {
  const usual = collectPatterns(control);
  return listSent(run).some(({ kind, pattern }) => kind === 'schema' && !usual.has(pattern));
}

/**
 * Time may free a program whose failed run has left one of these.
 * - `deadline`: a TTL, or a time that is still to come.
 * - `stamp`: any time in a row or key that the clean run does not leave so, such as `claimed_at`.
 */
export type LeftTime = 'deadline' | 'stamp' | null;

export function findLeftTime(start: Dataset, clean: Dataset, failed: Dataset): LeftTime {
  const mask = createTextMask(start.readAtMs, []);
  const [written] = cancelEqual(new DataItems(failed).contrast(new DataItems(start)), ({ text }) => text);
  const isAhead = (value: string): boolean => mask(value) === timeMark && readTimeMs(value) > failed.readAtMs;
  if (
    written.some(
      (item) => item.expiresAtMs !== undefined || listLeaves(item).some(({ value }) => isAhead(value)),
    )
  )
    return 'deadline';
  const stamped = written.map(({ text }) => mask(text)).filter((text) => text.includes(timeMark));
  if (stamped.length === 0) return null;
  const wanted = new Set(stamped);
  const usual: string[] = [];
  for (const { text } of new DataItems(clean)) if (wanted.has(mask(text))) usual.push(mask(text));
  const [unfinished] = cancelEqual([stamped, usual], (text) => text);
  return unfinished.length > 0 ? 'stamp' : null;
}
