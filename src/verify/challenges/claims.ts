/** The demands on what clients see. Most are claims of `check`. */
import { unknown, violated, type Checker, type Finding, type OutOfTime } from '../checkers/checker.ts';
import { checkers, type ClaimName } from '../checkers/checkers.ts';
import { judgeHistory } from '../checkers/judge.ts';
import { describeOperation } from '../checkers/words.ts';
import { findUnwrittenRead } from '../checkers/provenance.ts';
import { precedes, type Operation } from '../history/operation.ts';
import { isList, type Value } from '../history/value.ts';
import { listPossibleSums } from '../workloads/messages/objects.ts';
import type { ChallengeRun, Demand } from './demand.ts';
import { readUncommitted } from './read-uncommitted.ts';

const brokenWords = {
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

type DemandedClaim = keyof typeof brokenWords;

/** The weakest first. Each implies those before it. */
export const isolationLevels = [
  'read-uncommitted',
  'read-committed',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const;

export type IsolationLevel = (typeof isolationLevels)[number];

function listImplied(name: DemandedClaim): readonly DemandedClaim[] {
  if (name === 'linearizable') return ['read-your-writes', 'monotonic-reads', 'lost-updates', 'staleness'];
  return isolationLevels.slice(0, Math.max(0, isolationLevels.indexOf(name as IsolationLevel)));
}

export const writtenValues: Demand = {
  name: 'written-values',
  broken: 'A read showed a value that no write has stored',
  judge: ({ subject, operations }) =>
    findUnwrittenRead(subject!) ?? { verdict: 'valid', seen: operations.length },
};

/** `linearizable` ignores a failed `cas`. This finds one whose key had the expected value from its start to its end. */
export const trueMismatches: Demand = {
  name: 'true-mismatches',
  broken: 'A cas failed although its key had the old value',
  judge(run) {
    const changes = run.operations.filter(({ f }) => f !== 'read');
    for (const own of Map.groupBy(changes, ({ key }) => key).values()) {
      const writes = own.filter(({ outcome }) => outcome !== 'fail');
      for (const cas of own.filter((one) => one.outcome === 'fail' && run.wasServed(one))) {
        const [from] = cas.input as readonly Value[];
        const source = writes.find((one) => findValueAfter(one) === from);
        if (source === undefined || !precedes(source, cas)) continue;
        if (writes.some((one) => one !== source && !precedes(one, source) && !precedes(cas, one))) continue;
        const why = `${describeOperation(cas)} failed, but no write came between ${describeOperation(source)} and its end`;
        return violated(null, [why], [source, cas]);
      }
    }
    return { verdict: 'valid', seen: changes.length };
  },
};

/** Each value is written once, so it cannot come back. This is the usual sign of a read without repair. */
export const noReturn: Demand = {
  name: 'no-return',
  broken: 'A replaced value came back',
  judge({ operations }) {
    const done = operations.filter(({ outcome }) => outcome === 'ok').toSorted((a, b) => a.end - b.end);
    for (const own of Map.groupBy(done, ({ key }) => key).values())
      for (const [value, showing] of Map.groupBy(own, findValueAfter)) {
        // A key is missing before all operations.
        const before = value === null ? [] : showing.slice(0, 1);
        const other = own.find(
          (one) => findValueAfter(one) !== value && before.every((first) => precedes(first, one)),
        );
        const read = other && showing.find((one) => one.f === 'read' && precedes(other, one));
        if (read === undefined) continue;
        const steps = [...before, other!, read];
        return violated(null, [steps.map((one) => describeOperation(one)).join(', then ')], steps);
      }
    return { verdict: 'valid', seen: done.length };
  },
};

/** The value of its key after a `read`, `write` or `cas`, if that has succeeded. */
export function findValueAfter({ f, input, output }: Operation): Value | undefined {
  return f === 'read' ? output : isList(input) ? input[1] : input;
}

export function demandClaim(name: DemandedClaim): Demand {
  const checker: Checker = checkers.find((one) => one.name === name) ?? readUncommitted;
  return {
    name,
    broken: brokenWords[name],
    // Without this, the sentence about a value from nowhere would speak of a lost or missed write.
    implied: [
      ...(isolationLevels.includes(name as IsolationLevel) ? [] : [writtenValues]),
      ...listImplied(name).map(demandClaim),
      ...(name === 'linearizable' ? [noReturn] : []),
    ],
    judge: ({ subject }: ChallengeRun, outOfTime: OutOfTime): Finding =>
      // A witness may take as long as `outOfTime` allows, because a learner reads each of its operations.
      judgeHistory(checker, subject!, outOfTime),
  };
}

export const distinctIds: Demand = {
  name: 'unique-ids',
  broken: 'Two ids are equal',
  judge({ operations }) {
    const firsts = new Map<unknown, Operation>();
    for (const one of operations.filter(({ outcome }) => outcome === 'ok')) {
      const first = firsts.get(one.output);
      if (first !== undefined)
        return violated(
          null,
          [
            `${first.node} gave ${one.output as string} to ${first.session}, and ${one.node} gave it to ${one.session}`,
          ],
          [first, one],
        );
      firsts.set(one.output, one);
    }
    return firsts.size < 2
      ? unknown('the nodes gave fewer than two ids')
      : { verdict: 'valid', seen: firsts.size };
  },
};

/** Only final reads count, because a counter may be behind meanwhile. */
export const finalSum: Demand = {
  name: 'final-sum',
  broken: 'The counter ends with a wrong sum',
  judge({ operations }) {
    const sums = [...listPossibleSums(operations)].toSorted((a, b) => a - b);
    const finals = operations.filter(({ final, outcome }) => final && outcome === 'ok');
    const wrong = finals.find(({ output }) => !sums.includes(output as number));
    const shown = new Set(
      operations.flatMap(({ f, outcome, output }) => (f === 'read' && outcome === 'ok' ? [output] : [])),
    );
    if (wrong === undefined && shown.size === 1 && shown.has(0))
      return unknown('every read showed 0, which a node without any state does too');
    if (wrong === undefined)
      return finals.length === 0
        ? unknown('no node answered a final read')
        : { verdict: 'valid', seen: finals.length };
    const right =
      sums.length === 1
        ? `the acknowledged additions make ${sums[0]}`
        : `the acknowledged additions, with any of the unknown ones, make ${sums[0]} to ${sums.at(-1)} and never this`;
    return violated(null, [`${describeOperation(wrong)} is final, but ${right}`], [wrong]);
  },
};
