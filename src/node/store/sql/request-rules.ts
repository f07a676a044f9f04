/**
 * Refuses SQL that could not be replicated, as far as the text of a request or the schema shows that. For example,
 * `INSERT OR ROLLBACK` is refused, because it would undo the writes of other clients in the same transaction.
 * `authorizer.ts` has the limits that only SQLite can see.
 */
import type { ColumnValue } from '../../../replication/log/entry.ts';
import { isKeyword, tokenizeSql, type SqlToken } from '../../../replication/sql/sql-tokens.ts';
import {
  changesSchema,
  countParameters,
  isLoneCommit,
  splitStatements,
  type SqlStatement,
} from '../../../replication/sql/statements.ts';
import type { SqlText } from '../../../replication/sql/tables.ts';
import type { Catalog, SchemaObject } from './catalog.ts';
import { SqlRefusal } from './refusal.ts';
import { maxColumns } from './table-capture.ts';

export interface BoundStatement extends SqlStatement {
  readonly params: readonly ColumnValue[];
  /** Its number in the request, from 1; null if it is the only one. */
  readonly number: number | null;
}

export const oneTransaction =
  'Each request is one transaction, and shares a commit with other clients. Leave out BEGIN, COMMIT and SAVEPOINT.';
export const reservedNames = 'Names that begin with replab_ belong to replab.';

/** Gives each statement its parameters. Throws if the request breaks a limit. */
export function parseRequest({ sql, params = [] }: SqlText): readonly BoundStatement[] {
  if (isLoneCommit(sql))
    throw new SqlRefusal(
      'sql-not-allowed',
      'No transaction is open. Each request commits by itself, unless it has --hold.',
    );
  let paramCount = 0;
  const statements = splitStatements(sql).map((statement, i, all) => {
    const why = findBrokenLimit(statement);
    if (why !== null) throw new SqlRefusal('sql-not-allowed', why);
    const from = paramCount;
    paramCount += countParameters(statement);
    return { ...statement, params: params.slice(from, paramCount), number: all.length > 1 ? i + 1 : null };
  });
  if (statements.length === 0) throw new SqlRefusal('sql-error', 'the request has no statement');
  if (paramCount !== params.length)
    throw new SqlRefusal(
      'sql-error',
      `the number of ? is ${paramCount}, but the number of values is ${params.length}`,
    );
  return statements;
}

function findBrokenLimit(statement: SqlStatement): string | null {
  const { tokens } = statement;
  // The authorizer cannot see OR ROLLBACK and RAISE(ROLLBACK).
  if (tokens.some((token) => isKeyword(token, 'rollback')))
    return 'ROLLBACK would also undo the writes of other clients. Use ABORT, which undoes this request.';
  if (isKeyword(tokens[0], 'vacuum')) return 'VACUUM cannot run inside a transaction.';
  // SQLite accepts a string in place of a name.
  const isName = ({ kind }: SqlToken): boolean => kind !== 'string' || changesSchema(statement);
  if (tokens.some((token) => isName(token) && token.text.startsWith('replab_'))) return reservedNames;
  if (tokens.some(({ kind, text }) => kind === 'parameter' && text !== '?'))
    return 'A parameter has no name and no number. Write ? for each value.';
  return null;
}

/** Throws if the node could not replicate this schema. */
export function checkSchema({ objects, tables }: Catalog): void {
  const refuse = (why: string): never => {
    throw new SqlRefusal('sql-not-allowed', why);
  };
  if (objects.some(({ name }) => name.toLowerCase() === 'json_each'))
    refuse('The name json_each would hide a function that replab needs.');
  // Without a key, a row is found by its rowid, unless columns have taken all three names: rowid, _rowid_ and oid.
  const hidesRowid = tables.find(
    ({ rowid, key, columns }) => rowid === null && key.length === 0 && columns.includes('oid'),
  );
  if (hidesRowid !== undefined) refuse(`The columns of ${hidesRowid.name} hide all names of its rowid.`);

  const wide = tables.find(({ columns }) => columns.length > maxColumns);
  if (wide !== undefined) refuse(`The table ${wide.name} has more than ${maxColumns} columns.`);

  const triggers = objects.filter(({ type }) => type === 'trigger').map(readTrigger);
  const looping = triggers.find((trigger) => trigger.precedesChange && reachesOwnTable(trigger, triggers));
  if (looping !== undefined)
    refuse(
      `The trigger ${looping.name} may write to ${looping.table} before a row of it changes, and SQLite leaves the result undefined. Use AFTER.`,
    );
}

interface TriggerFacts {
  readonly name: string;
  readonly table: string;
  /** It runs before an update or a delete. The old values that later triggers see may then be out of date. */
  readonly precedesChange: boolean;
  /** The tables that its body writes to. */
  readonly writes: readonly string[];
}

function readTrigger({ name, table, create }: SchemaObject): TriggerFacts {
  const tokens = tokenizeSql(create);
  const event = tokens.findIndex((token) => isKeyword(token, 'insert', 'update', 'delete'));
  const body = tokens.slice(event + 1);

  const writes: string[] = [];
  for (const [i, token] of body.entries()) {
    // The table follows INTO, DELETE FROM, UPDATE, or UPDATE OR and a conflict clause.
    let offset: number;
    if (isKeyword(token, 'into')) offset = 1;
    else if (isKeyword(token, 'delete')) offset = 2;
    else if (isKeyword(token, 'update')) offset = isKeyword(body[i + 1], 'or') ? 3 : 1;
    else continue;
    const written = body[i + offset];
    if (written !== undefined) writes.push(written.text);
  }

  // A trigger without AFTER or INSTEAD OF runs before its event.
  const precedesChange = !isKeyword(tokens[event], 'insert') && !isKeyword(tokens[event - 1], 'after', 'of');
  return { name, table: table.toLowerCase(), precedesChange, writes };
}

/** Whether a trigger writes to its own table, directly or through other triggers. */
function reachesOwnTable(trigger: TriggerFacts, all: readonly TriggerFacts[]): boolean {
  const reached = new Set(trigger.writes);
  for (const table of reached)
    for (const next of all) if (next.table === table) for (const written of next.writes) reached.add(written);
  return reached.has(trigger.table);
}
