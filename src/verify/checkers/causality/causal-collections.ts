/**
 * Checks causal consistency for sets and lists whose elements are unique. A read must show all elements that were added
 * to its key in its causal past, and that past includes the writes of all elements that it shows:
 *
 *     ann: append x 1
 *     bob: read x → [1]   append x 2
 *     eve: read x → [2]    violated, because 2 depends on 1. So is [2 1]: a list must show causes before effects
 *
 * So each read can be checked by itself against the smallest possible causal order.
 */
import { formatValue } from '../../history/value.ts';
import { firstRepeated } from '../linearizability/appended.ts';
import { chainsOf, uniqueWriters, type ChainNode } from '../values/chains.ts';
import { timeIsUp, unknown, violated, type Finding, type OutOfTime } from '../checker.ts';
import { HappensBefore, readFromAll } from './happens-before.ts';
import { elementsOf, type Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import { describeOperation, ofKey } from '../words.ts';

/** A read of a set or list, and the writes of the elements that it shows, in its order. */
interface View {
  readonly reader: ChainNode;
  readonly shown: readonly ChainNode[];
}

/** `converge`: in addition, the orders of all lists together must not make a cycle. */
export function checkCollectionCausality(subject: Subject, converge: boolean, outOfTime: OutOfTime): Finding {
  const chains = chainsOf(subject);
  const writers = uniqueWriters(chains, subject.initial);
  if (writers === null) return unknown('values are written more than once: reads do not say whose they saw');

  const views: View[] = [];
  for (const reader of chains.nodes) {
    if (reader.step.kind !== 'read') continue;
    const texts = elementsOf(reader.step.value).map(formatValue);
    const twice = subject.kind === 'list' ? firstRepeated(texts) : undefined;
    if (twice !== undefined) {
      return violated(
        'duplicate element',
        [`${describeOperation(reader.operation)} shows ${twice} twice`],
        [reader.operation],
      );
    }
    const writersOfKey = writers.get(reader.step.key);
    views.push({ reader, shown: texts.flatMap((text) => writersOfKey?.get(text) ?? []) });
  }

  const order = HappensBefore.from(
    chains,
    views.flatMap(({ reader, shown }) => readFromAll(reader, shown)),
  );
  if ('verdict' in order) return order;
  const cyclic = order.settle('CyclicCO');
  if (cyclic !== null) return cyclic;

  let seen = 0;
  for (const view of views) {
    if (outOfTime()) return unknown(timeIsUp);
    const missing = findMissingCause(order, view);
    if (missing !== null) return missing;
    const isKeyWritten = !order.firstWrites(view.reader.step.key).next().done;
    if (isKeyWritten) seen += 1;
  }
  const disordered = subject.kind === 'list' ? checkOrders(order, views, converge, outOfTime) : null;
  return disordered ?? { verdict: 'valid', seen };
}

/** Finds an element that the read does not show although it was added causally before the read. */
function findMissingCause(order: HappensBefore, { reader, shown }: View): Finding | null {
  const { key } = reader.step;
  // A chain is the operations of one session. For each, the read must show as many writes as come causally before it.
  const counts = new Map<number, number>();
  for (const { chain } of shown) counts.set(chain, (counts.get(chain) ?? 0) + 1);
  for (const { writes, count } of order.allWritesBefore(key, reader)) {
    if (count === (counts.get(writes[0]!.chain) ?? 0)) continue;
    const missing = writes.slice(0, count).find((write) => !shown.includes(write))!;
    const path = order.explainOrder(missing, reader);
    return violated(
      null,
      [
        `${describeOperation(reader.operation)} does not show ${formatValue(missing.step.value)}${ofKey(key)}, which ${describeOperation(missing.operation)} added causally before the read`,
        ...path.why,
      ],
      path.operations,
    );
  }
  return null;
}

/** Checks the order of elements in lists. A list that is a prefix of one that was checked needs no check. */
function checkOrders(
  order: HappensBefore,
  views: readonly View[],
  converge: boolean,
  outOfTime: OutOfTime,
): Finding | null {
  const listsByKey = new Map<string, (readonly ChainNode[])[]>();
  const longestViews: View[] = [];
  for (const view of views.toSorted((a, b) => b.shown.length - a.shown.length)) {
    const lists = entry(listsByKey, view.reader.step.key, () => []);
    if (lists.some((list) => view.shown.every((write, i) => list[i] === write))) continue;
    lists.push(view.shown);
    longestViews.push(view);
  }

  for (const view of longestViews) {
    if (outOfTime()) return unknown(timeIsUp);
    const found = findReversedCause(order, view);
    if (found !== null) return found;
  }

  if (!converge) return null;
  for (const { reader, shown } of longestViews) {
    for (const [i, later] of shown.slice(1).entries()) {
      order.add(shown[i]!, later, (from, to) => {
        const [a, b] = [describeOperation(from.operation), describeOperation(to.operation)];
        return `${describeOperation(reader.operation)} shows what ${a} added before what ${b} added`;
      });
    }
  }
  return order.settle('CyclicCF');
}

/** Finds an element that a list shows before one of its causes. */
function findReversedCause(order: HappensBefore, { reader, shown }: View): Finding | null {
  /** By chain: the element so far that comes after the most operations of this chain, and their number. */
  const maxByChain = new Map<number, { readonly count: number; readonly by: ChainNode }>();
  for (const write of shown) {
    const before = maxByChain.get(write.chain);
    if (before !== undefined && before.count > write.index) {
      const path = order.explainOrder(write, before.by);
      const [a, b] = [formatValue(before.by.step.value), formatValue(write.step.value)];
      const why = `${describeOperation(reader.operation)} shows ${a} before ${b}${ofKey(reader.step.key)}, and it was added causally after that`;
      return violated(null, [why, ...path.why], [...path.operations, reader.operation]);
    }
    order.countsBefore(write).forEach((count, chain) => {
      if (count > (maxByChain.get(chain)?.count ?? 0)) maxByChain.set(chain, { count, by: write });
    });
  }
  return null;
}
