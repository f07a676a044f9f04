import { parse, type Node } from './ast.ts';

/**
 * The names of the fields that an expression reads from its input. Words in strings do not count, and neither do fields
 * of other fields. Throws ExpressionError.
 */
export function fieldsIn(text: string): ReadonlySet<string> {
  return new Set(fieldsOf(parse(text), true));
}

/** The names of all fields that an expression reads, at any depth. */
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
  // A filter reads from the value that it filters.
  const filters = [...stages, ...predicate, ...(group?.lhs.flat() ?? [])];
  return [
    ...(node.type === 'name' && isInput ? [String(node.value)] : []),
    ...partsOf(rest).flatMap((part) => fieldsOf(part, isInput)),
    ...steps.flatMap((step, i) => fieldsOf(step, i === 0 ? isInput : i === 1 && isWhole(steps[0]!, isInput))),
    ...filters.flatMap((filter) => fieldsOf(filter, false)),
  ];
}

/** `$$` is the input everywhere. `$` is the value from which the names around it are read. */
function isWhole({ type, value }: Node, isInput: boolean): boolean {
  return type === 'variable' && (value === '$' || (value === '' && isInput));
}

function partsOf(node: Node): readonly Node[] {
  return Object.values(node)
    .flat(2)
    .filter((part): part is Node => typeof part === 'object' && part !== null && 'type' in part);
}
