/**
 * Marks the deletes in a trace that follow a listing of all rows or keys, because that is how a test fixture cleans up:
 *
 *     SELECT id FROM users; DELETE FROM users WHERE id = 1; DELETE FROM users WHERE id = 2
 *
 * The program under test may use the same DELETE. Without the mark, a DELETE of the fixture would make up for one that
 * the program has lost, and the number of commits would look right.
 */
import type { TracedStatement } from '../../../../model/commit.ts';
import type { TraceStep } from '../../../../model/trace.ts';
import { beginsWith } from '../../../../statements/effects.ts';
import { WrittenTables } from '../../../../statements/written-tables.ts';
import { isNarrowEraser, onlyErases, type TracedRun } from './traced-run.ts';

function listsAll(sent: TracedStatement): boolean {
  const { sources, clauses, calls } = sent;
  const isFiltered = clauses.includes('where') || clauses.includes('limit') || calls.includes('count');
  return (
    beginsWith(sent, 'keys', 'scan') || (beginsWith(sent, 'select') && sources.length > 0 && !isFiltered)
  );
}

/** Sets `followsListing` on such commits. A listing counts until the next commit that does more than delete. */
export function markListedDeletes(raw: readonly TraceStep[]): Pick<TracedRun, 'steps' | 'commits'> {
  let listings: TracedStatement[] = [];
  const steps = raw.map((step): TraceStep => {
    if (step.type === 'sent' && listsAll(step.statement)) listings.push(step.statement);
    if (step.type !== 'commit' && step.type !== 'trap') return step;
    const { commit } = step;
    if (!onlyErases(commit)) listings = [];
    if (!isNarrowEraser(commit)) return step;

    // A Redis command has no tables, and may follow any listing.
    const isListed = (listing: TracedStatement): boolean =>
      commit.tables.length === 0 || new WrittenTables([commit]).isNamedIn(listing);
    return listings.some(isListed) ? { ...step, commit: { ...commit, followsListing: true } } : step;
  });
  return { steps, commits: steps.flatMap((step) => (step.type === 'commit' ? [step.commit] : [])) };
}
