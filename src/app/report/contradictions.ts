import { someOf } from '../../lib/text.ts';
import { ranOutOfTime, type CheckedClaim } from '../../verify/checkers/check-report.ts';
import type { Contradiction } from '../page/page-data.ts';

/** A contradiction whose operations are named by the lines of their history. */
export type Witnessed = Omit<Contradiction, 'operations'> & { readonly lines: readonly number[] };

/** One stale read violates many claims. So claims that have the same operations and standing become one entry. */
export function listWitnessed(claims: readonly CheckedClaim[]): readonly Witnessed[] {
  const each = claims.flatMap((claim) => {
    const { name, witness } = claim;
    if (witness === null) return [];
    const lines = witness.operations.map(({ line }) => line);
    return [
      {
        name,
        why: witness.why.map(shortenReason),
        lines,
        state: claim.promise?.state,
        standing: describeStanding(claim),
      },
    ];
  });
  const groups = Map.groupBy(each, ({ lines, state }) => `${state} ${lines.join(' ')}`);
  return [...groups.values()].map((group) => {
    const { why, lines, standing } = group[0]!;
    return { claim: group.map(({ name }) => name).join(', '), standing, why, lines };
  });
}

/** The page shows the operations themselves, so their processes and lines in the history would only distract. */
function shortenReason(reason: string): string {
  return reason.replaceAll(/(?: of process \d+)? \(line \d+\)|`/g, '');
}

function describeStanding({ promise }: CheckedClaim): string {
  if (promise === null) return '';
  const words = { promised: 'a broken promise', allowed: 'allowed', unknown: 'perhaps promised' } as const;
  return `${words[promise.state]}: ${promise.why}`;
}

/** A sentence about the claims that a checker could not decide, so that a page without contradictions proves nothing. */
export function describeUndecided(history: string, claims: readonly CheckedClaim[]): readonly string[] {
  const names = claims.filter(ranOutOfTime).map(({ name }) => name);
  return names.length === 0
    ? []
    : [`The checkers had too little time to decide ${someOf(names)} for ${history}.`];
}
