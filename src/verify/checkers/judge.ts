import { unknown, type Checker, type Finding, type OutOfTime } from './checker.ts';
import { smallestWitness } from './witness/smallest.ts';
import type { Subject } from './subject.ts';
import { nounFor } from './words.ts';

const tooShort = 'the history is too short';

/** The reason why a claim is not about such a history; null if it is. */
export function reasonNotApplicable(
  checker: Checker,
  { kind, transactional }: Pick<Subject, 'kind' | 'transactional'>,
): string | null {
  if (!checker.takes.includes(kind)) {
    return `${checker.name} is a claim about ${checker.takes.join(', ')} histories, and this is one of a ${kind}`;
  }
  if (transactional && !checker.transactions) {
    return `${checker.name} is a claim about single operations, and this history has transactions`;
  }
  if (!transactional && checker.transactionsOnly?.includes(kind) === true) {
    return `${checker.name} is a claim about transactions, and this history of a ${kind} has none; linearizable and sequential are claims about single operations`;
  }
  return null;
}

/**
 * Checks a claim. A history with too few observations to show a violation is `unknown`, and not `valid`. A violation
 * is shown by the fewest operations. `onViolated` is called before the search for them, and returns a test of whether that
 * search is late.
 */
export function judgeHistory(
  checker: Checker,
  subject: Subject,
  outOfTime: OutOfTime,
  onViolated?: () => OutOfTime,
): Finding {
  const reason = reasonNotApplicable(checker, subject);
  if (reason !== null) return unknown(reason);
  const finding = checker.check(subject, outOfTime);
  if (finding.verdict === 'violated') {
    return {
      ...finding,
      witness: smallestWitness(checker, subject, finding.witness, outOfTime, onViolated?.()),
    };
  }
  const doubt = finding.verdict === 'valid' ? doubtSiblings(checker, subject, outOfTime) : null;
  if (doubt !== null) return doubt;
  const { count } = checker.minimum;
  if (finding.verdict !== 'valid' || finding.seen >= count) return finding;
  const { of = checker.minimum.of } = finding;
  const figures = finding.figures === undefined ? {} : { figures: finding.figures };
  return {
    ...unknown(
      finding.seen === 0
        ? `${tooShort}: it has no ${of}`
        : `${tooShort}: it has ${finding.seen} ${nounFor(finding.seen, of)}, and this claim needs at least ${count}`,
    ),
    ...figures,
  };
}

/** True if the history has too few operations that test the claim. */
export function isTooShort({ reason }: { readonly reason: string | null }): boolean {
  return reason?.startsWith(tooShort) === true;
}

/**
 * Outside a load, a missing sibling proves no violation, because any write may have replaced it. But a claim is not known
 * to hold if this is the only explanation. Null: it holds without that.
 */
function doubtSiblings(checker: Checker, subject: Subject, outOfTime: OutOfTime): Finding | null {
  if (subject.kind !== 'multi-value-register' || subject.blindWrites !== 'all') return null;
  const strict = checker.check({ ...subject, blindWrites: 'unnamed' }, outOfTime);
  if (strict.verdict !== 'violated') return strict.verdict === 'valid' ? null : strict;
  return unknown(
    `${strict.witness.why.join('; ')}. This is a violation unless a user replaced a value that they knew from outside this history, such as from a token`,
  );
}
