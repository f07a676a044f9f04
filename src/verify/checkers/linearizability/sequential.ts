import type { Operation } from '../../history/operation.ts';
import { causalFindingOf } from '../causality/causality.ts';
import { chainsOf, type ChainNode, type Chains } from '../values/chains.ts';
import {
  timeIsUp,
  unknown,
  violated,
  type Checker,
  type Finding,
  type OutOfTime,
  type Witness,
} from '../checker.ts';
import { HappensBefore, type ReadFrom } from '../causality/happens-before.ts';
import { linearizable, showsState } from './linearizable.ts';
import { models } from './models.ts';
import { findUnwrittenRead } from '../values/provenance.ts';
import { searchSessions } from './session-search.ts';
import type { SearchResult } from './search.ts';
import { dropChunks } from '../witness/shrink.ts';
import { sessionStringContradiction } from './session-strings.ts';
import { sessionSumContradiction } from './session-sums.ts';
import type { Subject } from '../subject.ts';
import { listed, describeOperation } from '../words.ts';

/**
 * Deciding this claim is NP-complete, even with unique values (Gibbons and Korach, theorem 4). A linearizable history
 * is sequential. For other histories the checker first derives pairs that have the same order in every valid order: a
 * cycle of them is a contradiction. Without a cycle it searches for an order.
 */
export const sequential: Checker = {
  name: 'sequential',
  claim:
    'One order of all operations explains every read, and it keeps the order of the operations of each session.',
  source:
    'Lamport, How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs, 1979',
  takes: ['register', 'cas-register', 'counter', 'set', 'list', 'string', 'lock'],
  transactions: false,
  minimum: { count: 1, of: 'read of a written key, or use of a lock' },
  check(subject, outOfTime) {
    const stray = findUnwrittenRead(subject);
    if (stray !== null) return stray;
    const strong = linearizable.check(subject, outOfTime);
    if (strong.verdict === 'valid') return strong;
    const chains = chainsOf(subject);
    const tooLittle = subject.kind === 'counter' ? sessionSumContradiction(chains, subject.initial) : null;
    const tooShort = subject.kind === 'string' ? sessionStringContradiction(chains) : null;
    const order = subject.kind.endsWith('register') ? HappensBefore.of(chains, subject) : null;
    if (order === null || 'verdict' in order)
      return tooLittle ?? tooShort ?? searchForOrder(chains, subject, outOfTime);
    // A read that is not even causal makes a cycle without the many pairs of all other reads.
    const causal = causalFindingOf(subject, order, outOfTime);
    const reads = causal.verdict === 'violated' ? readsNear(causal.witness, order) : order.reads;
    return checkForcedOrder(order, reads, outOfTime) ?? searchForOrder(chains, subject, outOfTime, order);
  },
};

/** The reads among so many operations before and after a witness often make a shorter cycle. */
const nearMax = 2000;

function readsNear({ operations }: Witness, { reads }: HappensBefore): readonly ReadFrom[] {
  const [from, until] = [operations[0]!.id - nearMax, operations.at(-1)!.id + nearMax];
  return reads.filter(({ reader }) => reader.operation.id >= from && reader.operation.id <= until);
}

/** Derives the order of pairs for registers with unique values. Null: there is no contradiction. */
function checkForcedOrder(
  order: HappensBefore,
  reads: readonly ReadFrom[],
  outOfTime: OutOfTime,
): Finding | null {
  for (let grown = true; grown;) {
    const cycle = order.settle('cycle');
    if (cycle !== null) return cycle;
    grown = false;
    for (const read of reads) {
      if (outOfTime()) return unknown(timeIsUp);
      const found = findEarlierWrite(order, read);
      if (found !== null) return found;
      if (addForced(order, read)) grown = true;
    }
  }
  return null;
}

/** Finds a write that comes before a read of the initial value in every order. */
function findEarlierWrite(order: HappensBefore, { reader, writer }: ReadFrom): Finding | null {
  if (writer !== null) return null;
  for (const other of order.writesBefore(reader.step.key, reader)) {
    return violated(
      null,
      [
        `${describeOperation(other.operation)} comes before ${describeOperation(reader.operation)} in every order, and that saw the beginning`,
      ],
      [other.operation, reader.operation],
    );
  }
  return null;
}

/**
 * Adds the pairs that a read implies. Another write before the read comes before the write that it saw, and a write
 * after the one that it saw comes after the read. True: there was a new pair.
 */
function addForced(order: HappensBefore, { reader, writer }: ReadFrom): boolean {
  const { key } = reader.step;
  let grown = false;
  if (writer !== null) {
    for (const other of order.writesBefore(key, reader)) {
      if (other === writer || order.isBefore(other, writer)) continue;
      const why = (): string =>
        `${describeOperation(other.operation)} came before ${describeOperation(reader.operation)}, and so before ${describeOperation(writer.operation)}, which that read`;
      if (order.add(other, writer, why)) grown = true;
    }
  }
  const after = writer === null ? order.firstWrites(key) : order.writesAfter(key, writer);
  for (const other of after) {
    if (other === reader || order.isBefore(reader, other)) continue;
    if (order.add(reader, other, explainOverwrite)) grown = true;
  }
  return grown;
}

function explainOverwrite(reader: ChainNode, other: ChainNode): string {
  return `${describeOperation(reader.operation)} came before ${describeOperation(other.operation)}, which overwrote what it read`;
}

function searchForOrder(
  chains: Chains,
  subject: Subject,
  outOfTime: OutOfTime,
  forced?: HappensBefore,
): Finding {
  const search = (of: Chains, isOver: OutOfTime, order?: HappensBefore): SearchResult =>
    searchSessions(of, models[subject.kind], subject.initial, isOver, order);
  const answer = search(chains, outOfTime, forced);
  if (answer === 'out of time') return unknown(timeIsUp);
  if (answer === 'out of memory') return unknown('there are too many orders to try');
  const isRead = ({ id }: Operation): boolean => subject.steps[id]!.some(({ kind }) => kind === 'read');
  if (answer === 'yes') return { verdict: 'valid', seen: readsOfWritten(chains) };
  const all = chains.nodes.map(({ operation }) => operation);
  const shrink = (isOver: OutOfTime): Witness =>
    describeNoOrder(
      dropChunks(
        all,
        isRead,
        (some) => (search(chainsOf({ ...subject, operations: some }), isOver) === 'no' ? some : null),
        isOver,
      ),
    );
  return { verdict: 'violated', witness: { ...describeNoOrder(all), shrink } };
}

function describeNoOrder(operations: readonly Operation[]): Witness {
  const why = `no order of these ${operations.length} explains what they saw: ${listed(operations)}`;
  return { anomaly: null, why: [why], operations };
}

function readsOfWritten({ nodes }: Chains): number {
  const written = new Set(nodes.filter(({ step }) => step.kind !== 'read').map(({ step }) => step.key));
  return nodes.filter((node) => showsState(node) && written.has(node.step.key)).length;
}
