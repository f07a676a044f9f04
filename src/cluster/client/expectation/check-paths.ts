/**
 * A static type checker for the JSONata expressions of `replab expect`. A *shape* describes a type, such as an object
 * with the fields `id` and `state`. A list has the shape of its elements.
 *
 * JSONata gives "nothing" for a field that does not exist, so `$count(nodes[behnd > 0]) = 0` would be true in spite of its
 * typo. This check follows every path through the shape of the input, and throws: there is no field "behnd". It also refuses
 * the paths that it cannot follow (`*`, `**`, `%`, paths into computed objects), because they could hide a typo.
 */
import { ExpressionError, type Node } from './ast.ts';
import { type ScalarType, type ValueShape, scalar, unknownShape } from '../../../lib/shape.ts';

/** Throws ExpressionError. Returns the shape of the result. */
export function checkPaths(node: Node, root: ValueShape): ValueShape {
  return infer(node, { context: root, variables: new Map([['$', root]]) });
}

interface Scope {
  /** The value from which a bare name is read. */
  readonly context: ValueShape;
  readonly variables: ReadonlyMap<string, ValueShape>;
}

/** Checks a node with its filters (`[…]`) and its grouping (`{…}`), and returns the shape of its result. */
function infer(node: Node, scope: Scope): ValueShape {
  const shape = inferBare(node, scope);
  checkFilters(node.predicate, shape, scope);
  return node.group === undefined ? shape : inferGroup(node.group.lhs, { ...scope, context: shape });
}

function inferBare(node: Node, scope: Scope): ValueShape {
  switch (node.type) {
    case 'string':
    case 'number':
    case 'value':
    case 'regex':
      return literalShape(node.value);
    case 'name':
      return fieldOf(scope.context, String(node.value));
    case 'path':
      return inferPath(node.steps ?? [], scope);
    case 'variable':
      return variableShape(String(node.value), scope);
    case 'binary':
      return inferBinary(node, scope);
    case 'unary':
      return inferUnary(node, scope);
    case 'block':
      return inferBlock(node.expressions ?? [], scope);
    case 'condition':
      return inferCondition(node, scope);
    case 'function':
      return inferCall(node, [], scope);
    case 'apply':
      return inferApply(node, scope);
    default:
      throw new ExpressionError(
        `${nameOf(node)} cannot be checked against what a snapshot holds; name the fields`,
      );
  }
}

function nameOf(node: Node): string {
  if (node.type === 'wildcard' || node.type === 'descendant') return `"${String(node.value)}"`;
  if (node.type === 'parent') return '"%"';
  return `a ${node.type}`;
}

function literalShape(value: unknown): ValueShape {
  if (value === null) return scalar('null');
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') {
    return scalar(typeof value as 'string' | 'number' | 'boolean');
  }
  return scalar('any');
}

function inferPath(steps: readonly Node[], scope: Scope): ValueShape {
  let here = scope;
  for (const step of steps) {
    if (step.focus !== undefined) {
      throw new ExpressionError(`"@$${step.focus}" cannot be checked; use a filter [ ] instead`);
    }
    const context = step.type === 'sort' ? checkSort(step, here) : infer(step, here);
    const variables =
      step.index === undefined ? here.variables : withVariable(here, step.index, scalar('number'));
    here = { context, variables };
    checkFilters(step.stages, context, here);
  }
  return here.context;
}

function checkSort(step: Node, scope: Scope): ValueShape {
  for (const term of step.terms ?? []) if (term.expression !== undefined) infer(term.expression, scope);
  return scope.context;
}

function checkFilters(filters: readonly Node[] | undefined, context: ValueShape, scope: Scope): void {
  for (const filter of filters ?? []) {
    if (filter.expr !== undefined) infer(filter.expr, { ...scope, context });
  }
}

function variableShape(name: string, scope: Scope): ValueShape {
  if (name === '') return scope.context;
  const shape = scope.variables.get(name);
  if (shape === undefined) throw new ExpressionError(`$${name} is not defined here`);
  return shape;
}

function fieldOf(shape: ValueShape, name: string): ValueShape {
  switch (shape.kind) {
    case 'record':
      return shape.of;
    case 'object': {
      const field = Object.hasOwn(shape.fields, name) ? shape.fields[name] : undefined;
      if (field !== undefined) return field;
      // `last` is the result of the previous command. A user who writes `value` may mean `last.value`.
      const last = shape.fields['last'];
      const isOfLast = last?.kind === 'object' && Object.hasOwn(last.fields, name);
      const advice = isOfLast
        ? `for the result of the previous command, write last.${name}`
        : `the fields are ${Object.keys(shape.fields).join(', ')}`;
      throw new ExpressionError(`there is no field "${name}" here; ${advice}`);
    }
    case 'scalar':
      throw new ExpressionError(`"${name}" is not a field, because the value before it is a ${shape.type}`);
    case 'unknown':
      throw new ExpressionError(`the path "${name}" cannot be checked against what a snapshot holds`);
  }
}

