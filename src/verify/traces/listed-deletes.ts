import type { TracedStatement } from '../../model/commit.ts';
import type { TraceStep } from '../../model/trace.ts';
import { WrittenTables } from '../../statements/written-tables.ts';
import { isNarrowEraser, onlyErases, type TracedRun } from './traced-run.ts';

const listsAll = /^(?:KEYS|SCAN)$|^select (?!.*\b(?:where|limit|count)\b).* from /i;

/** Sets `followsListing`. A fixture may use the same DELETE as the program, and would make up for one that lacks. */
export function markListedDeletes(raw: readonly TraceStep[]): Pick<TracedRun, 'steps' | 'commits'> {
  let listings: TracedStatement[] = [];
  const steps = raw.map((step): TraceStep => {
    if (step.type === 'sent' && listsAll.test(step.statement.pattern)) listings.push(step.statement);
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
