import jsonata from 'jsonata';
import { describeDepth, describeSize, inputLimits } from '../../../lib/input-limits.ts';
import { isTreeDeeperThan } from '../../../lib/nesting.ts';
import { utf8Bytes } from '../../../lib/text.ts';

/** The syntax tree of JSONata, with the fields that replab reads. JSONata's own types leave most fields untyped. */
export interface Node {
  readonly type: string;
  readonly value?: unknown;
  /** The offset in the source where the node's first token ends: after an operator, or after the `(` of a call. */
  readonly position?: number;
  readonly lhs?: Node | readonly (readonly [Node, Node])[];
  readonly rhs?: Node;
  readonly expressions?: readonly Node[];
  readonly expression?: Node;
  readonly steps?: readonly Node[];
  /** `stages` has the filters on a step of a path, and `predicate` those on anything else. */
  readonly stages?: readonly Node[];
  readonly predicate?: readonly Node[];
  readonly expr?: Node;
  readonly terms?: readonly Node[];
  readonly procedure?: Node;
  readonly arguments?: readonly Node[];
  readonly body?: Node;
  readonly condition?: Node;
  readonly then?: Node;
  readonly else?: Node;
  readonly group?: { readonly lhs: readonly (readonly [Node, Node])[] };
  readonly focus?: string;
  readonly index?: string;
}

/** The error for an expression that can never be judged, because its text has a mistake. The message is for people. */
export class ExpressionError extends Error {
  override name = 'ExpressionError';
}

export function parse(text: string): Node {
  const limit = inputLimits.expression;
  if (utf8Bytes(text) > limit.bytes) throw new ExpressionError(`it is too long. ${describeSize(limit)}`);
  try {
    const tree = jsonata(text).ast() as unknown as Node;
    if (!isTreeDeeperThan<object>([tree], limit.depth, listChildren)) return tree;
  } catch (error) {
    // JSONata's parser has no limit of its own, and overflows the stack.
    if (!(error instanceof RangeError))
      throw new ExpressionError(explainSyntaxError(text, error), { cause: error });
  }
  throw new ExpressionError(
    `it is nested too deeply. ${describeDepth(limit)}, and each operator in a chain is one`,
  );
}

/** For the operators of other languages, JSONata's own message names only the character at which it has stopped. */
function explainSyntaxError(text: string, error: unknown): string {
  const [foreign] = /===?|&&|\|\|/.exec(text.replaceAll(/"[^"]*"|'[^']*'/g, '')) ?? [];
  if (foreign === undefined) return describeJsonataError(error).replace(/\.$/, '');
  return `there is no operator ${foreign}; the operators are =, !=, <, >, and, or`;
}

function listChildren(node: object): readonly object[] {
  return (Object.values(node) as unknown[])
    .flat(2)
    .filter((value) => typeof value === 'object' && value !== null);
}

/** JSONata throws plain objects with a message. */
export function describeJsonataError(error: unknown): string {
  const message = (error as { message?: unknown } | null)?.message;
  return typeof message === 'string' ? message : String(error);
}
