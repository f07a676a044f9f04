import type { Value } from '../../history/value.ts';
import type { ChainNode, Chains } from '../values/chains.ts';
import { violated, type Finding } from '../checker.ts';
import { entry } from '../walk.ts';
import { describeOperation, ofKey } from '../words.ts';

/** A session's knowledge of a counter: its last read, and the sum that the session itself has added since. */
interface Known {
  read: ChainNode | null;
  added: ChainNode[];
}

/**
 * Looks at counters that only grow. A read that shows less than its session had read and added before is a
 * contradiction in any order of the operations. Null: there is no such read.
 */
export function sessionSumContradiction({ nodes, chains }: Chains, initial: Value): Finding | null {
  const falls = new Set(
    nodes.flatMap(({ step }) => (step.kind === 'add' && numberIn(step) < 0 ? [step.key] : [])),
  );
  for (const chain of chains) {
    const keys = new Map<string, Known>();
    for (const node of chain) {
      const { key, kind } = node.step;
      if (falls.has(key)) continue;
      const known = entry(keys, key, (): Known => ({ read: null, added: [] }));
      if (kind === 'add') known.added.push(node);
      else {
        const above = findFewestAbove(known, initial, numberIn(node.step));
        if (above !== null) return describeLowRead(node, above);
        keys.set(key, { read: node, added: [] });
      }
    }
  }
  return null;
}

/** The fewest earlier operations of the session that make more than `shown`. Null: even all of them do not. */
function findFewestAbove({ read, added }: Known, initial: Value, shown: number): readonly ChainNode[] | null {
  let sum = read === null ? (typeof initial === 'number' ? initial : 0) : numberIn(read.step);
  const few = read === null ? [] : [read];
  for (const node of added.toSorted((a, b) => numberIn(b.step) - numberIn(a.step))) {
    if (sum > shown) break;
    sum += numberIn(node.step);
    few.push(node);
  }
  return sum > shown ? few : null;
}

function describeLowRead({ operation, step }: ChainNode, above: readonly ChainNode[]): Finding {
  const before = above.map((node) => node.operation);
  const why = `${describeOperation(operation)} is too little: the same session had made ${before.map(describeOperation).join('; ')} before, and nothing was ever taken away${ofKey(step.key)}`;
  return violated(null, [why], [...before, operation]);
}

/** A counter that was never added to reads as nil. */
function numberIn({ value }: ChainNode['step']): number {
  return typeof value === 'number' ? value : 0;
}
