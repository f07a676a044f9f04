/**
 * Evaluates a JSONata syntax tree, or a part of it, under a time limit. The expression comes from the user, and may
 * never end: it can recurse, or use a regular expression such as `/(a+)+$/`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import jsonata from 'jsonata';
import { computeWithin } from '../../os/time-limit.ts';
import { describeJsonataError, type Node } from './ast.ts';

/** This limit is longer than any judgement takes. It ends an expression that calls itself for ever. */
const evaluationMs = 5000;

/** A regular expression with a time limit. JSONata checks its own limit only between steps, not during a match. */
class LimitedRegExp extends RegExp {
  override exec(text: string): RegExpExecArray | null {
    // Enforcing the limit costs more than a usual match, so a match that cannot backtrack much runs without it.
    // `steps` bounds the backtracking: each quantifier or `|` multiplies it by at most the length of the text.
    // A repeated group, as in `(a+)+`, has no such bound.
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
    return { ok: false, reason: describeJsonataError(error) };
  } finally {
    // Signal handlers cannot run during an evaluation, so they get a turn after a slow one.
    if (performance.now() - beganMs > 200) await sleep(50);
  }
}

export type Evaluated =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly reason: string };
