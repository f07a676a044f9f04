/** Measures nesting without recursion, so that code which does recurse never gets input that overflows the stack. */

/** Whether a text of JSON has more than `depth` lists and objects open at once. The text need not be valid. */
export function isJsonDeeperThan(text: string, depth: number): boolean {
  let open = 0;
  let isInString = false;
  for (let at = 0; at < text.length && open <= depth; at += 1) {
    const char = text[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === '\\' ? 1 : 0;
    else if (char === '[' || char === '{') open += 1;
    else if (char === ']' || char === '}') open -= 1;
  }
  return open > depth;
}

/** Whether a tree has more than `depth` levels. Its roots are the first level. */
export function isTreeDeeperThan<T>(
  roots: readonly T[],
  depth: number,
  childrenOf: (node: T) => readonly T[],
): boolean {
  let level = roots;
  for (let i = 0; i < depth && level.length > 0; i += 1)
    level = [...new Set(level.flatMap((node) => childrenOf(node)))];
  return level.length > 0;
}
