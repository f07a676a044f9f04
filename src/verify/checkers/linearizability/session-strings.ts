/**
 * A quick test that can prove a history of strings not sequential without a search. A read must contain what its session
 * has last read or written there, because only a put removes text:
 *
 *     ann: append x "a"   read x → "b"    violated, unless "b" begins with the text of some put
 */
import type { ChainNode, Chains } from '../values/chains.ts';
import { violated, type Finding } from '../checker.ts';
import { stringIn } from '../values/pieces.ts';
import { describeOperation } from '../words.ts';

/** `chains` has the operations of each session in their order. Null: there is no such read. */
export function sessionStringContradiction({ nodes, chains }: Chains): Finding | null {
  const puts = Map.groupBy(
    nodes.filter(({ step }) => step.kind === 'write'),
    ({ step }) => step.key,
  );
  for (const chain of chains) {
    const last = new Map<string, ChainNode>();
    for (const node of chain) {
      const { kind, key } = node.step;
      const before = last.get(key);
      last.set(key, node);

      if (kind !== 'read' || before === undefined || textOf(node).includes(textOf(before))) continue;
      if (puts.get(key)?.some((put) => textOf(node).startsWith(textOf(put))) === true) continue;

      const why = `${describeOperation(node.operation)} lacks the text of ${describeOperation(before.operation)}, which the same session had made before, and does not begin with the text of a put`;
      return violated(null, [why], [before.operation, node.operation]);
    }
  }
  return null;
}

function textOf({ step }: ChainNode): string {
  return stringIn(step.value);
}
