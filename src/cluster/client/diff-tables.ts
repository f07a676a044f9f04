/**
 * Lists how the SQL tables of a node differ from those of a reference node. Rows are matched by their primary key:
 *
 *     reference: (1, 'Ann'), (2, 'Eve')    node: (1, 'Bob')    gives `values` for row 1, and `missing-row` for row 2
 *
 * Values are compared here and not by SQLite, for which 1 equals 1.0, and 'a' may equal 'A'.
 */
import { compareText } from '../../lib/text.ts';
import type { Row } from '../../replication/log/entry.ts';
import type { TableDiff } from './diff-cluster.ts';
import type { TableDefinition, TableShape } from '../../replication/sql/tables.ts';

export interface TableRows extends TableShape {
  readonly rows: readonly Row[];
}

export interface ComparedTables {
  readonly tables: readonly TableRows[];
  /** Other objects of the schema, such as `index by_name`. */
  readonly objects: readonly string[];
  /** The SQL text of each column and constraint. */
  readonly definitions?: readonly TableDefinition[] | undefined;
}

const noRow = { key: null, columns: [], reference: null, node: null } as const;

export function diffTables(reference: ComparedTables, node: ComparedTables): readonly TableDiff[] {
  const withinTables = reference.tables.flatMap((expected) => {
    const found = node.tables.find(({ name }) => name === expected.name);
    return found === undefined ? [] : diffTable(expected, found);
  });

  const namesOf = ({ tables }: ComparedTables): readonly string[] => tables.map(({ name }) => name);
  const missingOrExtra: TableDiff[] = [];
  for (const { side, name } of diffNames(namesOf(reference), namesOf(node)))
    missingOrExtra.push({ table: name, kind: `${side}-table`, ...noRow });
  for (const { side, name } of diffNames(reference.objects, node.objects))
    missingOrExtra.push({ table: name, kind: `${side}-object`, ...noRow });

  // A table or a column that only one side has is already a difference, so its definition is not listed again.
  const listed = [...missingOrExtra, ...withinTables.filter(({ kind }) => kind.endsWith('-column'))];
  const definitions = diffDefinitions(reference.definitions ?? [], node.definitions ?? []).filter(
    (definition) => !listed.some((diff) => coversDefinition(diff, definition)),
  );
  return [...missingOrExtra, ...definitions, ...withinTables];
}

/** A difference without columns is about the whole table. */
function coversDefinition(diff: TableDiff, { table, columns: [column] }: TableDiff): boolean {
  return diff.table === table && diff.columns.every((name) => name.toLowerCase() === column?.toLowerCase());
}

function diffDefinitions(
  expected: readonly TableDefinition[],
  found: readonly TableDefinition[],
): readonly TableDiff[] {
  // A column is identified by its name, and a constraint of the table by its text.
  const index = (parts: readonly TableDefinition[]) =>
    new Map(parts.map((part) => [JSON.stringify([part.table, part.column ?? [part.text]]), part]));
  const ofReference = index(expected);
  const ofNode = index(found);
  return [...new Map([...ofReference, ...ofNode])]
    .filter(([id]) => ofReference.get(id)?.text !== ofNode.get(id)?.text)
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([id, { table, column }]) => {
      const [reference = null, node = null] = [ofReference.get(id), ofNode.get(id)].map(
        (part) => part && { definition: part.text },
      );
      return {
        table,
        kind: 'definition',
        key: null,
        columns: column === null ? [] : [column],
        reference,
        node,
      };
    });
}

function diffNames(expected: readonly string[], found: readonly string[]) {
  return [
    ...expected.filter((name) => !found.includes(name)).map((name) => ({ side: 'missing', name }) as const),
    ...found.filter((name) => !expected.includes(name)).map((name) => ({ side: 'extra', name }) as const),
  ];
}

type CommonShape = Pick<TableShape, 'columns' | 'key'> & { readonly hasSameKey: boolean };

