/**
 * Warns of SQL that has succeeded, but may not replicate as its user expects. Under a statement log, an INSERT with
 * `random()` gets "Unsafe for a statement log: random() can have another result on each node."
 */
import { logKinds, type LogFormat } from '../../../replication/log/log-kinds.ts';
import { isKeyword } from '../../../replication/sql/sql-tokens.ts';
import { changesSchema, writesRows, type SqlStatement } from '../../../replication/sql/statements.ts';
import type { UserConnection } from './user-connection.ts';

/** The warnings for a request that has just run. `overlaps`: other writes may commit before it. */
export function listSqlWarnings(
  connection: UserConnection,
  statements: readonly SqlStatement[],
  format: LogFormat,
  overlaps = false,
): readonly string[] {
  const schemaChanges = statements.filter(changesSchema);
  const hasForeignKey = schemaChanges.some(({ tokens }) =>
    tokens.some((token) => isKeyword(token, 'references')),
  );

  const warnings: string[] = [];
  if (hasForeignKey) warnings.push('Foreign keys are not enforced, as is the default in SQLite.');
  if (schemaChanges.length > 0)
    warnings.push(...listMissingTables(connection, format), ...listMissingColumns(connection, format));
  if (logKinds[format.kind].repeatsStatements) {
    for (const why of listUnsafe(connection.functions.used, statements, format, overlaps))
      warnings.push(`Unsafe for a statement log: ${why}.`);
  }
  return warnings;
}

/**
 * Why a follower that repeats the statements may get other rows. `used` has the functions for time, random numbers and the
 * node's name that were called. With `replacesValues`, the entry carries the time and the seed.
 */
function listUnsafe(
  used: ReadonlySet<string>,
  statements: readonly SqlStatement[],
  { replacesValues }: LogFormat,
  overlaps: boolean,
): readonly string[] {
  // Such a transaction is logged as its rows, which is safe.
  if (overlaps && replacesValues) return [];
  const has = ({ tokens }: SqlStatement, word: string): boolean =>
    tokens.some((token) => isKeyword(token, word));
  const writes = statements.filter((statement) => writesRows(statement) || changesSchema(statement));

  const varying = [...used].filter((name) => !replacesValues || name === 'node_name');
  if (writes.some((statement) => has(statement, 'total_changes'))) varying.push('total_changes');
  const reasons = varying.map(
    (name) => `${name}${name.startsWith('current_') ? '' : '()'} can have another result on each node`,
  );
  if (writes.some((statement) => has(statement, 'limit') && !has(statement, 'order')))
    reasons.push('LIMIT without ORDER BY can choose other rows on each node');
  if (overlaps)
    reasons.push('other nodes run this transaction after the writes that commit while it is open');
  return reasons;
}

/**
 * Warns of tables that `--publish` names, but that do not exist. They may be created later, so this suspects a typo
 * only once a table exists that `--publish` does not name.
 */
function listMissingTables({ catalog }: UserConnection, { publication }: LogFormat): readonly string[] {
  const names = catalog.objects.filter(({ type }) => type === 'table').map(({ name }) => name.toLowerCase());
  if (publication === null || names.every((name) => publication.has(name))) return [];
  return [...publication.keys()]
    .filter((name) => !names.includes(name))
    .map((name) => `--publish names ${name}, but there is no such table yet.`);
}

function listMissingColumns({ catalog }: UserConnection, { publication }: LogFormat): readonly string[] {
  return catalog.objects.flatMap(({ type, name }) => {
    const wanted = type === 'table' ? (publication?.get(name.toLowerCase()) ?? []) : [];
    const found = catalog.tables.find((table) => table.name === name)?.columns ?? [];
    return wanted
      .filter((column) => !found.some((stored) => stored.toLowerCase() === column))
      .map((column) => `--publish names ${name}.${column}, but the table stores no such column.`);
  });
}
