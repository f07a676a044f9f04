/**
 * Runs one checker on one history, and applies the rules that all claims share. A violation is shrunk to its fewest
 * operations. A history with too few observations is `unknown`, and never `valid`: if it has writes but no read, it
 * proves nothing about linearizability.
 */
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

/** `onViolated` is called before the witness is shrunk. It returns a test of whether the shrinking has taken too long. */
export function judgeHistory(
  checker: Checker,
  subject: Subject,
  outOfTime: OutOfTime,
  onViolated?: () => OutOfTime,
): Finding {
  const reason = reasonNotApplicable(checker, subject);
  if (reason !== null) return unknown(reason);

  const finding = checker.check(subject, outOfTime);
  if (finding.verdict === 'unknown') return finding;
  if (finding.verdict === 'violated') {
    const witness = smallestWitness(checker, subject, finding.witness, outOfTime, onViolated?.());
    return { ...finding, witness };
  }

  const undecided = checkWithoutBlindWrites(checker, subject, outOfTime);
  if (undecided !== null) return undecided;

  const { count } = checker.minimum;
  if (finding.seen >= count) return finding;
  const { seen, of = checker.minimum.of, figures } = finding;
  const has =
    seen === 0 ? `no ${of}` : `${seen} ${nounFor(seen, of)}, and this claim needs at least ${count}`;
  return { ...unknown(`${tooShort}: it has ${has}`), ...(figures !== undefined && { figures }) };
}

/** True if the history has too few operations that test the claim. */
export function isTooShort({ reason }: { readonly reason: string | null }): boolean {
  return reason?.startsWith(tooShort) === true;
}

/**
 * For keys with siblings (concurrent values), in a history that no load recorded. There a write may be *blind*: it may
 * replace a sibling that its session never read, because users can pass tokens to each other. So a missing sibling
 * proves no violation. But a claim that holds only thanks to blind writes is `unknown`. Null: it also holds if named
 * sessions replace only what they have seen.
 */
function checkWithoutBlindWrites(checker: Checker, subject: Subject, outOfTime: OutOfTime): Finding | null {
  if (subject.kind !== 'multi-value-register' || subject.blindWrites !== 'all') return null;
  const strict = checker.check({ ...subject, blindWrites: 'unnamed' }, outOfTime);
  if (strict.verdict !== 'violated') return strict.verdict === 'valid' ? null : strict;
  return unknown(
    `${strict.witness.why.join('; ')}. This is a violation unless a user replaced a value that they knew from outside this history, such as from a token`,
  );
}
