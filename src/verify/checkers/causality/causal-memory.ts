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

function checkSessions(order: HappensBefore, outOfTime: OutOfTime): Finding | null {
  for (const reads of Map.groupBy(order.reads, ({ reader }) => reader.operation.session).values()) {
    order.removeAdded();
    const broken = checkSession(order, reads, outOfTime);
    if (broken !== null) return broken;
  }
  return null;
}

/** Adds the order that the reads of one session imply until nothing is new. Looks for CyclicHB and WriteHBInitRead. */
function checkSession(
  order: HappensBefore,
  reads: readonly ReadFrom[],
  outOfTime: OutOfTime,
): Finding | null {
  do {
    const ended = outOfTime() ? unknown(timeIsUp) : order.settle('CyclicHB');
    if (ended !== null) return ended;
  } while (reads.map((read) => addConflicts(order, read)).includes(true));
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
