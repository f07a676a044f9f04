import type { EntryBody, Row, RowChange } from './entry.ts';
import type { NodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';
import type { KeyWriteOp } from '../requests/request.ts';

export type LogKindName = 'logical' | 'statement' | 'wal' | 'trigger';

export interface LogKind {
  /** The contents of its entries, for help pages. */
  readonly ships: string;
  /** Whether its entries say which rows changed, so that other programs can read them. */
  readonly hasRows: boolean;
  /** Whether its entries have the statements, so that each node runs them again. */
  readonly repeatsStatements: boolean;
  /** Whether transactions can overlap, as `--log-order commit` needs. */
  readonly allowsOverlap: boolean;
  /** The entry for a write of keys that has made `changes`. A wal log has none, and uses `Medium.commitPages`. */
  describeKeyWrite?(op: KeyWriteOp, changes: readonly RowChange[]): EntryBody;
}

/** The four kinds of replication log. The first one is the default. */
export const logKinds: Readonly<Record<LogKindName, LogKind>> = {
  logical: {
    ships: 'the changed rows',
    hasRows: true,
    repeatsStatements: false,
    allowsOverlap: true,
    describeKeyWrite: (_, changes) => ({ kind: 'rows', changes }),
  },
  statement: {
    ships: 'the statements',
    hasRows: false,
    repeatsStatements: true,
    allowsOverlap: true,
    describeKeyWrite: (op) => ({ kind: 'operation', op }),
  },
  wal: {
    ships: 'the changed pages of the database file',
    hasRows: false,
    repeatsStatements: false,
    allowsOverlap: false,
  },
  trigger: {
    ships: 'the rows that triggers have copied to a change table',
    hasRows: true,
    repeatsStatements: false,
    allowsOverlap: false,
    describeKeyWrite: (_, changes) => ({
      kind: 'changes',
      changes: changes.map((change) => dropOldValues(change, ['key'])),
    }),
  },
};

/** Keeps only the primary key of the old row. A row without a complete key needs all its values to be found. */
export function dropOldValues(change: RowChange, key: readonly string[]): RowChange {
  const { old } = change;
  if (old === null || key.length === 0 || key.some((column) => old[column] === null)) return change;
  return { ...change, old: Object.fromEntries(key.map((column) => [column, old[column]])) as Row };
}

/** The columns of each published table, in lower case; null stands for all columns of a table. */
export type Publication = ReadonlyMap<string, readonly string[] | null>;

/** How a node writes and reads its log. These options never change during the life of a cluster. */
export interface LogFormat {
  readonly kind: LogKindName;
  /** A statement's entry has the time and the random seed with which it ran, and every node uses these. */
  readonly replacesValues: boolean;
  /** `commit`: other writes run while a transaction is open, and each is logged when it commits. */
  readonly order: 'execution' | 'commit';
  readonly pageSize: number;
  /** Null: all tables are replicated. */
  readonly publication: Publication | null;
}

export const defaultPageSize = 4096;

/** The options must be valid. */
export function readLogFormat(options: ModeOptions, self: NodeId): LogFormat {
  const { publish = 'all' } = options;
  return {
    kind: (options['log'] ?? 'logical') as LogKindName,
    replacesValues: options['replace-values'] === 'on',
    order: options['log-order'] === 'commit' ? 'commit' : 'execution',
    pageSize: pageSizeOf(options['page-size'] ?? '', self),
    publication: publish === 'all' ? null : parsePublication(publish),
  };
}

export const defaultLogFormat: LogFormat = readLogFormat({}, 'n1');

/** Reads `8192`, `n3=8192` or `1024,n3=8192`. */
function pageSizeOf(text: string, node: NodeId): number {
  const items = text.split(',').map((item) => item.split('='));
  const [, sizeForNode] = items.findLast(([name]) => name === node) ?? [];
  const [sizeForAll] = items.findLast((item) => item.length === 1) ?? [];
  return Number(sizeForNode ?? sizeForAll) || defaultPageSize;
}

/** Reads `users.id,users.name,orders`; null if the text has another form. */
export function parsePublication(text: string): Publication | null {
  const tables = new Map<string, readonly string[] | null>();
  for (const item of text.toLowerCase().split(',')) {
    const [, table, column] = /^(\w+)(?:\.(\w+))?$/.exec(item.trim()) ?? [];
    if (table === undefined) return null;
    const known = tables.get(table);
    tables.set(table, column === undefined || known === null ? null : [...(known ?? []), column]);
  }
  return tables;
}
