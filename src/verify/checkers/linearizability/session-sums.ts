/**
 * A quick test that can prove a history of counters not sequential without a search. If a counter only grows, a read
 * must show at least what its session has read and added before:
 *
 *     ann: read x → 5   add x 2   read x → 6    violated in any order: the last read must show 7 or more
 */
import type { Value } from '../../history/value.ts';
import type { ChainNode, Chains } from '../values/chains.ts';
import { violated, type Finding } from '../checker.ts';
import { entry } from '../walk.ts';
import { describeOperation, ofKey } from '../words.ts';

/** A session's last read of a counter, and its own additions since. */
interface SessionCounter {
  read: ChainNode | null;
  added: ChainNode[];
}

/** `chains` has the operations of each session in their order. Null: there is no such read. */
export function sessionSumContradiction({ nodes, chains }: Chains, initial: Value): Finding | null {
  const keysThatShrink = new Set(
    nodes.flatMap(({ step }) => (step.kind === 'add' && numberIn(step) < 0 ? [step.key] : [])),
  );
  for (const chain of chains) {
    const keys = new Map<string, SessionCounter>();
    for (const node of chain) {
      const { key, kind } = node.step;
      if (keysThatShrink.has(key)) continue;
      const counter = entry(keys, key, (): SessionCounter => ({ read: null, added: [] }));
      if (kind === 'add') counter.added.push(node);
      else {
        const proof = findFewestAbove(counter, initial, numberIn(node.step));
        if (proof !== null) return describeLowRead(node, proof);
        keys.set(key, { read: node, added: [] });
      }
    }
  }
  return null;
}

/** The fewest earlier operations of the session whose sum is more than `shown`. Null: even all of them together are not. */
function findFewestAbove(
  { read, added }: SessionCounter,
  initial: Value,
  shown: number,
): readonly ChainNode[] | null {
  let sum = read === null ? (typeof initial === 'number' ? initial : 0) : numberIn(read.step);
  const fewest = read === null ? [] : [read];
  for (const node of added.toSorted((a, b) => numberIn(b.step) - numberIn(a.step))) {
    if (sum > shown) break;
    sum += numberIn(node.step);
    fewest.push(node);
  }
  return sum > shown ? fewest : null;
}

function describeLowRead({ operation, step }: ChainNode, proof: readonly ChainNode[]): Finding {
  const before = proof.map((node) => node.operation);
  const why = `${describeOperation(operation)} is too little: the same session had made ${before.map(describeOperation).join('; ')} before, and nothing was ever taken away${ofKey(step.key)}`;
  return violated(null, [why], [...before, operation]);
}

/** A counter that was never added to reads as nil. */
function numberIn({ value }: ChainNode['step']): number {
  return typeof value === 'number' ? value : 0;
}