function inferBinary(node: Node, scope: Scope): ValueShape {
  const left = infer(node.lhs as Node, scope);
  if (left.kind === 'scalar' && left.type === 'string') checkQuoted(node.rhs!, scope);
  if (node.rhs!.type === 'string') checkUnquoted(node.lhs as Node, scope);
  const right = infer(node.rhs!, scope);
  const operator = String(node.value);
  checkComparison(operator, left, node.lhs as Node, right, node.rhs!);
  if (operator === '&') return scalar('string');
  return scalar('+-*/%..'.includes(operator) ? 'number' : 'boolean');
}

/** Throws for the right side of `role = leader`: JSONata takes a bare word for a field. */
function checkQuoted({ steps = [] }: Node, { context }: Scope): void {
  if (steps.length !== 1 || steps[0]!.type !== 'name' || context.kind !== 'object') return;
  const word = String(steps[0]!.value);
  if (!Object.hasOwn(context.fields, word))
    throw new ExpressionError(`there is no field ${word} here; if it is a string, write "${word}"`);
}

/** Throws for the left side of `"last.value" != "1"`, which compares two constants. */
function checkUnquoted({ type, value }: Node, { context }: Scope): void {
  const field = type === 'string' ? /^(\w+)[.[]\w/.exec(String(value))?.[1] : undefined;
  if (field !== undefined && context.kind === 'object' && Object.hasOwn(context.fields, field))
    throw new ExpressionError(`"${String(value)}" is a string; if it is a field, leave out the quotes`);
}

function inferUnary(node: Node, scope: Scope): ValueShape {
  if (node.value === '{') return inferGroup(node.lhs as readonly (readonly [Node, Node])[], scope);
  if (node.value === '[') return commonShape((node.expressions ?? []).map((item) => infer(item, scope)));
  if (node.expression !== undefined) infer(node.expression, scope);
  return scalar('number');
}

/** The shape of an object that the expression builds. Its fields are known only if its keys are literals. */
function inferGroup(pairs: readonly (readonly [Node, Node])[], scope: Scope): ValueShape {
  const fields: Record<string, ValueShape> = {};
  for (const [key, value] of pairs) {
    infer(key, scope);
    fields[String(key.value)] = infer(value, scope);
  }
  return pairs.every(([key]) => key.type === 'string') ? { kind: 'object', fields } : unknownShape;
}

function commonShape(shapes: readonly ValueShape[]): ValueShape {
  const [first, ...rest] = shapes;
  if (first === undefined) return scalar('any');
  if (rest.every((shape) => shape === first)) return first;
  return shapes.every((shape) => shape.kind === 'scalar') ? scalar('any') : unknownShape;
}

function inferBlock(expressions: readonly Node[], scope: Scope): ValueShape {
  const variables = new Map(scope.variables);
  const inner = { ...scope, variables };
  let last: ValueShape = scalar('any');
  for (const expression of expressions) {
    if (expression.type !== 'bind') {
      last = infer(expression, inner);
      continue;
    }
    if (expression.rhs!.type === 'lambda') {
      throw new ExpressionError('a function kept in a variable cannot be checked; write it where it is used');
    }
    last = infer(expression.rhs!, inner);
    variables.set(String((expression.lhs as Node).value), last);
  }
  return last;
}

function inferCondition(node: Node, scope: Scope): ValueShape {
  infer(node.condition!, scope);
  const shapes = [node.then!, ...(node.else === undefined ? [] : [node.else])].map((branch) =>
    infer(branch, scope),
  );
  return commonShape(shapes);
}

function inferApply(node: Node, scope: Scope): ValueShape {
  const input = infer(node.lhs as Node, scope);
  if (node.rhs!.type === 'function') return inferCall(node.rhs!, [input], scope);
  if (node.rhs!.type === 'variable') {
    return inferCall({ type: 'function', procedure: node.rhs!, arguments: [] }, [input], scope);
  }
  throw new ExpressionError('"~>" is followed by a function here');
}

/** `piped` has the left side of `~>`, which becomes the first argument. */
function inferCall(node: Node, piped: readonly ValueShape[], scope: Scope): ValueShape {
  const name = node.procedure?.type === 'variable' ? String(node.procedure.value) : '';
  if (!knownFunctions.has(name)) throw unknownFunction(node);
  const given = node.arguments ?? [];
  const values = given.filter(({ type }) => type !== 'lambda');
  const args = [...piped, ...values.map((value) => infer(value, scope))];
  const lambda = given.find(({ type }) => type === 'lambda');
  const returned = lambda === undefined ? null : inferLambda(name, lambda, args, scope);
  const firstArg = args[0] ?? scope.context;
  return resultShapes[name]?.(firstArg, returned, args) ?? scalar(knownFunctions.get(name)!);
}

/** The error for an unknown function. JSONata takes a name without a dollar sign for a path. */
function unknownFunction({ procedure }: Node): ExpressionError {
  if (procedure?.type === 'variable')
    return new ExpressionError(`there is no function $${String(procedure.value)} that can be checked here`);
  const [first] = procedure?.steps ?? [];
  const name = String(first?.value);
  return new ExpressionError(
    knownFunctions.has(name)
      ? `the name of a function begins with a dollar sign: $${name}`
      : `there is no function ${name} that can be checked here`,
  );
}

/** Functions such as `$map` pass an element to their lambda (`$sort` passes two), then its index, then the whole list. */
function inferLambda(name: string, lambda: Node, args: readonly ValueShape[], scope: Scope): ValueShape {
  const element = args[0] ?? unknownShape;
  const second = name === 'sort' ? element : scalar('number');
  // `$reduce` passes its accumulator before these.
  const shapes =
    name === 'reduce' ? [args[1] ?? element, element, scalar('number'), element] : [element, second, element];
  let { variables } = scope;
  (lambda.arguments ?? []).forEach((parameter, i) => {
    variables = withVariable({ ...scope, variables }, String(parameter.value), shapes[i] ?? unknownShape);
  });
  return infer(lambda.body!, { ...scope, variables });
}

function withVariable(scope: Scope, name: string, shape: ValueShape): ReadonlyMap<string, ValueShape> {
  return new Map(scope.variables).set(name, shape);
}

/**
 * The functions of JSONata that an expectation may use, with the types of their results. The list leaves out functions
 * whose result has no known shape ($eval, $merge, $spread, $each, $sift, $zip), and functions that give another result
 * each time ($random, $shuffle, $now, $millis).
 */
const knownFunctions: ReadonlyMap<string, ScalarType> = new Map([
  ...names('number', 'count sum max min average number abs floor ceil round power sqrt length'),
  ...names('boolean', 'exists not boolean contains'),
  ...names(
    'string',
    'string substring substringBefore substringAfter uppercase lowercase trim pad split join',
  ),
  ...names('string', 'replace formatNumber formatBase type keys'),
  ...names('any', 'filter map single sort reduce distinct reverse append lookup'),
]);

function names(type: ScalarType, list: string): (readonly [string, ScalarType])[] {
  return list.split(' ').map((name) => [name, type] as const);
}

type ResultShape = (
  firstArg: ValueShape,
  returned: ValueShape | null,
  args: readonly ValueShape[],
) => ValueShape;

const sameAsFirstArg: ResultShape = (firstArg) => firstArg;

/** Functions that can return objects or lists of them, with the shape of the result. */
const resultShapes: Readonly<Record<string, ResultShape | undefined>> = {
  filter: sameAsFirstArg,
  single: sameAsFirstArg,
  sort: sameAsFirstArg,
  distinct: sameAsFirstArg,
  reverse: sameAsFirstArg,
  append: (firstArg, _returned, args) => (args[1] === firstArg ? firstArg : unknownShape),
  map: (_subject, returned) => returned ?? unknownShape,
  reduce: (_subject, returned) => returned ?? unknownShape,
  lookup: (firstArg) => (firstArg.kind === 'record' ? firstArg.of : unknownShape),
};

/**
 * Throws ExpressionError for a comparison that can never hold, or never fail, because its text has a mistake: `keys =
 * "3"` compares a number with a text, and `state = "runing"` names a state that does not exist. JSONata would give
 * false without an error, and true for the negation.
 */
function checkComparison(
  operator: string,
  left: ValueShape,
  leftNode: Node,
  right: ValueShape,
  rightNode: Node,
): void {
  if (!['=', '!=', '<', '<=', '>', '>=', 'in'].includes(operator)) return;
  const isCount = [left, right].some((shape) => shape.kind === 'scalar' && shape.type === 'number');
  for (const shape of [left, right]) {
    if (shape.kind === 'object' || shape.kind === 'record') {
      const fields = shape.kind === 'object' ? ` (${listSomeNames(Object.keys(shape.fields))})` : '';
      throw new ExpressionError(
        `"${operator}" compares values, but one side is an object or a list: ${isCount ? 'count it with $count(…), or ' : ''}name one of its fields${fields}`,
      );
    }
  }

  if (left.kind !== 'scalar' || right.kind !== 'scalar') return;
  const types = [left.type, right.type];
  if (!types.includes('any') && !types.includes('null') && left.type !== right.type) {
    const advice =
      rightNode.type === 'number' && left.type === 'string' ? `: write "${String(rightNode.value)}"` : '';
    throw new ExpressionError(
      `"${operator}" compares a ${left.type} with a ${right.type}, which is never true${advice}`,
    );
  }
  checkMember(left.values, rightNode);
  checkMember(right.values, leftNode);
}

function listSomeNames(fields: readonly string[]): string {
  return `${fields.slice(0, 8).join(', ')}${fields.length > 8 ? ', …' : ''}`;
}

/** Throws if a string, or a string in a list, is not among the `values` of an enumeration. */
function checkMember(values: readonly string[] | undefined, literal: Node): void {
  const isList = literal.type !== 'string' && literal.value === '[';
  for (const text of isList ? (literal.expressions ?? []) : [literal]) {
    if (values === undefined || text.type !== 'string' || values.includes(String(text.value))) continue;
    throw new ExpressionError(
      `"${String(text.value)}" is not one of the possible values: ${values.join(', ')}`,
    );
  }
}
