import type { DroppedRow } from '../../model/dropped-rows.ts';
import type { MariaAdmin } from '../mariadb/admin.ts';
import { readBinlogValue, type BinlogColumn } from './binlog-values.ts';
import { parseGtids, type Gtid } from '../mariadb/gtid.ts';

/** The columns by `database.table`. The binary log has only their numbers. */
export type BinlogTables = ReadonlyMap<string, readonly BinlogColumn[]>;

interface Reading {
  readonly tables: BinlogTables;
  /** The database whose tables need no prefix. */
  readonly main: string;
  isDropped(gtid: Gtid): boolean;
}

/** What the bytes of a file show of its dropped transactions. */
interface Found {
  readonly transactions: number;
  readonly literals: ReadonlySet<string>;
}

const unknownText = 'mariadb-binlog prints it in an unknown form';

export async function readBinlogTables(admin: MariaAdmin): Promise<BinlogTables> {
  const rows = await admin.acting()
    .readRows(`SELECT CONCAT(table_schema, '.', table_name), column_name, column_type, IFNULL(character_set_name, '')
    FROM information_schema.columns
    WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY ordinal_position`);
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

  /** `text` is what `mariadb-binlog --verbose` prints for the file. */
  *take(text: string, { transactions, literals }: Found): Generator<DroppedRow> {
    let seen = 0;
    for (const transaction of text.split(/^#\d{6} [ \d:]+ server id .*\tGTID (?=\d)/m).slice(1)) {
      const [head, ...events] = transaction.split(/^# at \d+\n/m);
      if (!this.#reading.isDropped(parseGtids(/^\S+/.exec(head!))[0]!)) continue;
      seen += 1;
      // With `binlog_alter_two_phase`, only the second entry of an ALTER that succeeds is a change.
      if (/^.* (?:START|ROLLBACK) ALTER/.test(head!)) continue;
      const xid = /^XA START (X'\w*',X'\w*',\d+)/m.exec(head!)?.[1];
      if (xid !== undefined) this.#prepared.set(xid, this.#readEvents(events, literals));
      else if (
        !/^START TRANSACTION$/m.test(head!) ||
        /^(?:COMMIT\n?|ROLLBACK\n)\/\*!\*\/;$/m.test(transaction)
      )
        yield* this.#readEvents(events, literals);
    }
    if (seen < transactions) throw new Error(unknownText);
  }

  #readEvents(events: readonly string[], literals: ReadonlySet<string>): readonly DroppedRow[] {
    const rows: DroppedRow[] = [];
    const savepoints = new Map<string, number>();
    const add = (more: Iterable<DroppedRow>): void => {
      for (const row of more) rows.push(row);
    };
    for (const event of events) {
      const sql = readStatement(event);
      const statement = { action: 'statement', table: null, values: { sql } };
      const [, verb, name = ''] = transactionControl.exec(sql ?? '') ?? [];
      // The quotes depend on `sql_mode` and `sql_quote_show_create`.
      const savepoint = name.toLowerCase().replaceAll(/[`"]/g, '');
      if (sql === null) add(listEventRows(event, this.#reading, literals));
      else if (verb === 'SAVEPOINT') savepoints.set(savepoint, rows.length);
      else if (verb === 'XA COMMIT') add(this.#prepared.get(name) ?? [statement]);
      else if (verb === 'ROLLBACK') {
        // The rows of MyISAM tables are transactions of their own. A statement may have changed such a table for good.
        const statements = rows.splice(savepoints.get(savepoint) ?? 0).filter(({ table }) => table === null);
        if (statements.length > 0) add([...statements, statement]);
      } else if (verb === undefined && !/^\/\* n\d+ becomes the leader/.test(sql)) {
        rows.push(statement);
        this.#forgetAltered(sql);
      }
    }
    return rows;
  }

  /** The columns that the new leader knows may not fit such a table any more. */
  #forgetAltered(sql: string): void {
    if (
      !/\b(?:ALTER|DROP|RENAME|REPLACE)\s+(?:(?:ONLINE|IGNORE)\s+)*(?:TABLES?|DATABASE|SCHEMA)\b/i.test(sql)
    )
      return;
    const words = new Set(sql.split(/\W+/));
    const part = /\b(?:DROP|REPLACE)\s+(?:DATABASE|SCHEMA)\b/i.test(sql) ? 0 : -1;
    const isNamed = (name: string): boolean => (/\W/.test(name) ? sql.includes(name) : words.has(name));
    const kept = [...this.#reading.tables].filter(([name]) => !isNamed(name.split('.').at(part)!));
    this.#reading = { ...this.#reading, tables: new Map(kept) };
  }
}

const transactionControl = /^(COMMIT|SAVEPOINT|ROLLBACK|XA \w+)(?: (?:TO )?(.*))?$/;

/**
 * The lines that prepare the session end with the delimiter, and a statement has it on a line of its own. An ALTER in
 * two phases is a remark without a delimiter.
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

function* listEventRows(
  event: string,
  { tables, main }: Reading,
  literals: ReadonlySet<string>,
): Generator<DroppedRow> {
  const rows = event.split(/^### (?=INSERT|UPDATE|DELETE)/m).slice(1);
  if (rows.length === 0 && /^.*STMT_END_F/.test(event)) throw new Error(unknownText);
  for (const row of rows) {
    const [, action, database, table] = /^(\w+)[ A-Z]*`(.*?)`\.`(.*)`/.exec(row)!;
    const columns = tables.get(`${database}.${table}`);
    // An update lists each column twice, and the new value comes last.
    const cells = new Map(
      [...row.matchAll(/^### {3}@(\d+)=([^\n]*)/gm)].map(([, number, text]) => {
        const column = columns?.[Number(number) - 1] ?? { name: `@${number}`, type: '', charset: '' };
        return [column.name, readBinlogValue(text!.trim(), column, literals)];
      }),
    );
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
