import { setTimeout as sleep } from 'node:timers/promises';
import jsonata from 'jsonata';
import { describeDepth, describeSize, inputLimits } from '../../../lib/input-limits.ts';
import { isTreeDeeperThan } from '../../../lib/nesting.ts';
import { utf8Bytes } from '../../../lib/text.ts';
import { computeWithin } from '../../os/time-limit.ts';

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
    if (!(error instanceof RangeError)) throw new ExpressionError(describe(error), { cause: error });
  }
  throw new ExpressionError(
    `it is nested too deeply. ${describeDepth(limit)}, and each operator in a chain is one`,
  );
}

function listChildren(node: object): readonly object[] {
  return (Object.values(node) as unknown[])
    .flat(2)
    .filter((value) => typeof value === 'object' && value !== null);
}

/** This limit is longer than any judgement takes. It ends an expression that calls itself for ever. */
const evaluationMs = 5000;

/** JSONata checks its limit only between steps, and one match can backtrack for years. */
class LimitedRegExp extends RegExp {
  override exec(text: string): RegExpExecArray | null {
    // The limit costs more than a usual match. Without a repeated group, each choice multiplies the steps by at most the length.
    const steps = /\)[*+{]/.test(this.source)
      ? Infinity
      : (text.length + 2) ** this.source.split(/[*+?{|]/).length;
    if (steps < 1e9) return super.exec(text);
    const tooSlow = (): Error => new Error(`/${this.source}/ takes more than ${evaluationMs / 1000}s`);
    return computeWithin(evaluationMs, () => super.exec(text), tooSlow);
  }
}

/**
 * Evaluates a part of an expression by itself. JSONata has no function that takes a tree, but it evaluates the object
 * that `ast()` returns. So the part replaces the tree of a parsed dummy. A test checks that this works.
 */
export async function evaluate(node: Node, input: unknown): Promise<Evaluated> {
  const expression = jsonata('null', {
    timeout: evaluationMs,
    RegexEngine: LimitedRegExp as RegExpConstructor,
  });
  const beganMs = performance.now();
  Object.assign(expression.ast(), { position: undefined, value: undefined }, node);
  try {
    return { ok: true, value: (await expression.evaluate(input)) as unknown };
  } catch (error) {
    return { ok: false, reason: describe(error) };
  } finally {
    // A signal has waited meanwhile, and the next part may take as long again.
    if (performance.now() - beganMs > 200) await sleep(50);
  }
}

export type Evaluated =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly reason: string };

/** JSONata throws plain objects with a message. */
function describe(error: unknown): string {
  const message = (error as { message?: unknown } | null)?.message;
  return typeof message === 'string' ? message : String(error);
}
