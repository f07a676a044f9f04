/**
 * Compiles the JSONata expression of `replab expect`, such as `$count(leaders) = 1 and last.value = "1"`.
 *
 * Its input is a snapshot of the cluster, and beside that other documents, such as `last`, the result of the previous command.
 * To catch typos, the expression is first type-checked against the *shape* of that input. The snapshot's shape is declared
 * in `snapshotShape`, and that of a document is inferred from its content.
 */
import { snapshotShape } from '../../../model/snapshot-shape.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { ExpressionError, parse } from './ast.ts';
import { evaluate } from './evaluate.ts';
import { checkPaths } from './check-paths.ts';
import { type ExpectationVerdict, judgeExpression } from './judge.ts';
import { type ValueShape, scalar, unknownShape } from '../../../lib/shape.ts';
import { outcomeNames } from '../../control/errors/exit-codes.ts';
import type { ModeFields } from '../../../replication/status/observer.ts';

/** A checked expression. */
export interface Expectation {
  readonly text: string;
  readonly beside: Beside;
  /** `snapshot`: null if and only if the expression was compiled without one. */
  judge(snapshot: Snapshot | null): Promise<ExpectationVerdict>;
}

/** Documents beside the snapshot, by name. An expression may use only the fields that they have. */
export type Beside = Readonly<Record<string, object>>;

/**
 * Throws ExpressionError if the expression can never be judged: its syntax is wrong, a path does not exist, a comparison
 * can never hold, or the result is no boolean.
 */
export function compileExpectation(
  text: string,
  beside: Beside = {},
  mode: string | null = null,
  fields?: ModeFields,
): Expectation {
  const tree = parse(text);
  const shape = checkPaths(tree, rootShape(beside, mode, fields));
  if (shape.kind !== 'scalar' || (shape.type !== 'boolean' && shape.type !== 'any')) {
    throw new ExpressionError('the result is a value, not true or false: compare it with something');
  }
  return { text, beside, judge: (snapshot) => judgeExpression(tree, text, { ...snapshot, ...beside }) };
}

/** `mode`: the mode of the snapshot; null if there is no snapshot. `fields`: those of the mode on its engine. */
function rootShape(beside: Beside, mode: string | null, fields?: ModeFields): ValueShape {
  const ofSnapshot = mode === null ? {} : snapshotShape(mode, fields).fields;
  const others = Object.entries(beside).map(([name, value]) => [name, shapeOfValue(value)] as const);
  return { kind: 'object', fields: { ...ofSnapshot, ...Object.fromEntries(others) } };
}

/** A distinct object, so that `mergeShapes` can tell an empty list from values whose shapes contradict each other. */
const emptyList: ValueShape = { kind: 'unknown' };

/**
 * The shape of an existing document, such as a saved result. Its fields are fixed, so a path that does not exist in it
 * is a typo, or asks for something that the result does not have. The shape of a list joins the shapes of its elements.
 * The elements of an empty list are unknown, so no path may go through it, unless the same list is filled elsewhere.
 * Nor may a path go through null, where a typo would stay unnoticed too.
 */
function shapeOfValue(value: unknown): ValueShape {
  if (value === null) return scalar('null');
  if (Array.isArray(value)) return value.map(shapeOfValue).reduce(mergeShapes, null) ?? emptyList;
  switch (typeof value) {
    case 'object': {
      const fields = Object.entries(value).map(([name, field]) => [name, fieldShape(name, field)] as const);
      return { kind: 'object', fields: Object.fromEntries(fields) };
    }
    case 'string':
    case 'number':
    case 'boolean':
      return scalar(typeof value as 'string' | 'number' | 'boolean');
    default:
      return unknownShape;
  }
}

/** The outcome of a command is a word from a closed list, so any other word is a typo too. */
function fieldShape(name: string, value: unknown): ValueShape {
  const isOutcome = name === 'outcome' && outcomeNames.some((known) => known === value);
  return isOutcome ? { kind: 'scalar', type: 'string', values: outcomeNames } : shapeOfValue(value);
}

/** The shape of two elements of one list: `{a: 1}` and `{b: "x"}` give an object with `a` and `b`. Null yields to the other. */
function mergeShapes(a: ValueShape | null, b: ValueShape): ValueShape {
  if (a === null || isNull(a)) return b;
  if (isNull(b) || b === emptyList) return a;
  if (a === emptyList) return b;
  if (a.kind === 'object' && b.kind === 'object') {
    const names = [...new Set([...Object.keys(a.fields), ...Object.keys(b.fields)])];
    const fields = names.map((name) => [
      name,
      mergeShapes(a.fields[name] ?? null, b.fields[name] ?? scalar('null')),
    ]);
    return { kind: 'object', fields: Object.fromEntries(fields) as Readonly<Record<string, ValueShape>> };
  }
  if (a.kind === 'scalar' && b.kind === 'scalar') return a.type === b.type ? scalar(a.type) : scalar('any');
  return unknownShape;
}

function isNull(shape: ValueShape): boolean {
  return shape.kind === 'scalar' && shape.type === 'null';
}

/** The value of an expression, which is checked like an expectation. Throws ExpressionError. */
export async function valueOf(
  text: string,
  snapshot: Snapshot | null,
  beside: Beside,
  fields?: ModeFields,
): Promise<unknown> {
  const tree = parse(text);
  checkPaths(tree, rootShape(beside, snapshot?.mode ?? null, fields));
  const evaluated = await evaluate(tree, { ...snapshot, ...beside });
  if (evaluated.ok) return evaluated.value;
  throw new ExpressionError(evaluated.reason);
}
