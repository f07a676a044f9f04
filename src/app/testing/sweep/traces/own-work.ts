/**
 * Tells whether a delete is a program's *own work*, or the cleanup of a test fixture. A sweep compares the data just
 * before a delete, and a duplicate row there proves a bug only in the second case:
 *
 *     INSERT job; SELECT job; INSERT result; DELETE job    a worker, which may cope with a duplicate job
 *     INSERT order; INSERT item; TRUNCATE orders, items    a fixture
 *
 * Likewise, a staging table may hold a row twice, and a cache may lack an entry. The best sign of own work is that the
 * program's other writes outlive the erasure, because a fixture would remove them too.
 */
import type { TracedStatement } from '../../../../model/commit.ts';
import { mayChangeData } from '../../../../statements/effects.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import { isJobField, isJobQueue, isRetryField } from '../datasets/job-records.ts';
import { listErasures, type Erasure, type ErasureSite } from './erasures.ts';
import {
  findSurplus,
  isCumulative,
  isNarrowEraser,
  listPositions,
  listSent,
  onlyErases,
  type RunPosition,
} from './traced-run.ts';

/** Whether an erasure belongs to the work of the program. */
export type OwnWork = 'likely' | 'possible' | 'no';

/** Whether the erasure invalidates a cache entry, so that `write` may be missing without harm. Both are from a clean run. */
export function weighInvalidation(write: RunPosition, erasure: Erasure): OwnWork {
  const expires = (write.commit.writes ?? []).some(({ clauses }) => clauses.includes('ttl'));
  const isCacheEntry = expires || (!isCumulative(write.commit) && leavesResult(write, erasure));
  return isCacheEntry && isNarrowEraser(erasure.commit) ? 'likely' : 'no';
}

/** Whether the erasure at `site` is that of a worker which consumes `write`. A repeat of the write may then be harmless. */
export function weighConsumption(write: RunPosition, site: ErasureSite, hasOtherStore: boolean): OwnWork {
  const { run, at, lastUseAt } = site.trapped;
  const tables = new WrittenTables([write.commit]);
  const between = listSent(run, lastUseAt, at);
  const isWrite = ({ kind }: TracedStatement): boolean => kind === 'add' || kind === 'set';
  const hasResult = leavesResult({ ...write, at: lastUseAt }, site.trapped);
  // As in `INSERT INTO archive SELECT … FROM t`.
  const copies = (sent: TracedStatement): boolean =>
    isWrite(sent) && sent.keys === undefined && tables.isNamedIn({ ...sent, tables: [], isCut: false });

  // A worker handles the duplicate too, or a function or a copy turns the rows into a result that stays.
  if (sendsMore(site, 'writes')) return 'likely';
  if (hasResult && between.some((sent) => sent.kind === 'call' || copies(sent))) return 'likely';

  const next = listPositions(run, 'commit').find((later) => later.at > at);
  // A procedure counts as an erasure. If the real one follows, it may have copied the rows instead.
  const mayCopy =
    site.trapped.commit.isOpaque === true &&
    next !== undefined &&
    onlyErases(next.commit) &&
    tables.overlaps(next.commit);
  if (mayCopy || between.some(copies)) return 'possible';

  // A worker reads its job, writes the result, and deletes the job. But so may a test with its fixture.
  const readAt = between.findIndex(
    (sent) => (sent.kind === 'read' || sent.clauses.includes('returning')) && tables.isNamedIn(sent),
  );
  if (readAt === -1) return 'no';
  const isNarrow = isNarrowEraser(site.clean[0].commit);
  if (between.findLastIndex(isWrite) > readAt && (isNarrow || hasResult))
    return sendsMore(site, 'erasures') ? 'likely' : 'possible';

  // A worker whose result is in the other store shows here only by deleting the duplicate too.
  if (hasOtherStore && isNarrow && !site.clean[0].commit.followsListing && sendsMore(site, 'erasures'))
    return 'possible';

  // Another kind of worker deletes first, and then writes a result that stays.
  const isResult =
    next !== undefined &&
    !onlyErases(next.commit) &&
    next.commit.pattern !== write.commit.pattern &&
    !tables.overlaps(next.commit);
  return isNarrow && isResult && listErasures(next).length === 0 ? 'possible' : 'no';
}

/** Whether a commit only claims or releases a job, or records its error. A queue does that again for each attempt. */
export function recordsJobRetry({ run, commit: { tables, writes = [] } }: RunPosition): boolean {
  const nameTarget = (write: TracedStatement): string => write.keys?.[0] ?? write.tables[0] ?? '';
  const listColumns = ({ assigned }: TracedStatement): readonly string[] =>
    assigned.map(({ column }) => column);
  const isRecord = (write: TracedStatement): boolean => {
    // A queue may assign each column, as in `queue = coalesce($1, queue)`.
    if (!write.assigned.every(({ column, oldValue }) => isJobField(column) || oldValue === 'read'))
      return false;
    if (!listColumns(write).some(isRetryField)) return false;
    const onSameTarget = listSent(run).filter((sent) => nameTarget(sent) === nameTarget(write));
    return isJobQueue(nameTarget(write), onSameTarget.flatMap(listColumns));
  };
  return tables.length <= 1 && writes.length > 0 && writes.every(isRecord);
}

/** Whether the last write before the erasure is on other tables than `commit`, and is not erased along with it. */
function leavesResult({ run, at, commit }: RunPosition, erasure: Erasure): boolean {
  const writes = listPositions(run, 'commit').filter((write) => !onlyErases(write.commit));
  const result = writes.findLast((write) => write.at > at && write.at < erasure.at);
  if (result === undefined || new WrittenTables([commit]).overlaps(result.commit)) return false;
  const [removal] = listErasures(result);
  return removal === undefined || writes.some((write) => write.at > erasure.at && write.at < removal.at);
}

/** Whether the trapped run has sent more such statements than the clean runs, since it last made the repeated write. */
function sendsMore({ trapped, clean }: ErasureSite, what: 'writes' | 'erasures'): boolean {
  const count = ({ run, lastUseAt }: Erasure): number =>
    listSent(run, lastUseAt).filter(
      (sent) => mayChangeData(sent) && (sent.kind === 'erase') === (what === 'erasures'),
    ).length;
  return findSurplus(count(trapped), clean.map(count)) > 0;
}
