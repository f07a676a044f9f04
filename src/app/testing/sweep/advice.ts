/** The usual fixes for the results of a sweep. */
import type { Commit } from '../../../model/commit.ts';
import { isSlow, toLossEffect } from './plan.ts';
import { groupRun, isRejectedAfterRerun, type TrappedRun } from './result.ts';

export function listUsualFixes(runs: readonly TrappedRun[]): readonly string[] {
  return [...new Set(runs.flatMap(adviseOnRun))];
}

function adviseOnRun(run: TrappedRun): readonly string[] {
  const { verdict, target, program, split } = run;
  const advice: string[] = [];
  // A client that gives up fails, whatever its server has written. So no assertion or fixture explains that repeat.
  const hasRepeatedAfterTimeout = verdict === 'repeated' && isSlow(target.trap.effect);
  if (verdict === 'twice' || hasRepeatedAfterTimeout)
    advice.push(
      accumulatesBesideKey(target.commit)
        ? 'Let the unique key guard the whole transaction: if the key exists already, skip the update too.'
        : 'Give the write a unique key that is the same in each attempt, or do not retry it.',
    );
  if (verdict === 'twice' && target.trap.effect === 'slow-request')
    advice.push(
      'A read before the retry is not enough, because the first attempt can commit after that read.',
    );
  if (verdict === 'absent')
    advice.push(
      toLossEffect(target.trap.effect) === 'lose-reply'
        ? 'The commit succeeded, and the retry skipped what follows it. Put both into one transaction, or let the retry finish the work.'
        : 'Report the error of the write, also that of its COMMIT.',
    );
  if (verdict === 'stuck' || isRejectedAfterRerun(run))
    advice.push('Commit a step together with its record, or make the step safe to repeat.');
  if (split !== undefined)
    advice.push(
      'Generate the random value once, before the first attempt, or let the retry read the stored one.',
    );
  else if (verdict === 'differs' && run.verify === undefined)
    advice.push(
      `Settle "other data" with one query: --verify 'COMMAND' replaces the comparison, and must exit with 0 if the data is correct.`,
    );

  // A server that cannot start again is a bug for everyone, so that result gets no way around it.
  if (target.isStartup === true && groupRun(run) !== 'passed' && verdict !== 'stuck')
    advice.push("A trap hit the server's startup. To test only the command, pass --skip-startup.");
  // No trace tells the INSERT of a fixture from that of the code under test.
  else if (program.exit !== 0 && groupRun(run) === 'not decided' && !hasRepeatedAfterTimeout)
    advice.push(
      "If a trap hit your test's own fixture, select only the commits under test with --match PATTERN.",
    );
  return advice;
}

/** The transaction has a unique key already, but that guards only its INSERT. */
function accumulatesBesideKey({ writes = [] }: Commit): boolean {
  return (
    writes.some(({ clauses }) => clauses.includes('do nothing') || clauses.includes('insert ignore')) &&
    writes.some(({ assigned }) => assigned.some(({ oldValue }) => oldValue === 'accumulated'))
  );
}
