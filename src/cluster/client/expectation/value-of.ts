import type { Snapshot } from '../../../model/snapshot.ts';
import { evaluate, ExpressionError, parse } from './ast.ts';
import { checkPaths } from './check-paths.ts';
import { rootShape, type Beside } from './expectation.ts';

/** The value of an expression, which is checked like an expectation. Throws ExpressionError. */
export async function valueOf(text: string, snapshot: Snapshot | null, beside: Beside): Promise<unknown> {
  const tree = parse(text);
  checkPaths(tree, rootShape(beside, snapshot?.mode ?? null, snapshot?.engine));
  const evaluated = await evaluate(tree, { ...snapshot, ...beside });
  if (evaluated.ok) return evaluated.value;
  throw new ExpressionError(evaluated.reason);
}
