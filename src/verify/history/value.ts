/** A value that clients write and read, in any format. The keywords of EDN are texts here, and its sets are lists. */
export type Value = null | boolean | number | string | readonly Value[] | { readonly [name: string]: Value };

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

/** Several values of one register, which were written without knowledge of each other. There are at least two. */
export type Siblings = { readonly siblings: readonly Value[] };

/** By key: the values that a node has in the end. */
export type FinalPage = ReadonlyMap<string, string | Siblings>;

export function isSiblings(value: Value): value is Siblings {
  if (value === null || typeof value !== 'object' || isList(value)) return false;
  const { siblings, ...more } = value;
  return siblings !== undefined && isList(siblings) && Object.keys(more).length === 0;
}

/** All that a register has, as one value: null for nothing. The order of the values does not count. */
export function registerValue<T extends Value>(values: readonly T[]): T | null | Siblings {
  if (values.length < 2) return values[0] ?? null;
  return { siblings: values.toSorted((a, b) => (formatValue(a) < formatValue(b) ? -1 : 1)) };
}

/** The reverse of `registerValue`; null stands for itself. */
export function valuesIn(value: Value): readonly Value[] {
  return isSiblings(value) ? value.siblings : [value];
}

/** Equal values, and only those, have equal texts. */
export function formatValue(value: Value): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value === null || typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(formatValue).join(' ')}]`;
  const fields = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)} ${formatValue(field)}`).join(' ')}}`;
}

/** The pattern is inside a function, so that a command which prints no value never compiles its Unicode classes. */
const isPlainWord = (text: string): boolean => /^[\p{L}\p{N}_./-]+$/u.test(text);

/**
 * For people: `nil`, `3`, `v17`, `[1 2 3]`, and `v17|v18` for siblings. A text that could be taken for something else
 * is quoted.
 */
export function printValue(value: Value): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') {
    const taken = ['nil', 'true', 'false'].includes(value) || !Number.isNaN(Number(value));
    return isPlainWord(value) && !taken ? value : JSON.stringify(value);
  }
  if (isSiblings(value)) return value.siblings.map(printValue).join('|');
  return isList(value) ? `[${value.map(printValue).join(' ')}]` : formatValue(value);
}
