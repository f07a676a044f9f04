/**
 * replab marks its own connections by the case of their first command, as in `pInG`. Servers ignore the case, so the mark
 * costs no byte and needs no right.
 */
export function markAsOwn(name: string): string {
  return name.toLowerCase().replaceAll(/../g, (pair) => pair[0]! + pair[1]!.toUpperCase());
}

/** Whether the name of a command has that mark. The proxy does not look for commits on such a connection. */
export function hasOwnMark(name: string): boolean {
  return /^[a-z][A-Z]./.test(name) && name === markAsOwn(name);
}
