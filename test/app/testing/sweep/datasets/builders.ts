import type { CommitList } from '../../../../../src/model/commit.ts';
import type { DataKey, DataTable, Dataset } from '../../../../../src/model/dataset.ts';
import type { ColumnValue } from '../../../../../src/replication/log/entry.ts';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';

export const nowMs = 1_800_000_000_000;
export const uuid = (n: number): string => `0000000${n}-aaaa-4aaa-8aaa-aaaaaaaaaaaa`;

/** A column `id` is a serial primary key, and a column `buyer` refers to `users`. */
export function table(name: string, header: string, ...rows: ColumnValue[][]): DataTable {
  const columns = header.split(' ');
  const key = columns.filter((column) => column === 'id');
  const references = columns.includes('buyer') ? [{ column: 'buyer', table: 'users', target: 'id' }] : [];
  return { name, columns, rows, key, serial: key, references };
}

export const text = (name: string, value: string | number): DataKey => ({
  name,
  fields: [['', String(value)]],
});
export const hash = (name: string, fields: Record<string, string>): DataKey => ({
  name,
  fields: Object.entries(fields),
});
export const list = (name: string, ...members: string[]): DataKey => ({
  name,
  members: members.map((one) => [['', one]]),
});

export function data(...parts: (DataTable | DataKey)[]): Dataset {
  const keys = parts.filter((part): part is DataKey => !('rows' in part));
  return {
    tables: parts.filter((part) => 'rows' in part),
    keys,
    unread: [],
    readAtMs: nowMs,
  };
}

export function commits(patterns: string): CommitList {
  const all = patterns
    .split(' ')
    .map((pattern) => ({ pattern, statement: pattern, statements: [], tables: [], node: 'n1' }));
  return { commits: all, unlisted: 0, unread: [] };
}

export function learn(
  first: Dataset,
  { second = first, start = data(), ignore = [] as string[], made = 'a' } = {},
): CleanRuns {
  return new CleanRuns({ start, ends: [first, second], ignore, commits: [commits(made), commits(made)] });
}

export function tell(clean: CleanRuns, ...run: Parameters<CleanRuns['compare']>): string {
  const { verdict, differences } = clean.compare(...run);
  return [verdict, ...differences].join(' | ');
}

export const balance = (amount: number): Dataset => data(table('users', 'id balance', [1, amount], [2, 80]));

export const expiring = (key: DataKey, seconds: number): DataKey => ({
  ...key,
  expiresAtMs: nowMs + seconds * 1000,
});

export const stamp = (seconds: number): string => new Date(nowMs + seconds * 1000).toISOString();

/** Runs with a trap, for clean runs with the commits `a b`. If the commits tell nothing, the trap's effect counts. */
export const trapped = {
  repeated: ['lose-reply', commits('a a b')],
  lacking: ['lose-request', commits('b')],
  usual: ['lose-reply', commits('a b')],
  'lose-reply': ['lose-reply'],
  'lose-request': ['lose-request'],
} as const;
