/**
 * Evaluates the JSONata expression of `replab expect` in three-valued logic, as SQL treats NULL. JSONata alone would say that
 * null differs from everything, so a node that does not answer would pass `keys != 0`. If `keys` is null:
 *
 *     keys != 0            unknown, as is any comparison with a null or missing operand
 *     keys != 0 or 1 = 1   true: `and`, `or` and `$not` follow Kleene's tables, so a known part can decide
 *     keys = null          true: a literal `null` asks for a missing value
 *
 * This file walks down to the comparisons, and lets JSONata evaluate each of them and its operands.
 */
import { describeSilence, type Snapshot } from '../../../model/snapshot.ts';
import type { Node } from './ast.ts';
import { evaluate } from './evaluate.ts';

/** Null: the truth is unknown, because the expression needs a value that is not known. */
export type Truth = boolean | null;

export interface ExpectationVerdict {
  readonly truth: Truth;
  /** The operands of the comparisons: their text as typed, and their values. */
  readonly operands: readonly Operand[];
  /** The reason why the truth is unknown, in words. Null if it is known. */
  readonly unknown: string | null;
}

export interface Operand {
  readonly text: string;
  readonly value: unknown;
}

/** Part of an expression, with its span in the source and the assignments that apply there. */
interface Part {
  readonly node: Node;
  readonly from: number;
  readonly to: number;
  readonly assignments: readonly Node[];
  /** It stands inside a `$not`. */
  readonly isNegated?: true;
}

export async function judgeExpression(
  root: Node,
  source: string,
  input: unknown,
): Promise<ExpectationVerdict> {
  return judgePart({ node: root, from: 0, to: source.length, assignments: [] }, source, input);
}

const comparisons = new Set(['=', '!=', '<', '<=', '>', '>=', 'in']);

async function judgePart(part: Part, source: string, input: unknown): Promise<ExpectationVerdict> {
  const { node } = part;
  const operator = node.type === 'binary' ? String(node.value) : '';
  if (operator === 'and' || operator === 'or') {
    const [left, right] = sidesOf(part);
    return combine(operator, await judgePart(left, source, input), await judgePart(right, source, input));
  }
  if (comparisons.has(operator)) return judgeComparison(part, source, input);
  if (isNot(node)) {
    const [argument] = node.arguments!;
    const negated: Part = { ...part, ...insideParentheses(part, source), node: argument!, isNegated: true };
    const verdict = await judgePart(negated, source, input);
    return { ...verdict, truth: verdict.truth === null ? null : !verdict.truth };
  }
  const inner = node.type === 'block' && node.predicate === undefined ? openBlock(part, source) : null;
  return inner === null ? judgeLeaf(part, source, input) : judgePart(inner, source, input);
}

function isNot(node: Node): boolean {
  return node.type === 'function' && node.procedure?.value === 'not' && node.arguments?.length === 1;
}

function sidesOf(part: Part): readonly [Part, Part] {
  const { node } = part;
  const end = node.position!;
  return [
    { ...part, node: node.lhs as Node, to: end - String(node.value).length },
    { ...part, node: node.rhs!, from: end },
  ];
}

function insideParentheses(
  { from, to }: Part,
  source: string,
): { readonly from: number; readonly to: number } {
  const text = source.slice(from, to);
  return { from: from + text.indexOf('(') + 1, to: from + text.lastIndexOf(')') };
}

/** For a block `( $a := …; …; last )`: its part `last`, with the assignments before it. Null for any other block. */
function openBlock(part: Part, source: string): Part | null {
  const expressions = part.node.expressions ?? [];
  const last = expressions.at(-1);
  const binds = expressions.slice(0, -1);
  if (last === undefined || binds.some((expression) => expression.type !== 'bind')) return null;
  const range = insideParentheses(part, source);
  const separator = binds.length === 0 ? -1 : source.slice(range.from, range.to).lastIndexOf(';');
  return {
    ...part,
    node: last,
    from: range.from + separator + 1,
    to: range.to,
    assignments: [...part.assignments, ...binds],
  };
}

function combine(
  operator: 'and' | 'or',
  left: ExpectationVerdict,
  right: ExpectationVerdict,
): ExpectationVerdict {
  // One true side decides an `or`, and one false side an `and`.
  const decisive = operator === 'or';
  const operands = [...left.operands, ...right.operands];
  if (left.truth === decisive || right.truth === decisive)
    return { truth: decisive, operands, unknown: null };
  const unknown = left.unknown ?? right.unknown;
  return { truth: unknown === null ? !decisive : null, operands, unknown };
}

