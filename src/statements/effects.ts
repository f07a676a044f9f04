/** Questions about the description of a statement that several rules ask. */
import type { TracedStatement } from '../model/commit.ts';

export function mayChangeData({ kind }: TracedStatement): boolean {
  return kind !== 'read' && kind !== 'other';
}

/** Whether its first verb is one of these. */
export function beginsWith({ verbs }: TracedStatement, ...wanted: readonly string[]): boolean {
  return wanted.includes(verbs[0] ?? '');
}

/** An UPDATE computes a column from its old value, or picks the next row that fits. A repeat may then act again. */
export function usesOldValue({ assigned, clauses }: TracedStatement): boolean {
  // A worker of a queue has to claim its job again after a lost reply.
  if (clauses.includes('skip locked')) return false;
  return assigned.some(({ oldValue }) => oldValue !== 'unused' || clauses.includes('limit'));
}

/** After such a statement, the rows of a table may be gone, or locked until they are. */
export function mayHideRows(statement: TracedStatement): boolean {
  const { kind, keys, tables } = statement;
  const locks = beginsWith(statement, 'alter', 'lock') && tables.length > 0;
  return kind === 'erase' || (kind === 'call' && keys === undefined) || locks;
}
