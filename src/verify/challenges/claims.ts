/**
 * Turns consistency properties into demands: the requirements that a challenge checks on a user's node. Most use a
 * checker of `replab check`, where such a property is called a claim. For example, `demandClaim('staleness')` fails a
 * run with "A read missed an acknowledged write", followed by the operations that show it.
 */
import { unknown, violated, type Checker, type Finding, type OutOfTime } from '../checkers/checker.ts';
import { checkers, type ClaimName } from '../checkers/checkers.ts';
import { judgeHistory } from '../checkers/judge.ts';
import { describeOperation } from '../checkers/words.ts';
import { findUnwrittenRead } from '../checkers/values/provenance.ts';
import type { Operation } from '../history/operation.ts';
import { listPossibleSums } from '../workloads/messages/objects.ts';
import type { ChallengeRun, Demand } from './demand.ts';
import { readUncommitted } from './read-uncommitted.ts';
import { noReturn } from './single-values.ts';

const failureSentences = {
  'read-your-writes': 'A client missed its own write',
  'monotonic-reads': 'A client read backwards in time',
  'consistent-prefix': 'A node showed writes out of their order',
  staleness: 'A read missed an acknowledged write',
  'lost-updates': 'An update was lost',
  'lost-writes': 'An acknowledged write was lost',
  convergence: 'The nodes do not converge',
  linearizable: 'The keys are not linearizable',
  'read-uncommitted': 'The transactions break read uncommitted',
  'read-committed': 'The transactions break read committed',
  'snapshot-isolation': 'The transactions break snapshot isolation',
  serializable: 'The transactions are not serializable',
  'strict-serializable': 'The transactions are not strictly serializable',
} as const satisfies Partial<Record<ClaimName | 'read-uncommitted', string>>;

type DemandedClaim = keyof typeof failureSentences;

/** The weakest first. Each implies those before it. */
export const isolationLevels = [
  'read-uncommitted',
  'read-committed',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const;

export type IsolationLevel = (typeof isolationLevels)[number];

/** The weaker claims that follow from this one. Their violations are easier to read, so the verdict prefers them. */
function listImplied(name: DemandedClaim): readonly DemandedClaim[] {
  if (name === 'linearizable') return ['read-your-writes', 'monotonic-reads', 'lost-updates', 'staleness'];
  return isolationLevels.slice(0, Math.max(0, isolationLevels.indexOf(name as IsolationLevel)));
}

export const writtenValues: Demand = {
  name: 'written-values',
  broken: 'A client saw a value that no write has stored',
  judge: ({ subject, operations }) =>
    findUnwrittenRead(subject!) ?? { verdict: 'valid', seen: operations.length },
};

export function demandClaim(name: DemandedClaim): Demand {
  const checker: Checker = checkers.find((candidate) => candidate.name === name) ?? readUncommitted;
  return {
    name,
    broken: failureSentences[name],
    // Without `writtenValues`, the verdict about a value that nobody wrote would speak of a lost or missed write.
    implied: [
      ...(isolationLevels.includes(name as IsolationLevel) ? [] : [writtenValues]),
      ...listImplied(name).map(demandClaim),
      ...(name === 'linearizable' ? [noReturn] : []),
    ],
    judge: ({ subject }: ChallengeRun, outOfTime: OutOfTime): Finding =>
      // The search for the fewest operations that show a violation gets all the time left, because a learner reads each
      // one.
      judgeHistory(checker, subject!, outOfTime),
  };
}

export const distinctIds: Demand = {
  name: 'unique-ids',
  broken: 'Two ids are equal',
  judge({ operations }) {
    const firstWithId = new Map<unknown, Operation>();
    for (const operation of operations.filter(({ outcome }) => outcome === 'ok')) {
      const first = firstWithId.get(operation.output);
      if (first !== undefined)
        return violated(
          null,
          [
            `${first.node} gave ${operation.output as string} to ${first.session}, and ${operation.node} gave it to ${operation.session}`,
          ],
          [first, operation],
        );
      firstWithId.set(operation.output, operation);
    }
    return firstWithId.size < 2
      ? unknown('the nodes gave fewer than two ids')
      : { verdict: 'valid', seen: firstWithId.size };
  },
};

/** Only the final reads count, because a counter may lag during the run. */
export const finalSum: Demand = {
  name: 'final-sum',
  broken: 'The counter ends with a wrong sum',
  judge({ operations }) {
    const sums = [...listPossibleSums(operations)].toSorted((a, b) => a - b);
    const finals = operations.filter(({ final, outcome }) => final && outcome === 'ok');
    const wrong = finals.find(({ output }) => !sums.includes(output as number));
    if (wrong === undefined) {
      const reads = operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
      if (reads.length > 0 && reads.every(({ output }) => output === 0))
        return unknown('every read showed 0, which a node without any state does too');
      if (finals.length === 0) return unknown('no node answered a final read');
      return { verdict: 'valid', seen: finals.length };
    }

    const right =
      sums.length === 1
        ? `the acknowledged additions make ${sums[0]}`
        : `the acknowledged additions, with any of the unknown ones, make ${sums[0]} to ${sums.at(-1)} and never this`;
    return violated(null, [`${describeOperation(wrong)} is final, but ${right}`], [wrong]);
  },
};
