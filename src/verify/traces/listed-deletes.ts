import type { TracedStatement } from '../../model/commit.ts';
import type { TraceStep } from '../../model/trace.ts';
import { beginsWith } from '../../statements/effects.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import { isNarrowEraser, onlyErases, type TracedRun } from './traced-run.ts';

function listsAll(sent: TracedStatement): boolean {
  const { sources, clauses, calls } = sent;
  const isFiltered = clauses.includes('where') || clauses.includes('limit') || calls.includes('count');
  return (
    beginsWith(sent, 'keys', 'scan') || (beginsWith(sent, 'select') && sources.length > 0 && !isFiltered)
  );
}

/** Sets `followsListing`. A fixture may use the same DELETE as the program, and would make up for one that lacks. */
export function markListedDeletes(raw: readonly TraceStep[]): Pick<TracedRun, 'steps' | 'commits'> {
  let listings: TracedStatement[] = [];
  const steps = raw.map((step): TraceStep => {
    if (step.type === 'sent' && listsAll(step.statement)) listings.push(step.statement);
    if (step.type !== 'commit' && step.type !== 'trap') return step;
    const { commit } = step;
    if (!onlyErases(commit)) listings = [];
    const follows =
      isNarrowEraser(commit) &&
      listings.some((one) => commit.tables.length === 0 || new WrittenTables([commit]).isNamedIn(one));
    return follows ? { ...step, commit: { ...commit, followsListing: true } } : step;
  });
  return { steps, commits: steps.flatMap((step) => (step.type === 'commit' ? [step.commit] : [])) };
}
