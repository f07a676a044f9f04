/**
 * Not each erasure is a fixture. A queue or a staging table may hold a row twice if its worker copes with that, and a cache
 * may lack an entry. Such a difference is no finding.
 */
import type { Commit } from '../../model/commit.ts';
import { mayChangeData } from '../../model/statement-kind.ts';
import { WrittenPlaces } from '../../model/written-places.ts';
import { isNarrowEraser, type Erasure, type ErasureSite } from './erasures.ts';
import { findSurplus, listSent } from './traced-run.ts';

/** Whether an erasure belongs to the work of the program. */
export type OwnWork = 'likely' | 'possible' | 'no';

/** `site` is null unless the run has repeated the commit. */
export function weighOwnWork(commit: Commit, eraser: Commit, site: ErasureSite | null): OwnWork {
  const isNarrow = isNarrowEraser(eraser);
  if (site === null)
    return isNarrow && /^P?SETEX |^SET .* [EP]X \d/i.test(commit.statement) ? 'likely' : 'no';
  const { run, at, lastUseAt } = site.trapped;
  const places = new WrittenPlaces([commit]);
  const between = listSent(run, lastUseAt, at);
  const writes = between.filter(({ kind }) => kind === 'add' || kind === 'set');
  const copies =
    commit.tables.length > 0 &&
    writes.some(({ pattern }) =>
      places.isNamedIn({ pattern: /\b(?:from|using)\b.*/i.exec(pattern)?.[0] ?? '' }),
    );
  if (copies || sendsMore(site, 'writes')) return 'likely';
  // A worker reads its job, writes the result, and deletes the job. But so may a test with its fixture.
  const readAt = between.findIndex(
    (sent) => (sent.kind === 'read' || /\breturning\b/i.test(sent.pattern)) && places.isNamedIn(sent),
  );
  if (!isNarrow || readAt === -1 || between.indexOf(writes.at(-1)!) <= readAt) return 'no';
  return sendsMore(site, 'erasures') ? 'likely' : 'possible';
}

function sendsMore({ trapped, clean }: ErasureSite, what: 'writes' | 'erasures'): boolean {
  const count = ({ run, lastUseAt }: Erasure): number =>
    listSent(run, lastUseAt).filter(
      (sent) => mayChangeData(sent) && (sent.kind === 'erase') === (what === 'erasures'),
    ).length;
  return findSurplus(count(trapped), clean.map(count)) > 0;
}
