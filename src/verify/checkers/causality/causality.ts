/**
 * The steps that the causal claims share. The *causal order* puts each operation after the earlier ones of its session,
 * and each read after the write that it saw. A history of registers with unique values is causal if and only if it has
 * none of these *bad patterns* (Bouajjani et al., POPL 2017, theorem 2 and table 2):
 *
 *     a read of a value that nobody wrote
 *     CyclicCO           a cycle in the causal order
 *     WriteCOInitRead    write x=1, and causally after it read x → nil
 *     WriteCORead        write x=1, causally after it write x=2, and after that read x → 1
 */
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
  const asLinearizable = checkWithoutSearch(subject);
  if ('verdict' in asLinearizable && asLinearizable.verdict === 'valid') return asLinearizable;
  return findUnwrittenRead(subject) ?? checkRenamed(subject, check, outOfTime);
}

/** With `converge`, it also looks for CyclicCF: reads that disagree on which of several concurrent writes has won. */
export function findBadPattern(
  subject: Subject,
  { converge }: { readonly converge: boolean },
  outOfTime: OutOfTime,
): Finding {
  if (isCollection(subject.kind)) return checkCollectionCausality(subject, converge, outOfTime);
  return checkCausalOrder(subject, outOfTime, converge ? findConflictCycle : undefined);
}

/**
 * A cache, because the three causal claims and `sequential` all look for the same bad patterns first. It keeps only the
 * finding: the causal order is large, so each claim builds its own.
 */
const causalFindings = new WeakMap<Subject, Finding>();

/** Whether the registers of `subject` are causal. `order` is their causal order, without added pairs. */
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
  const cached = causalFindings.get(subject);
  if (cached !== undefined && (cached.verdict === 'violated' || checkMore === undefined)) return cached;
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
    const isKeyWritten = !order.firstWrites(read.reader.step.key).next().done;
    if (isKeyWritten) seen += 1;
  }
  return { verdict: 'valid', seen };
}

/** Looks for WriteCOInitRead and WriteCORead: another write lies causally between the read and the write that it saw. */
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
