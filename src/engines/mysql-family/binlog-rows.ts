/**
 * Reads the rows that a failover has dropped out of the text of `mysqlbinlog --verbose` or `mariadb-binlog --verbose`:
 *
 *     ### INSERT INTO `app`.`users`
 *     ### SET
 *     ###   @1=7                        gives  { action: 'insert', table: 'users', values: { id: '7', name: 'Ann' } }
 *     ###   @2='Ann'
 *
 * The column names come from the new leader. A change that was logged as a statement gives its SQL.
 */
import { notOfMysqlSystem } from '../../lib/sql/mysql.ts';
import type { DroppedRow } from '../../model/dropped-rows.ts';
import type { FamilyAdmin } from './admin.ts';
import { readBinlogValue, type BinlogColumn } from './binlog-values.ts';

/** The columns by `database.table`. The binary log has only their numbers. */
export type BinlogTables = ReadonlyMap<string, readonly BinlogColumn[]>;

interface Reading {
  readonly tables: BinlogTables;
  /** The database whose tables need no prefix. */
  readonly main: string;
}

/** What the bytes of a file show of its dropped transactions. */
export interface FoundInBytes {
  readonly gtids: ReadonlySet<string>;
  /** See `listLiteralEscapes`. Null: the tool escapes each backslash, so its text is never ambiguous. */
  readonly literals: ReadonlySet<string> | null;
}

/** A transaction in the text of the engine's tool. */
export interface PrintedTransaction {
  readonly gtid: string;
  readonly events: readonly string[];
  /** Present if it prepares an XA transaction. */
  readonly xid: string | undefined;
  /** It has a BEGIN, so it counts only with its end. */
  readonly isOpened: boolean;
}

type Literals = FoundInBytes['literals'];

const unknownText = 'its tool prints it in an unknown form';

export async function readBinlogTables(admin: FamilyAdmin): Promise<BinlogTables> {
  const rows = await admin.acting()
    .readRows(`SELECT CONCAT(table_schema, '.', table_name), column_name, column_type, IFNULL(character_set_name, '')
    FROM information_schema.columns
    WHERE table_schema ${notOfMysqlSystem} ORDER BY ordinal_position`);
  const columns = rows.map(([table, name, type, charset]) => ({
    table: String(table),
    name: String(name),
    type: String(type),
    charset: String(charset),
  }));
  return Map.groupBy(columns, ({ table }) => table);
}

/** Reads the files of one binary log in their order, and leaves out what was rolled back or has no end. */
export class BinlogRowReader {
  #reading: Reading;
  /** By XID: the rows of the XA transactions that wait for their decision. */
  readonly #prepared = new Map<string, readonly DroppedRow[]>();

  constructor(reading: Reading) {
    this.#reading = reading;
  }

  /**
   * Yields the rows of one file's dropped transactions. Throws if the text lacks one that the bytes of the log have, so
   * that the result is "not known", and not silently incomplete.
   */
  *take(printed: readonly PrintedTransaction[], { gtids, literals }: FoundInBytes): Generator<DroppedRow> {
    const dropped = printed.filter(({ gtid }) => gtids.has(gtid));
    for (const { events, xid, isOpened } of dropped) {
      if (xid !== undefined) {
        this.#prepared.set(xid, this.#readEvents(events, literals));
        continue;
      }
      const isComplete = !isOpened || events.some((event) => transactionEnd.test(event));
      if (isComplete) yield* this.#readEvents(events, literals);
    }
    if (dropped.length < gtids.size) throw new Error(unknownText);
  }

