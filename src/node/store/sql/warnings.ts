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
  const unsafe = logKinds[format.kind].repeatsStatements
    ? listUnsafe(connection.functions.used, statements, format, overlaps)
    : [];
  return [
    ...(hasForeignKey ? ['Foreign keys are not enforced, as is the default in SQLite.'] : []),
    ...(schemaChanges.length > 0
      ? [...listMissingTables(connection, format), ...listMissingColumns(connection, format)]
      : []),
    ...unsafe.map((why) => `Unsafe for a statement log: ${why}.`),
  ];
}

function listUnsafe(
  used: ReadonlySet<string>,
  statements: readonly SqlStatement[],
  { replacesValues }: LogFormat,
  overlaps: boolean,
): readonly string[] {
  // The entry then has the rows.
  if (overlaps && replacesValues) return [];
  const has = ({ tokens }: SqlStatement, word: string): boolean =>
    tokens.some((token) => isKeyword(token, word));
  const writes = statements.filter((one) => writesRows(one) || changesSchema(one));
  const varying = [
    ...[...used].filter((name) => !replacesValues || name === 'node_name'),
    ...(writes.some((one) => has(one, 'total_changes')) ? ['total_changes'] : []),
  ];
  return [
    ...varying.map(
      (name) => `${name}${name.startsWith('current_') ? '' : '()'} can have another result on each node`,
    ),
    ...(writes.some((one) => has(one, 'limit') && !has(one, 'order'))
      ? ['LIMIT without ORDER BY can choose other rows on each node']
      : []),
    ...(overlaps ? ['other nodes run this transaction after the writes that commit while it is open'] : []),
  ];
}

/** A name without a table may be created later. It looks like a mistake once a table has no name in the list. */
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
      .filter((column) => !found.some((one) => one.toLowerCase() === column))
      .map((column) => `--publish names ${name}.${column}, but the table stores no such column.`);
  });
}
