// A rule for `replab sink`: the table users becomes the collection customers of a support desk.

/**
 * The support desk has other names for things, and needs no other table.
 * @param {{ table: string, row: Record<string, unknown> }} source
 */
export function map({ table, row }) {
  if (table !== 'users') return null;
  return { collection: 'customers', document: { number: row.id, fullName: row.name } };
}

/**
 * The database decides the name, and the support desk keeps its note. A deleted user is deleted here too.
 * @param {{ stored: { note?: string } | null, incoming: object | null }} conflict
 */
export function resolve({ stored, incoming }) {
  if (incoming === null) return null;
  return { ...incoming, note: stored?.note };
}
