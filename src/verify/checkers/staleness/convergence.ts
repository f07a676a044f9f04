/**
 * Convergence: in the end, all nodes agree. If the final read of x gives 1 at n1 and 2 at n2, the claim is violated. A
 * node that does not answer has not converged either, so the verdict is then `unknown`.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, printValue, type Value } from '../../history/value.ts';
import { unknown, violated, type Checker } from '../checker.ts';
import { elementsOf, type Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import { describeOperation, ofKey } from '../words.ts';

export const convergence: Checker = {
  name: 'convergence',
  claim:
    'When writes have stopped and faults are healed, every node returns the same value for the same key.',
  source: 'Shapiro et al., Conflict-free Replicated Data Types, 2011 (eventual delivery and convergence)',
  takes: ['register', 'cas-register', 'multi-value-register', 'counter', 'set', 'list'],
  transactions: true,
  isSmall: true,
  minimum: { count: 1, of: 'key with final reads of two nodes or more' },
  check(subject) {
    const finals = subject.operations.filter(({ final, node }) => final && node !== null);
    if (finals.length === 0) {
      return unknown('the history has no final reads with the name of their node');
    }
    const byKey = collectFinalReads(subject, finals);
    let seen = 0;
    let unanswered: string | null = null;
    for (const [key, byNode] of byKey) {
      const [first, ...others] = byNode.values();
      const other = others.find(({ text }) => text !== first!.text);
      if (other !== undefined) {
        const why = `${describeOperation(first!.read)} and ${describeOperation(other.read)} differ, and both are final`;
        const element = subject.kind === 'set' ? (nameLack(first!, other) ?? nameLack(other, first!)) : null;
        return violated(null, [element === null ? why : `${why}: ${element}`], [first!.read, other.read]);
      }

      if (others.length > 0) seen += 1;
      const silent = subject.nodes.find((node) => !byNode.has(node));
      if (byNode.size === 0) unanswered ??= `no node answered a final read${ofKey(key)}`;
      else if (silent !== undefined) unanswered ??= `${silent} never answered the final read${ofKey(key)}`;
    }
    return unanswered === null
      ? { verdict: 'valid', seen }
      : unknown(`${unanswered}: nodes may differ there`);
  },
};

interface FinalRead {
  readonly read: Operation;
  readonly text: string;
  readonly value: Value;
}

/** Names an element that one set lacks, because the label of a read shows only the end of a long set. Null: it lacks none. */
function nameLack(having: FinalRead, lacking: FinalRead): string | null {
  const known = new Set(elementsOf(lacking.value).map(formatValue));
  const element = elementsOf(having.value).find((one) => !known.has(formatValue(one)));
  return element === undefined ? null : `${lacking.read.node} lacks ${printValue(element)}`;
}

/** By key: the last final read of each node. A key that was written is included even if it has no such read. */
function collectFinalReads(
  { kind, steps, operations }: Subject,
  finals: readonly Operation[],
): ReadonlyMap<string, ReadonlyMap<string, FinalRead>> {
  const byKey = new Map<string, Map<string, FinalRead>>();
  const textIn = (value: Value): string =>
    kind === 'set' ? elementsOf(value).map(formatValue).toSorted().join(' ') : formatValue(value);
  for (const { id, outcome } of operations) {
    if (outcome === 'fail') continue;
    for (const { kind: stepKind, key } of steps[id]!) {
      if (stepKind !== 'read') entry(byKey, key, () => new Map<string, FinalRead>());
    }
  }
  for (const read of finals) {
    if (read.key !== null) entry(byKey, read.key, () => new Map<string, FinalRead>());
    for (const step of steps[read.id]!) {
      if (step.kind !== 'read') continue;
      entry(byKey, step.key, () => new Map<string, FinalRead>()).set(read.node!, {
        read,
        text: textIn(step.value),
        value: step.value,
      });
    }
  }
  return byKey;
}
