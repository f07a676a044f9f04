import { addConflicts, checkCausality, findBadPattern } from './causality.ts';
import { chainsOf } from './chains.ts';
import { unknown, timeIsUp, violated, type Checker, type Finding, type OutOfTime } from './checker.ts';
import { HappensBefore } from './happens-before.ts';
import type { Subject } from './subject.ts';
import { describeOperation } from './words.ts';

export const causalMemory: Checker = {
  name: 'causal-memory',
  claim:
    'The history is causal, and each session keeps to one order of concurrent writes, which may differ between sessions.',
  source: 'Bouajjani, Enea, Guerraoui and Hamza, On Verifying Causal Consistency, POPL 2017 (CM)',
  takes: ['register'],
  transactions: false,
  minimum: { count: 1, of: 'read of a key that was written' },
  check: (subject, outOfTime) =>
    checkCausality(subject, (unique) => checkUnique(unique, outOfTime), outOfTime),
};

function checkUnique(subject: Subject, outOfTime: OutOfTime): Finding {
  const found = findBadPattern(subject, false, outOfTime);
  if (found.verdict !== 'valid') return found;
  const chains = chainsOf(subject);
  const readers = new Set(
    chains.nodes.filter(({ step }) => step.kind === 'read').map(({ operation }) => operation.session),
  );
  for (const session of readers) {
    const order = HappensBefore.of(chains, subject);
    const broken = 'verdict' in order ? order : checkSession(order, session, outOfTime);
    if (broken !== null) return broken;
  }
  return found;
}

/** Adds the order that the reads of one session imply until nothing is new. Looks for CyclicHB and WriteHBInitRead. */
function checkSession(order: HappensBefore, session: string, outOfTime: OutOfTime): Finding | null {
  const reads = order.reads.filter(({ reader }) => reader.operation.session === session);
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
