/**
 * Sequential consistency: one order of all operations keeps the order of each session, but need not keep real time.
 *
 *     ann: write x=1   read y → nil
 *     bob: write y=1   read x → nil    violated: each read would have to come before the other session's write
 *
 * Deciding this is NP-complete, even with unique values (Gibbons and Korach, theorem 4). So the checker tries cheaper
 * ways first. A linearizable history is sequential. Then it derives the pairs that have the same order in every valid
 * order, because a cycle of them is a contradiction. Only without a cycle does it search for an order.
 */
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
    const unwritten = findUnwrittenRead(subject);
    if (unwritten !== null) return unwritten;
    const asLinearizable = linearizable.check(subject, outOfTime);
    if (asLinearizable.verdict === 'valid') return asLinearizable;

    const chains = chainsOf(subject);
    if (subject.kind === 'counter')
      return sessionSumContradiction(chains, subject.initial) ?? searchForOrder(chains, subject, outOfTime);
    if (subject.kind === 'string')
      return sessionStringContradiction(chains) ?? searchForOrder(chains, subject, outOfTime);

    // Pairs can be derived only for registers with unique values.
    const order = subject.kind.endsWith('register') ? HappensBefore.of(chains, subject) : null;
    if (order === null || 'verdict' in order) return searchForOrder(chains, subject, outOfTime);
    // If the history is not even causal, the reads near that violation are enough to derive a cycle.
    const causal = causalFindingOf(subject, order, outOfTime);
    const reads = causal.verdict === 'violated' ? readsNear(causal.witness, order) : order.reads;
    return checkForcedOrder(order, reads, outOfTime) ?? searchForOrder(chains, subject, outOfTime, order);
  },
};

/** A read is near a violation if at most this many operations lie between them. Such reads often give a short cycle. */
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
  for (let hasGrown = true; hasGrown;) {
    const cycle = order.settle('cycle');
    if (cycle !== null) return cycle;
    hasGrown = false;
    for (const read of reads) {
      if (outOfTime()) return unknown(timeIsUp);
      const found = findEarlierWrite(order, read);
      if (found !== null) return found;
      if (addForced(order, read)) hasGrown = true;
    }
  }
  return null;
}

/** Finds a write that comes before a read of the initial value in every order. */
function findEarlierWrite(order: HappensBefore, { reader, writer }: ReadFrom): Finding | null {
  if (writer !== null) return null;
  const [write] = order.writesBefore(reader.step.key, reader);
  if (write === undefined) return null;
  const why = `${describeOperation(write.operation)} comes before ${describeOperation(reader.operation)} in every order, and that saw the beginning`;
  return violated(null, [why], [write.operation, reader.operation]);
}

/**
 * Adds the pairs that a read implies. Another write before the read comes before the write that it saw, and a write
 * after the one that it saw comes after the read. True: there was a new pair.
 */
function addForced(order: HappensBefore, { reader, writer }: ReadFrom): boolean {
  const { key } = reader.step;
  let hasGrown = false;
  if (writer !== null) {
    for (const other of order.writesBefore(key, reader)) {
      if (other === writer || order.isBefore(other, writer)) continue;
      const why = (): string =>
        `${describeOperation(other.operation)} came before ${describeOperation(reader.operation)}, and so before ${describeOperation(writer.operation)}, which that read`;
      if (order.add(other, writer, why)) hasGrown = true;
    }
  }

  const after = writer === null ? order.firstWrites(key) : order.writesAfter(key, writer);
  for (const other of after) {
    if (other === reader || order.isBefore(reader, other)) continue;
    if (order.add(reader, other, explainOverwrite)) hasGrown = true;
  }
  return hasGrown;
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
  const result = search(chains, outOfTime, forced);
  if (result === 'out of time') return unknown(timeIsUp);
  if (result === 'out of memory') return unknown('there are too many orders to try');
  if (result === 'yes') return { verdict: 'valid', seen: readsOfWritten(chains) };

  // The witness can do without each read whose removal still leaves no order.
  const isRead = ({ id }: Operation): boolean => subject.steps[id]!.some(({ kind }) => kind === 'read');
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