async function judgeComparison(part: Part, source: string, input: unknown): Promise<ExpectationVerdict> {
  const operator = String(part.node.value);
  const sides = sidesOf(part);
  const operands: Operand[] = [];
  let hasMissingKey = false;
  for (const [i, side] of sides.entries()) {
    if (isLiteral(side.node)) continue;
    const text = source.slice(side.from, side.to).trim();
    const evaluated = await evaluate(withAssignments(side), input);
    if (!evaluated.ok) return { truth: null, operands, unknown: explainError(text, evaluated.reason, input) };
    operands.push({ text, value: evaluated.value ?? null });

    // JSONata gives nothing for an empty list, which is a known right side of `in`.
    const isEmptyList = operator === 'in' && i === 1 && evaluated.value === undefined;
    const otherSide = sides[1 - i]!.node;
    if (!isMissing(evaluated.value) || isEmptyList || asksForNull(otherSide)) continue;

    if (!(await isValueOfMissingKey(side, input)))
      return { truth: null, operands, unknown: `${text} is not known` };

    // A read that found no key has the value null too, but that is known: after a lost write, `last.value = "1"` is false.
    // `last.value != "old"` and `$not(…)` stay unknown, so that a lost key does not pass for a fresh read. So do two missing keys.
    const asksForEqual = (operator === '=' || (operator === 'in' && i === 0)) && part.isNegated !== true;
    if (!asksForEqual || hasMissingKey) {
      const unknown = `the key does not exist; to check for that, write ${text.replace(/value$/, 'found')} = false`;
      return { truth: null, operands, unknown };
    }
    hasMissingKey = true;
  }

  // A list is not compared with one literal, because `nodes.state != "killed"` would always be true.
  const listed = operands.find(({ value }) => Array.isArray(value));
  const mayCompareList = operator === 'in' || operands.length === 2 || sides.some(isListLiteral);
  if (listed !== undefined && !mayCompareList) {
    const count = (listed.value as readonly unknown[]).length;
    return {
      truth: null,
      operands,
      unknown: `${listed.text} gives ${count} values; filter one, or $count them`,
    };
  }
  const evaluated = await evaluate(withAssignments(part), input);
  if (!evaluated.ok) return { truth: null, operands, unknown: evaluated.reason };
  return { truth: evaluated.value === true, operands, unknown: null };
}

/** Whether the part is `READ.value`, where READ is the result of a `get` that has found no key. */
async function isValueOfMissingKey(part: Part, input: unknown): Promise<boolean> {
  const { steps = [] } = part.node;
  if (steps.length < 2 || steps.at(-1)!.value !== 'value') return false;
  const read = await evaluate(
    withAssignments({ ...part, node: { ...part.node, steps: steps.slice(0, -1) } }),
    input,
  );
  return read.ok && (read.value as { readonly found?: unknown } | null | undefined)?.found === false;
}

async function judgeLeaf(part: Part, source: string, input: unknown): Promise<ExpectationVerdict> {
  const text = source.slice(part.from, part.to).trim();
  const evaluated = await evaluate(withAssignments(part), input);
  if (!evaluated.ok)
    return { truth: null, operands: [], unknown: explainError(text, evaluated.reason, input) };
  const operands = [{ text, value: evaluated.value ?? null }];
  if (typeof evaluated.value === 'boolean') return { truth: evaluated.value, operands, unknown: null };
  return { truth: null, operands, unknown: `${text} is not known` };
}

/** JSONata refuses `$sum(nodes.keys)` if a node is down, but says only that it needs numbers. This names the node. */
function explainError(text: string, reason: string, input: unknown): string {
  const { nodes = [] } = input as Partial<Snapshot>;
  const unanswered = /\bnodes\b/.test(text) ? nodes.filter(({ role }) => role === null) : [];
  if (unanswered.length === 0 || !/number|does not match function signature/.test(reason))
    return `${text}: ${reason}`;
  const clauses = unanswered.map(
    (node) => `${node.id} ${node.state === 'running' ? describeSilence(node) : `is ${node.state}`}`,
  );
  return `${text} is not known, because ${clauses.join(', and ')}; to leave such nodes out, write nodes[role != null]`;
}

function withAssignments({ node, assignments }: Part): Node {
  return assignments.length === 0 ? node : { type: 'block', expressions: [...assignments, node] };
}

function isLiteral(node: Node): boolean {
  if (node.value === '[' && node.type === 'unary') return (node.expressions ?? []).every(isLiteral);
  return node.type === 'string' || node.type === 'number' || node.type === 'value';
}

function isListLiteral({ node }: Part): boolean {
  return node.type === 'unary' && node.value === '[';
}

function asksForNull(node: Node): boolean {
  return node.type === 'value' && node.value === null;
}

/** One unknown among several values makes the comparison unknown too: `nodes.keys = 3`. */
function isMissing(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  return Array.isArray(value) && value.some(isMissing);
}
