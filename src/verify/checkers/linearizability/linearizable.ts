/**
 * Linearizability: each key behaves like a single copy, on which each operation takes effect at one moment while it
 * runs.
 *
 *     ann: |------------ write x=1 ------------|
 *     bob:   |- read x → 1 -| |- read x → nil -|    violated: the first read shows that the write had taken effect
 *
 * Keys are checked one by one: a history is linearizable if and only if each of its objects is (Herlihy and Wing,
 * theorem 1). Registers, lists and strings with unique values take O(n log n). Other keys need a search, and come last.
 */
import { listContradiction } from './appended.ts';
import { timeIsUp, unknown, violated, type Checker, type Finding, type Witness } from '../checker.ts';
import { sameTurnTwice } from './locks.ts';
import { models } from './models.ts';
import { findUnwrittenRead } from '../values/provenance.ts';
import { searchKeys, searchOrder, type DeadEnd } from './search.ts';
import { shrink, upTo } from '../witness/shrink.ts';
import { stringContradiction } from './strings.ts';
import { sumContradiction } from './sums.ts';
import { byKey, oncePerSubject, type Subject, type TakenStep } from '../subject.ts';
import { isUnknown, withoutUnseen } from './unseen.ts';
import { listed, ofKey } from '../words.ts';
import { formatValue, type Value } from '../../history/value.ts';
import { zoneContradiction } from './zones.ts';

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
    const quick = checkWithoutSearch(subject);
    if ('verdict' in quick) return quick;
    const found = searchKeys(quick.open, models[subject.kind], subject.initial, outOfTime);
    if (found === 'yes') return { verdict: 'valid', seen: quick.seen };
    if (found === 'out of time') return unknown(timeIsUp);
    if (found === 'out of memory') return unknown('there are too many orders to try');
    return { verdict: 'violated', witness: describeDeadEnd(found, subject) };
  },
};

/** The keys that need a search, and the number of observations on all keys. */
interface OpenKeys {
  readonly open: readonly (readonly TakenStep[])[];
  readonly seen: number;
}

/** Decides all keys that need no search. Returns the verdict, or else the keys that are left. */
export const checkWithoutSearch = oncePerSubject((subject): Finding | OpenKeys => {
  const unwritten = findUnwrittenRead(subject);
  if (unwritten !== null) return unwritten;
  let seen = 0;
  const open: (readonly TakenStep[])[] = [];
  for (const taken of byKey(subject).values()) {
    const happened = withoutUnseen(taken, subject.kind, isUnknown);
    if (happened.some(({ step }) => step.kind !== 'read')) seen += happened.filter(showsState).length;
    const found = findContradiction(happened, subject);
    if (found === undefined) open.push(happened);
    else if (found !== null) return violated(found.anomaly, found.why, found.operations);
  }
  return open.length === 0 ? { verdict: 'valid', seen } : { open, seen };
});

/** Null: linearizable. Undefined: only a search can tell. The quick tests of locks and counters can only find a violation. */
function findContradiction(
  taken: readonly TakenStep[],
  { kind, initial }: Subject,
): Witness | null | undefined {
  if (taken.length === 0) return null;
  const isRegister = kind === 'register' || kind === 'cas-register';
  if (isRegister && hasUniqueValues(taken, 'write', [initial])) return zoneContradiction(taken, initial);
  if (kind === 'list' && initial === null && hasUniqueValues(taken, 'append'))
    return listContradiction(taken);
  if (kind === 'string') return stringContradiction(taken, initial);
  if (kind === 'lock') return sameTurnTwice(taken) ?? undefined;
  if (kind === 'counter') return sumContradiction(taken[0]!.step.key, taken, initial).found ?? undefined;
  return undefined;
}

/** True if there are only reads and steps of this kind, each with a value of its own that is not among `used`. */
function hasUniqueValues(
  taken: readonly TakenStep[],
  kind: 'write' | 'append',
  used: readonly Value[] = [],
): boolean {
  const seen = new Set(used.map((value) => formatValue(value)));
  return taken.every(({ step }) => {
    if (step.kind !== kind) return step.kind === 'read';
    const text = formatValue(step.value);
    const fresh = !seen.has(text);
    seen.add(text);
    return fresh;
  });
}

/** The witness for a key that has no valid order: its operations up to the moment at which the search got stuck. */
function describeDeadEnd({ taken, moment }: DeadEnd, { kind, initial, operations }: Subject): Witness {
  const describe = (steps: readonly TakenStep[]): Witness => ({
    anomaly: null,
    why: [
      `no order of these ${steps.length} operations${ofKey(steps[0]!.step.key)} explains what they saw: ${listed(steps.map(({ operation }) => operation))}`,
    ],
    // Takes the operations from the history again, because some have lost their ends.
    operations: steps.map(({ operation }) => operations[operation.id]!),
  });
  const hasLaterOperations = taken.some(
    ({ operation }) => operation.outcome === 'ok' && operation.end > moment,
  );
  const prefix = hasLaterOperations ? upTo(taken, moment) : taken;
  return {
    ...describe(prefix),
    shrink: (outOfTime) =>
      describe(
        shrink(
          prefix,
          kind,
          (some) => searchOrder(some, models[kind], initial, outOfTime) === 'no',
          outOfTime,
        ),
      ),
  };
}

/**
 * Whether a step shows something about the state of its key, as a read does: `acquire` shows that the lock was free,
 * `release` that it was held.
 */
export function showsState({ step }: Pick<TakenStep, 'step'>): boolean {
  return ['read', 'cas', 'acquire', 'release'].includes(step.kind);
}
