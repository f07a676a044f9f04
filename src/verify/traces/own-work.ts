/**
 * Not each erasure is a fixture. A queue or a staging table may hold a row twice if its worker copes with that, and a cache
 * may lack an entry. The best sign is that the program's other writes outlive the erasure, as a fixture would remove them too.
 */
import type { TracedStatement } from '../../model/commit.ts';
import { mayChangeData } from '../../statements/effects.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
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

/** For a write that may lack. Both positions are those of a clean run. */
export function weighInvalidation(write: RunPosition, erasure: Erasure): OwnWork {
  const expires = (write.commit.writes ?? []).some(({ clauses }) => clauses.includes('ttl'));
  const isNote = expires || (!isCumulative(write.commit) && leavesResult(write, erasure));
  return isNote && isNarrowEraser(erasure.commit) ? 'likely' : 'no';
}

/** For a write that the run has repeated. */
export function weighConsumption(write: RunPosition, site: ErasureSite, hasOtherStore: boolean): OwnWork {
  const { run, at, lastUseAt } = site.trapped;
  const tables = new WrittenTables([write.commit]);
  const between = listSent(run, lastUseAt, at);
  const isWrite = ({ kind }: TracedStatement): boolean => kind === 'add' || kind === 'set';
  const hasResult = leavesResult({ ...write, at: lastUseAt }, site.trapped);
  const copies = (sent: TracedStatement): boolean =>
    isWrite(sent) && sent.keys === undefined && tables.isNamedIn({ ...sent, tables: [], isCut: false });
  if (
    sendsMore(site, 'writes') ||
    (hasResult && between.some((sent) => sent.kind === 'call' || copies(sent)))
  )
    return 'likely';
  const next = listPositions(run, 'commit').find((one) => one.at > at);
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

/** The commit only claims or releases a job, or records its error. A queue does that again for each attempt. */
export function recordsJobRetry({ run, commit: { tables, writes = [] } }: RunPosition): boolean {
  const nameTarget = (write: TracedStatement): string => write.keys?.[0] ?? write.tables[0] ?? '';
  const listColumns = ({ assigned }: TracedStatement): readonly string[] =>
    assigned.map(({ column }) => column);
  const isRecord = (write: TracedStatement): boolean =>
    write.assigned.length > 0 &&
    // A queue may assign each column, as in `queue = coalesce($1, queue)`.
    write.assigned.every(({ column, oldValue }) => isJobField(column) || oldValue === 'read') &&
    listColumns(write).some(isRetryField) &&
    isJobQueue(
      nameTarget(write),
      listSent(run)
        .filter((sent) => nameTarget(sent) === nameTarget(write))
        .flatMap(listColumns),
    );
  return tables.length <= 1 && writes.length > 0 && writes.every(isRecord);
}

/** The last commit between the two is on other tables, and the erasures of that moment leave it. */
function leavesResult({ run, at, commit }: RunPosition, erasure: Erasure): boolean {
  const writes = listPositions(run, 'commit').filter((one) => !onlyErases(one.commit));
  const result = writes.findLast((one) => one.at > at && one.at < erasure.at);
  if (result === undefined || new WrittenTables([commit]).overlaps(result.commit)) return false;
  const [removal] = listErasures(result);
  return removal === undefined || writes.some((one) => one.at > erasure.at && one.at < removal.at);
}

function sendsMore({ trapped, clean }: ErasureSite, what: 'writes' | 'erasures'): boolean {
  const count = ({ run, lastUseAt }: Erasure): number =>
    listSent(run, lastUseAt).filter(
      (sent) => mayChangeData(sent) && (sent.kind === 'erase') === (what === 'erasures'),
    ).length;
  return findSurplus(count(trapped), clean.map(count)) > 0;
}
