import type { DroppedRow } from '../../model/dropped-rows.ts';
import type { MariaAdmin } from './admin.ts';

interface Column {
  readonly name: string;
  readonly type: string;
}

/** The columns by `database.table`. The binary log has only their numbers. */
export type BinlogTables = ReadonlyMap<string, readonly Column[]>;

interface Reading {
  readonly tables: BinlogTables;
  /** The database whose tables need no prefix. */
  readonly main: string;
  isDropped(server: number, sequence: number): boolean;
}

export async function readBinlogTables(admin: MariaAdmin): Promise<BinlogTables> {
  const rows = await admin.acting()
    .readRows(`SELECT CONCAT(table_schema, '.', table_name), column_name, column_type
    FROM information_schema.columns
    WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY ordinal_position`);
  const columns = rows.map(([table, name, type]) => ({
    table: String(table),
    name: String(name),
    type: String(type),
  }));
  return Map.groupBy(columns, ({ table }) => table);
}

/** Reads the output of `mariadb-binlog --verbose`. A transaction counts only if the log has its end. */
export function* listBinlogRows(text: string, reading: Reading): Generator<DroppedRow> {
  let tables = reading.tables;
  for (const transaction of text.split(/^#\d{6} [ \d:]+ server id .*\tGTID (?=\d)/m).slice(1)) {
    const [, server, sequence] = /^\d+-(\d+)-(\d+)/.exec(transaction)!;
    const isOpen = /^START TRANSACTION$/m.test(transaction) && !/^COMMIT\n?\/\*!\*\/;$/m.test(transaction);
    if (isOpen || !reading.isDropped(Number(server), Number(sequence))) continue;
    for (const event of transaction.split(/^# at \d+\n/m).slice(1)) {
      const sql = readStatement(event);
      if (sql === null) yield* listEventRows(event, { ...reading, tables });
      else if (!/^(?:COMMIT$|SAVEPOINT |\/\* n\d+ becomes the leader)/.test(sql)) {
        yield { action: 'statement', table: null, values: { sql } };
        // The names of the new leader may not fit the columns of this table any more.
        if (/\b(?:ALTER|DROP|RENAME|REPLACE)\s+TABLE\b/i.test(sql))
          tables = new Map([...tables].filter(([name]) => !sql.includes(name.slice(name.indexOf('.') + 1))));
      }
    }
  }
}

/** The lines that prepare the session end with the delimiter, and a statement has it on a line of its own. */
function readStatement(event: string): string | null {
  return /^.*\tQuery\w*\t.*\n(?:.+\/\*!\*\/;\n)*([^]*?)\n\/\*!\*\/;/.exec(event)?.[1] ?? null;
}

function* listEventRows(event: string, { tables, main }: Reading): Generator<DroppedRow> {
  for (const row of event.split(/^### (?=INSERT|UPDATE|DELETE)/m).slice(1)) {
    const [, action, database, table] = /^(\w+)[ A-Z]*`(.*?)`\.`(.*)`/.exec(row)!;
    const columns = tables.get(`${database}.${table}`);
    // An update lists each column twice, and the new value comes last.
    const cells = new Map(
      [...row.matchAll(/^### {3}@(\d+)=([^\n]*)/gm)].map(([, number, text]) => {
        const { name = `@${number}`, type = '' } = columns?.[Number(number) - 1] ?? {};
        return [name, readValue(text!.trim(), type)];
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

/** Undefined for bytes that are no text. */
function readValue(text: string, type: string): string | null | undefined {
  if (text === 'NULL') return null;
  if (text.includes('\uFFFD') || /^(?:uuid|inet|set\()/.test(type)) return undefined;
  if (type === 'date') return text.slice(1, -1).replaceAll(':', '-');
  if (text.startsWith("'"))
    return text
      .slice(1, -1)
      .replaceAll(/\\x([\da-f]{2})/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)));
  const [signed, unsigned = signed] = text.split(/ \(|\)/);
  if (type.startsWith('enum('))
    return type
      .match(/'(?:[^']|'')*'/g)
      ?.[Number(unsigned) - 1]?.slice(1, -1)
      .replaceAll("''", "'");
  if (type.startsWith('timestamp'))
    return text.replace(/^\d+/, (seconds) =>
      new Date(1000 * Number(seconds)).toISOString().slice(0, 19).replace('T', ' '),
    );
  return type.includes('unsigned') ? unsigned : signed;
}
