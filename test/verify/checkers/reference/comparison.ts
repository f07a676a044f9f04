import type { Checker } from '../../../../src/verify/checkers/checker.ts';
import { smallestWitness } from '../../../../src/verify/checkers/witness/smallest.ts';
import { subjectOf, type SubjectKind, type Subject } from '../../../../src/verify/checkers/subject.ts';
import { labelOf } from '../../../../src/verify/checkers/words.ts';
import type { History } from '../../../../src/verify/history/operation.ts';
import { createRng, type Rng } from '../../../../src/lib/rng.ts';
import { findGap } from './witnesses.ts';

/** Claims about one kind of history, decided a second time by trying all that their sentences allow. */
export interface Suite {
  readonly kind: SubjectKind;
  history(rng: Rng): History;
  readonly claims: readonly Claim[];
}

export interface Claim {
  readonly checker: Checker;
  isValid(subject: Subject): boolean;
}

export interface Tally {
  /** The histories on which both agree. */
  valid: number;
  violated: number;
  /** The number of histories that the checker did not decide. */
  unknown: number;
  /** The number of witnesses that were examined. */
  witnesses: number;
  readonly disagreements: string[];
}

/**
 * Compares a claim on all its suites in turn. History `i` of a seed is always the same one. It takes long to make a
 * witness small, so only one in `witnessEach` is examined.
 */
export function compare(
  suites: readonly Suite[],
  checker: Checker,
  seed: number,
  histories: number,
  witnessEach: number,
): Tally {
  const tally: Tally = { valid: 0, violated: 0, unknown: 0, witnesses: 0, disagreements: [] };
  const own = suites.flatMap((suite) =>
    suite.claims.filter((claim) => claim.checker === checker).map((claim) => ({ suite, claim })),
  );
  for (let i = 0; i < histories; i += 1) {
    const { suite, claim } = own[i % own.length]!;
    const subject = subjectOf(suite.history(createRng(`${seed}/${i}`)), { kind: suite.kind });
    const disagree = (problem: string): void => {
      tally.disagreements.push(
        `${checker.name}, history ${i} of a ${suite.kind} ${problem}\n${textOf(subject)}`,
      );
    };
    const expected = claim.isValid(subject) ? 'valid' : 'violated';
    const finding = checker.check(subject, () => false);
    if (finding.verdict !== 'unknown' && finding.verdict !== expected) {
      disagree(`is ${expected}, and the checker says it is not`);
      continue;
    }
    tally[finding.verdict] += 1;
    if (finding.verdict !== 'violated' || tally.violated % witnessEach !== 0) continue;
    tally.witnesses += 1;
    const witness = smallestWitness(checker, subject, finding.witness, () => false);
    const gap = findGap(witness, subject, claim);
    const lines = witness.operations.map(({ line }) => line).join(' ');
    if (gap !== null) disagree(`has a witness (lines ${lines}) that lacks ${gap}\n${witness.why.join('\n')}`);
  }
  return tally;
}

function textOf({ operations }: Subject): string {
  return operations
    .map(
      (one) =>
        `  line ${one.line}: ${one.session} from ${one.start} to ${one.end}, ${one.outcome}: ${labelOf(one)}`,
    )
    .join('\n');
}
