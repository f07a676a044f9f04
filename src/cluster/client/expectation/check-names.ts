/**
 * Finds nodes, faults, regions, shards and options that an expression names, and that the cluster never had. A filter with
 * such a name matches nothing, so `$count(nodes[id="n11" and role="leader"]) = 0` would be true while n1 leads.
 *
 * A word counts as a name if it looks like one (`"n11" in suspects`, `compared.n11`, `"f9"`), or if it is compared with a
 * field that holds one (`nodes[id="node1"]`). The user's own data are exempt: `last.value = "n11"`.
 */
import { faultKinds } from '../../../faults/faults.ts';
import { ExpressionError, type Node } from './ast.ts';
import { partsOf } from './fields-in.ts';

/** Each list includes what has been removed or healed, so that an expression can assert its absence. */
export interface KnownNames {
  readonly node: readonly string[];
  readonly fault: readonly string[];
  readonly region: readonly string[];
  readonly shard: readonly string[];
  readonly option: readonly string[];
}

export interface UnknownName {
  readonly kind: keyof KnownNames;
  readonly name: string;
}

/** The fields of results that hold keys, values and rows. */
const dataField = /(^|\.)(keys?|values?|rows|siblings|documents?)(\.|$)/;

/** The fields that hold a name, by the end of their path. */
const nameFields: readonly (readonly [path: RegExp, kind: keyof KnownNames])[] = [
  [/\b((nodes|leaders)\.id|node|leader|suspects|writers|holders|links\.to)$/, 'node'],
  [/\bfaults\.id$/, 'fault'],
  [/\bnodes\.region$/, 'region'],
  [/\.shard$/, 'shard'],
  [/^\.options\.\*$/, 'option'],
];

/** The first unknown name; null if there is none. Throws ExpressionError for a kind of fault that does not exist. */
export function findUnknownName(tree: Node, known: KnownNames): UnknownName | null {
  for (const { name, path } of listWords(tree, '', '')) {
    if (dataField.test(path)) continue;
    if (/\bfaults\.kind$/.test(path) && !Object.hasOwn(faultKinds, name))
      throw new ExpressionError(`"${name}" is not one of the kinds: ${Object.keys(faultKinds).join(', ')}`);

    const kind = nameFields.find(([field]) => field.test(path))?.[1] ?? guessKind(name);
    if (kind !== null && !known[kind].includes(name)) return { kind, name };
  }
  return null;
}

function guessKind(word: string): keyof KnownNames | null {
  if (/^n\d+$/i.test(word)) return 'node';
  return /^f\d+$/i.test(word) ? 'fault' : null;
}

/**
 * The strings of an expression, each with the path that it is compared with: "n3" and `nodes.id` for `nodes[id="n3"]`.
 * The number of a shard counts too, and so does the name of a field: `synk` and `options.*` for `options.synk`.
 * `context` is the path that a filter applies to.
 */
function* listWords(
  node: Node,
  context: string,
  compared: string,
): Generator<{ readonly name: string; readonly path: string }> {
  const isShard = node.type === 'number' && compared.endsWith('.shard');
  if (node.type === 'string' || isShard) yield { name: String(node.value), path: compared };

  if (node.type === 'path') {
    let path = context;
    for (const step of node.steps!) {
      // The first field is a saved result, which may have any name.
      if (step.type === 'name' && path !== '') yield { name: String(step.value), path: `${path}.*` };
      path = extendPath(path, step);
      yield* listWords(step, path, '');
    }
    return;
  }

  const parts = partsOf(node);
  const operand = parts.find(({ type }) => type === 'path');
  const operandPath = operand?.steps!.reduce(extendPath, context);
  const isComparison = node.type === 'binary' && ['=', '!=', 'in'].includes(String(node.value));
  // A function may take a part of a name, as in `$contains(id, "1")`, so its path does not end with the field.
  const ofOperand = isComparison ? operandPath : operandPath && `${operandPath}.`;
  // The items of a list are compared with the path too, but not the 1 of `shard = $count(health.shards) - 1`.
  const inner = ofOperand ?? (node.type === 'binary' ? `${compared}.` : compared);
  for (const part of parts) yield* listWords(part, context, inner);
}

function extendPath(path: string, step: Node): string {
  return step.type === 'name' ? `${path}.${String(step.value)}` : path;
}
