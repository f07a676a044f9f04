import { checkCollectionCausality } from './causal-collections.ts';
import { chainsOf } from '../values/chains.ts';
import { timeIsUp, unknown, violated, type Finding, type OutOfTime } from '../checker.ts';
import { HappensBefore, type ReadFrom } from './happens-before.ts';
import { checkWithoutSearch } from '../linearizability/linearizable.ts';
import { isCollection, findUnwrittenRead } from '../values/provenance.ts';
import { checkRenamed } from '../values/renaming.ts';
import type { Subject } from '../subject.ts';
import { keyIs, describeOperation } from '../words.ts';

/** Checks a causal claim, given its checker for unique values that were all written. */
export function checkCausality(
  subject: Subject,
  check: (unique: Subject) => Finding,
  outOfTime: OutOfTime,
): Finding {
  // A linearizable history keeps every causal claim, and that is much quicker to see.
  const strong = checkWithoutSearch(subject);
  if ('verdict' in strong && strong.verdict === 'valid') return strong;
  return findUnwrittenRead(subject) ?? checkRenamed(subject, check, outOfTime);
}

/**
 * Looks for the bad patterns of registers whose values are unique. A history has one if and only if it is not
 * causally consistent (Bouajjani et al., POPL 2017, theorem 2 and table 2): thin-air reads, cycles in the causal
 * order, reads of the initial value after a write, and reads of a value that was overwritten before. `converge`: also
 * looks for CyclicCF.
 */
export function findBadPattern(subject: Subject, converge: boolean, outOfTime: OutOfTime): Finding {
  if (isCollection(subject.kind)) return checkCollectionCausality(subject, converge, outOfTime);
  return checkCausalOrder(subject, outOfTime, converge ? findConflictCycle : undefined);
}

/** Four claims begin with the same patterns. They share the finding, and not the order, which is large. */
const causalFindings = new WeakMap<Subject, Finding>();

/** Whether registers are causal. `order` is theirs, without added pairs. */
export function causalFindingOf(subject: Subject, order: HappensBefore, outOfTime: OutOfTime): Finding {
  const found = causalFindings.get(subject) ?? findPatternIn(order, outOfTime);
  if (found.verdict !== 'unknown') causalFindings.set(subject, found);
  return found;
}

/** Checks that registers are causal, and then what a stronger claim adds. */
export function checkCausalOrder(
  subject: Subject,
  outOfTime: OutOfTime,
  checkMore?: (order: HappensBefore) => Finding | null,
): Finding {
  const known = causalFindings.get(subject);
  if (known !== undefined && (known.verdict === 'violated' || checkMore === undefined)) return known;
  const order = HappensBefore.of(chainsOf(subject), subject);
  if ('verdict' in order) return order;
  const found = causalFindingOf(subject, order, outOfTime);
  return found.verdict === 'valid' ? (checkMore?.(order) ?? found) : found;
}

function findConflictCycle(order: HappensBefore): Finding | null {
  order.settle('CyclicCO');
  for (const read of order.reads) addConflicts(order, read);
  return order.settle('CyclicCF');
}

function findPatternIn(order: HappensBefore, outOfTime: OutOfTime): Finding {
  const cyclic = order.settle('CyclicCO');
  if (cyclic !== null) return cyclic;
  let seen = 0;
  for (const read of order.reads) {
    if (outOfTime()) return unknown(timeIsUp);
    const found = findOverwrittenRead(order, read);
    if (found !== null) return found;
    if (!order.firstWrites(read.reader.step.key).next().done) seen += 1;
  }
  return { verdict: 'valid', seen };
}

/** Looks for WriteCOInitRead and WriteCORead. */
function findOverwrittenRead(order: HappensBefore, { reader, writer }: ReadFrom): Finding | null {
  const { key } = reader.step;
  for (const other of order.writesBefore(key, reader)) {
    if (other === writer || (writer !== null && !order.isBefore(writer, other))) continue;
    const shown = reader.step.kind === 'cas' ? reader.step.from : reader.step.value;
    const was =
      writer === null ? 'was there at the beginning' : `${describeOperation(writer.operation)} wrote`;
    return violated(
      writer === null ? 'WriteCOInitRead' : 'WriteCORead',
      [
        `${describeOperation(reader.operation)} saw ${keyIs(key, shown)}, which ${was}`,
        `${describeOperation(other.operation)} came after that, and causally before the read: in its session, or known to who was known to it`,
      ],
      [...(writer === null ? [] : [writer.operation]), other.operation, reader.operation],
    );
  }
  return null;
}

/**
 * If a read comes causally after several writes of its key, the write that it saw won against the others. This
 * becomes part of the order. False: the order had all of these pairs.
 */
export function addConflicts(order: HappensBefore, { reader, writer }: ReadFrom): boolean {
  if (writer === null) return false;
  let isNew = false;
  for (const other of order.writesBefore(reader.step.key, reader)) {
    if (other === writer || order.isBefore(other, writer)) continue;
    const added = order.add(
      other,
      writer,
      () =>
        `${describeOperation(reader.operation)} knew of ${describeOperation(other.operation)} and read ${describeOperation(writer.operation)}: that one won`,
    );
    isNew ||= added;
  }
  return isNew;
}
