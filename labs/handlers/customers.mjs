// A rule for `replab sink`: the table users becomes the collection customers of a support desk.

/**
 * The desk has other names for things, and needs no other table.
 * @param {{ table: string, row: Record<string, unknown> }} source
 */
export function map({ table, row }) {
  if (table !== 'users') return null;
  const document = { number: row.id, fullName: row.name };
  return { collection: 'customers', document };
}

/**
 * The database decides the name, and the desk keeps its note.
 * @param {{ stored: { note?: string } | null, incoming: object | null }} conflict
 */
export function resolve({ stored, incoming }) {
  // A deleted user is deleted here too.
  if (incoming === null) return null;
  return { ...incoming, note: stored?.note };
}