/** The columns that both tables have, and their key if it is the same. A key with a generated column does not count, because rows lack it. */
export function findCommonShape(expected: TableShape, found: TableShape): CommonShape {
  const columns = expected.columns.filter((column) => found.columns.includes(column));
  const hasSameKey = JSON.stringify(expected.key) === JSON.stringify(found.key);
  return {
    columns,
    key: hasSameKey && expected.key.every((column) => columns.includes(column)) ? expected.key : [],
    hasSameKey,
  };
}

/** The rows that differ, sorted: `pairs` with the same key, and those that only one side has. */
export function matchRows(
  expected: readonly Row[],
  found: readonly Row[],
  { columns, key }: CommonShape,
): ReturnType<typeof pairRows> {
  // First remove the rows that are equal in all columns, and then pair the rest by their key.
  const unpaired = pairRows(expected, found, columns);
  const order = key.length === 0 ? columns : key;
  const missing = sortRows(unpaired.missing, order);
  const extra = sortRows(unpaired.extra, order);
  return key.length === 0 ? { pairs: [], missing, extra } : pairRows(missing, extra, key);
}

function diffTable(expected: TableRows, found: TableRows): readonly TableDiff[] {
  const { name: table } = expected;
  const shape = findCommonShape(expected, found);
  const { columns: shared, key, hasSameKey } = shape;
  const { pairs, missing, extra } = matchRows(expected.rows, found.rows, shape);
  const describe = (kind: TableDiff['kind'], reference: Row | null, node: Row | null): TableDiff => {
    const differs = (column: string): boolean =>
      reference === null || node === null || identify(reference, [column]) !== identify(node, [column]);
    const columns = shared.filter(differs);
    return {
      table,
      kind,
      key: key.length === 0 ? null : pick((reference ?? node)!, key),
      columns,
      reference: reference && pick(reference, columns),
      node: node && pick(node, columns),
    };
  };
  const rows = [
    ...pairs.map(([reference, node]) => describe('values', reference, node)),
    ...missing.map((row) => describe('missing-row', row, null)),
    ...extra.map((row) => describe('extra-row', null, row)),
  ];
  return [
    ...diffNames(expected.columns, found.columns)
      .toSorted((a, b) => compareText(a.name, b.name))
      .map(({ side, name }): TableDiff => ({ table, kind: `${side}-column`, ...noRow, columns: [name] })),
    ...(hasSameKey ? [] : [{ table, kind: 'primary-key', ...noRow, columns: found.key } as const]),
    ...rows,
  ];
}

/** Pairs rows that agree in `columns`. Each row is in one pair at most, because a table may have it several times. */
function pairRows(expected: readonly Row[], found: readonly Row[], columns: readonly string[]) {
  const unpaired = Map.groupBy(found, (row) => identify(row, columns));
  const pairs: (readonly [Row, Row])[] = [];
  const missing: Row[] = [];
  for (const row of expected) {
    const other = unpaired.get(identify(row, columns))?.pop();
    if (other === undefined) missing.push(row);
    else pairs.push([row, other]);
  }
  return { pairs, missing, extra: [...unpaired.values()].flat() };
}

/** replab sorts by itself, because the order in which a server returns rows depends on its collation and on its files. */
function sortRows(rows: readonly Row[], columns: readonly string[]): Row[] {
  const compareValues = (a: unknown, b: unknown): number =>
    typeof a === 'number' && typeof b === 'number'
      ? a - b
      : compareText(JSON.stringify(a), JSON.stringify(b));
  return rows.toSorted((a, b) =>
    columns.reduce((order, column) => order || compareValues(a[column], b[column]), 0),
  );
}

/** Equal values give equal texts, because each value has exactly one form in JSON. */
function identify(row: Row, columns: readonly string[]): string {
  return JSON.stringify(columns.map((column) => row[column]));
}

function pick(row: Row, columns: readonly string[]): Row {
  return Object.fromEntries(columns.map((column) => [column, row[column] ?? null]));
}
