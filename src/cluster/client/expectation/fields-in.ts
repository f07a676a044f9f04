import { parse, type Node } from './ast.ts';

/** The top-level fields that a JSONata expression reads: `nodes` for `nodes[id = "n2"].keys`. Throws ExpressionError. */
export function fieldsIn(text: string): ReadonlySet<string> {
  return new Set(fieldsOf(parse(text), true));
}

/** The fields that it reads at any depth: `nodes`, `id` and `keys` in that example. */
export function namesIn(text: string): ReadonlySet<string> {
  return new Set(namesOf(parse(text)));
}

function namesOf(node: Node): readonly string[] {
  const parts = [...partsOf(node), ...(node.group?.lhs.flat() ?? [])];
  return [...(node.type === 'name' ? [String(node.value)] : []), ...parts.flatMap(namesOf)];
}

/** `isInput`: a name here is a field of the input, and not of a value inside it. */
function fieldsOf(node: Node, isInput: boolean): readonly string[] {
  const { steps = [], stages = [], predicate = [], group, ...rest } = node;
  // A path reads from the input in its first step, and in the second one after `$$`, as in `$$.nodes`.
  const stepReadsInput = (i: number): boolean => (i === 0 ? isInput : i === 1 && isWhole(steps[0]!, isInput));
  // A filter reads from the value that it filters.
  const filters = [...stages, ...predicate, ...(group?.lhs.flat() ?? [])];
  return [
    ...(node.type === 'name' && isInput ? [String(node.value)] : []),
    ...partsOf(rest).flatMap((part) => fieldsOf(part, isInput)),
    ...steps.flatMap((step, i) => fieldsOf(step, stepReadsInput(i))),
    ...filters.flatMap((filter) => fieldsOf(filter, false)),
  ];
}

/** Whether a step is the whole input. `$$` always is, and `$` (the current value) only outside filters and paths. */
function isWhole({ type, value }: Node, isInput: boolean): boolean {
  return type === 'variable' && (value === '$' || (value === '' && isInput));
}

/** The children of a node in the syntax tree. */
export function partsOf(node: Node): readonly Node[] {
  return Object.values(node)
    .flat(2)
    .filter((part): part is Node => typeof part === 'object' && part !== null && 'type' in part);
}
