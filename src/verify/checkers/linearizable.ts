import { hasUniqueAppends, listContradiction } from './appended.ts';
import { timeIsUp, unknown, violated, type Checker, type OutOfTime, type Witness } from './checker.ts';
import { sameTurnTwice } from './locks.ts';
import { models } from './models.ts';
import { findUnwrittenRead } from './provenance.ts';
import { searchOrder } from './search.ts';
import { shrink } from './shrink.ts';
import { stringContradiction } from './strings.ts';
import { sumContradiction } from './sums.ts';
import { byKey, type Subject, type TakenStep } from './subject.ts';
import { withoutUnseen } from './unseen.ts';
import { listed, ofKey } from './words.ts';
import { hasUniqueWrites, zoneContradiction } from './zones.ts';

/**
 * Checks keys one by one: a history is linearizable if and only if each of its objects is (Herlihy and Wing, theorem
 * 1). Only keys whose values are not unique need a search.
 */
export const linearizable: Checker = {
  name: 'linearizable',
  claim:
    'Each operation takes effect at one moment between its beginning and its end, as if there were only one copy of each key.',
  source:
    'Herlihy and Wing 1990; Gibbons and Korach 1997 (unique values); Wing and Gong 1993, Lowe 2017 (any values)',
  takes: ['register', 'cas-register', 'counter', 'set', 'list', 'string', 'lock'],
  transactions: false,
  minimum: { count: 1, of: 'read of a written key, or use of a lock' },
  check(subject, outOfTime) {
    const stray = findUnwrittenRead(subject);
    if (stray !== null) return stray;
    let seen = 0;
    let undecided: string | null = null;
    for (const taken of byKey(subject).values()) {
      const happened = withoutUnseen(taken, subject.kind, isUnknown);
      if (happened.some(({ step }) => step.kind !== 'read')) seen += happened.filter(showsState).length;
      const found = findContradiction(happened, subject, outOfTime);
      if (typeof found === 'string') undecided ??= found;
      else if (found !== null) return violated(found.anomaly, found.why, found.operations);
    }
    return undecided === null ? { verdict: 'valid', seen } : unknown(undecided);
  },
};

/** Null: linearizable. A text: why this is not decided. */
function findContradiction(
  taken: readonly TakenStep[],
  { kind, initial, operations }: Subject,
  outOfTime: OutOfTime,
): Witness | string | null {
  if (taken.length === 0) return null;
  const isRegister = kind === 'register' || kind === 'cas-register';
  if (isRegister && hasUniqueWrites(taken, initial)) return zoneContradiction(taken, initial);
  if (kind === 'list' && initial === null && hasUniqueAppends(taken)) return listContradiction(taken);
  const ofString = kind === 'string' ? stringContradiction(taken, initial) : undefined;
  if (ofString !== undefined) return ofString;
  const atOnce =
    kind === 'lock'
      ? sameTurnTwice(taken)
      : kind === 'counter'
        ? sumContradiction(taken[0]!.step.key, taken, initial).found
        : null;
  if (atOnce !== null) return atOnce;
  const answer = searchOrder(taken, models[kind], initial, outOfTime);
  if (answer === 'yes') return null;
  if (answer === 'out of time') return timeIsUp;
  if (answer === 'out of memory') return 'there are too many orders to try';
  const few = shrink(
    taken,
    kind,
    (some) => searchOrder(some, models[kind], initial, outOfTime) === 'no',
    outOfTime,
  );
  return {
    anomaly: null,
    why: [
      `no order of these ${few.length} operations${ofKey(few[0]!.step.key)} explains what they saw: ${listed(few.map(({ operation }) => operation))}`,
    ],
    // Takes the operations from the history again, because shrinking removed the ends of some.
    operations: few.map(({ operation }) => operations[operation.id]!),
  };
}

/**
 * Whether a step shows something about the state of its key, as a read does: `acquire` shows that the lock was free,
 * `release` that it was held.
 */
export function showsState({ step }: Pick<TakenStep, 'step'>): boolean {
  return ['read', 'cas', 'acquire', 'release'].includes(step.kind);
}

function isUnknown({ operation }: TakenStep): boolean {
  return operation.outcome !== 'ok';
}