  #readEvents(events: readonly string[], literals: Literals): readonly DroppedRow[] {
    const rows: DroppedRow[] = [];
    const savepoints = new Map<string, number>();
    const add = (more: Iterable<DroppedRow>): void => {
      for (const row of more) rows.push(row);
    };
    for (const event of events) {
      const sql = readStatement(event);
      if (sql === null) {
        add(listEventRows(event, this.#reading, literals));
        continue;
      }

      const statement = { action: 'statement', table: null, values: { sql } };
      const [, verb, name = ''] = transactionControl.exec(sql) ?? [];
      // The quotes depend on `sql_mode` and `sql_quote_show_create`.
      const savepoint = name.toLowerCase().replaceAll(/[`"]/g, '');
      if (verb === 'SAVEPOINT') savepoints.set(savepoint, rows.length);
      else if (verb === 'XA COMMIT') add(this.#prepared.get(name) ?? [statement]);
      else if (verb === 'ROLLBACK') {
        // Row events here are all undone, because those of MyISAM tables are logged as transactions of their own. But a
        // logged statement may have changed such a table for good, so statements stay, followed by the ROLLBACK.
        const statements = rows.splice(savepoints.get(savepoint) ?? 0).filter(({ table }) => table === null);
        if (statements.length > 0) add([...statements, statement]);
      } else if (verb === undefined && !promotionStatement.test(sql)) {
        rows.push(statement);
        this.#forgetAltered(sql);
      }
    }
    return rows;
  }

  /** After a statement such as ALTER TABLE, the new leader's column names may be wrong, so the table gets numbers again. */
  #forgetAltered(sql: string): void {
    if (!changesTable.test(sql)) return;
    const words = new Set(sql.split(/\W+/));
    const isNamed = (name: string): boolean => (/\W/.test(name) ? sql.includes(name) : words.has(name));
    // Of `database.table`, the statement names either the first part or the last.
    const part = /\b(?:DROP|REPLACE)\s+(?:DATABASE|SCHEMA)\b/i.test(sql) ? 0 : -1;
    const unchanged = [...this.#reading.tables].filter(([name]) => !isNamed(name.split('.').at(part)!));
    this.#reading = { ...this.#reading, tables: new Map(unchanged) };
  }
}

const changesTable =
  /\b(?:ALTER|DROP|RENAME|REPLACE)\s+(?:(?:ONLINE|IGNORE)\s+)*(?:TABLES?|DATABASE|SCHEMA)\b/i;
/** replab logs this statement without effect when it promotes a MariaDB server. */
const promotionStatement = /^\/\* n\d+ becomes the leader/;
const transactionEnd = /^(?:COMMIT\n?|ROLLBACK\n)\/\*!\*\/;$/m;
const transactionControl = /^(BEGIN|COMMIT|SAVEPOINT|ROLLBACK|XA \w+)(?: (?:TO )?(.*))?$/;

/**
 * The SQL of an event; null if it is no statement. The lines that prepare the session end with the tool's delimiter, and
 * the statement has the delimiter on a line of its own. An ALTER in two phases is a `###` remark without a delimiter.
 */
function readStatement(event: string): string | null {
  const [, type, text] =
    /^.*\t(Query\w*|Execute_load_query)\t.*\n(?:.+\/\*!\*\/;\n)*([^]*)/.exec(event) ?? [];
  if (text === undefined) return null;
  const sql = (/^### ([^]*?)\n(?:$|DELIMITER ;\n)/.exec(text) ?? /^([^]*?)\n\/\*!\*\/;/.exec(text))?.[1];
  if (sql === undefined) throw new Error(unknownText);
  // The tool puts the name of its own copy in place of the client's file.
  return type === 'Execute_load_query' ? sql.replace(/LOCAL INFILE '.*?-\w+-\w+'/, 'INFILE ?') : sql;
}

function* listEventRows(event: string, { tables, main }: Reading, literals: Literals): Generator<DroppedRow> {
  const rows = event.split(/^### (?=INSERT|UPDATE|DELETE)/m).slice(1);
  if (rows.length === 0 && /^.*STMT_END_F/.test(event)) throw new Error(unknownText);
  for (const row of rows) {
    const [, action, database, table] = /^(\w+)[ A-Z]*`(.*?)`\.`(.*)`/.exec(row)!;
    const columns = tables.get(`${database}.${table}`);
    // An update lists each column twice, and the new value comes last.
    const cells = new Map<string, string | null | undefined>();
    for (const [, number, text] of row.matchAll(/^### {3}@(\d+)=([^\n]*)/gm)) {
      const column = columns?.[Number(number) - 1] ?? { name: `@${number}`, type: '', charset: '' };
      cells.set(column.name, readBinlogValue(text!.trim(), column, literals));
    }
    const unread = [...cells.keys()].filter((name) => cells.get(name) === undefined);
    yield {
      action: action!.toLowerCase(),
      table: database === main ? table! : `${database}.${table}`,
      values: Object.fromEntries(
        [...cells].flatMap(([name, text]) => (text === undefined ? [] : [[name, text]])),
      ),
      ...(unread.length > 0 && { unread }),
    };
  }
}
