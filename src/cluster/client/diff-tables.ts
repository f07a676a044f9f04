import { compareText } from '../../lib/text.ts';
import type { Row } from '../../replication/entry.ts';
import type { TableDiff } from './diff-cluster.ts';
import type { TableShape } from '../../replication/sql/tables.ts';

export interface TableRows extends TableShape {
  readonly rows: readonly Row[];
}

export interface ComparedTables {
  readonly tables: readonly TableRows[];
  readonly objects: readonly string[];
}

const noRow = { key: null, columns: [], reference: null, node: null } as const;

/**
 * The differences between the tables of a node and those of the reference. Values are compared here and not by SQLite,
 * for which 1 equals 1.0, and 'a' may equal 'A'.
 */
export function diffTables(reference: ComparedTables, node: ComparedTables): readonly TableDiff[] {
  const namesOf = ({ tables }: ComparedTables): readonly string[] => tables.map(({ name }) => name);
  const inBoth = reference.tables.flatMap((expected) => {
    const found = node.tables.find(({ name }) => name === expected.name);
    return found === undefined ? [] : diffTable(expected, found);
  });
  return [
    ...diffNames(namesOf(reference), namesOf(node)).map(({ side, name }): TableDiff => ({
      table: name,
      kind: `${side}-table`,
      ...noRow,
    })),
    ...diffNames(reference.objects, node.objects).map(({ side, name }): TableDiff => ({
      table: name,
      kind: `${side}-object`,
      ...noRow,
    })),
    ...inBoth,
  ];
}

function diffNames(expected: readonly string[], found: readonly string[]) {
  return [
    ...expected.filter((name) => !found.includes(name)).map((name) => ({ side: 'missing', name }) as const),
    ...found.filter((name) => !expected.includes(name)).map((name) => ({ side: 'extra', name }) as const),
  ];
}

function diffTable(expected: TableRows, found: TableRows): readonly TableDiff[] {
  const { name: table } = expected;
  const shared = expected.columns.filter((column) => found.columns.includes(column));
  const hasSameKey = JSON.stringify(expected.key) === JSON.stringify(found.key);
  const key = hasSameKey ? expected.key : [];
  const unequal = pairRows(expected.rows, found.rows, shared);
  const { pairs, missing, extra } =
    key.length === 0 ? { ...unequal, pairs: [] } : pairRows(unequal.missing, unequal.extra, key);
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

/** Each value has exactly one form in JSON. */
function identify(row: Row, columns: readonly string[]): string {
  return JSON.stringify(columns.map((column) => row[column]));
}

function pick(row: Row, columns: readonly string[]): Row {
  return Object.fromEntries(columns.map((column) => [column, row[column] ?? null]));
}
