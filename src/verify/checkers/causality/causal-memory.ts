/**
 * Causal memory: the history is causal, and each session keeps to one order of concurrent writes.
 *
 *     ann: write x=1
 *     bob: write x=2   read x → 1   read x → 2    causal, but violated: for bob, first 1 wins and then 2
 *
 * Sessions may disagree with each other. Loads are checked for this claim only with `--as`.
 */
import { addConflicts, checkCausality, checkCausalOrder } from './causality.ts';
import { unknown, timeIsUp, violated, type Checker, type Finding, type OutOfTime } from '../checker.ts';
import type { HappensBefore, ReadFrom } from './happens-before.ts';
import { describeOperation } from '../words.ts';

export const causalMemory: Checker = {
  name: 'causal-memory',
  claim:
    'The history is causal, and each session keeps to one order of concurrent writes, which may differ between sessions.',
  source: 'Bouajjani, Enea, Guerraoui and Hamza, On Verifying Causal Consistency, POPL 2017 (CM)',
  takes: ['register'],
  transactions: false,
  minimum: { count: 1, of: 'read of a key that was written' },
  check: (subject, outOfTime) =>
    checkCausality(
      subject,
      (unique) => checkCausalOrder(unique, outOfTime, (order) => checkSessions(order, outOfTime)),
      outOfTime,
    ),
};

/** `order` is the causal order. Each session adds its own pairs to it, and they are removed before the next session. */
function checkSessions(order: HappensBefore, outOfTime: OutOfTime): Finding | null {
  for (const reads of Map.groupBy(order.reads, ({ reader }) => reader.operation.session).values()) {
    order.removeAdded();
    const broken = checkSession(order, reads, outOfTime);
    if (broken !== null) return broken;
  }
  return null;
}

/**
 * Adds the order of writes that the reads of one session imply, until nothing is new. The session violates the claim if
 * that makes a cycle (CyclicHB in the paper), or puts a write before a read of the initial value (WriteHBInitRead).
 */
function checkSession(
  order: HappensBefore,
  reads: readonly ReadFrom[],
  outOfTime: OutOfTime,
): Finding | null {
  for (let hasGrown = true; hasGrown;) {
    const finding = outOfTime() ? unknown(timeIsUp) : order.settle('CyclicHB');
    if (finding !== null) return finding;
    hasGrown = false;
    for (const read of reads) if (addConflicts(order, read)) hasGrown = true;
  }
  for (const { reader } of reads.filter(({ writer }) => writer === null)) {
    const [missed] = order.writesBefore(reader.step.key, reader);
    if (missed === undefined) continue;
    const { why, operations } = order.explainOrder(missed, reader);
    return violated(
      'WriteHBInitRead',
      [...why, `but ${describeOperation(reader.operation)} saw the initial value`],
      operations,
    );
  }
  return null;
}
