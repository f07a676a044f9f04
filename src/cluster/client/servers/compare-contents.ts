/**
 * Lists the keys and table rows in which two database servers differ, for `replab diff`.
 * A part that either server could not read, such as a table without the right to select, is no difference: `doubt` names it.
 */
import { dropCommon } from '../../../lib/paged.ts';
import { compareText } from '../../../lib/text.ts';
import type { Row } from '../../../replication/log/entry.ts';
import type { EngineContents, UnreadPart } from '../../servers/driver.ts';
import type { KeyDiff, TableDiff } from '../diff-cluster.ts';
import { diffTables, type ComparedTables } from '../diff-tables.ts';
import { listUnequalRows, type ServerTable } from './unequal-rows.ts';

export interface ContentsDiff {
  readonly keys: readonly Pick<KeyDiff, 'key' | 'reference' | 'node'>[];
  readonly tables: readonly TableDiff[];
  /** The number of differences in tables past the limit; absent if there are none. */
  readonly omitted?: number;
  /** Names the parts that were not compared, and why; null if there are none. */
  readonly doubt: string | null;
}

const shownParts = 5;

export function compareContents(
  reference: EngineContents,
  node: EngineContents,
  limit = Infinity,
): ContentsDiff {
  const unread = [
    ...(reference.unread ?? []),
    ...(node.unread ?? []),
    ...listIncomparableViews(reference, node),
  ];

  // An unread part names one key, or has a function that matches its keys.
  const unreadKeys = new Set(unread.map(({ keys }) => keys));
  const matchers = [...unreadKeys].filter((keyOrMatcher) => typeof keyOrMatcher === 'function');
  const isUnread = (key: string): boolean => unreadKeys.has(key) || matchers.some((matches) => matches(key));

  const [onlyInReference, onlyInNode] = dropCommon(reference.pairs, node.pairs, { areUnique: true });
  const expected = new Map(onlyInReference);
  const found = new Map(onlyInNode);
  const keys = [...new Set([...expected.keys(), ...found.keys()])]
    .filter((key) => expected.get(key) !== found.get(key) && !isUnread(key))
    .toSorted(compareText)
    .map((key) => ({ key, reference: expected.get(key) ?? null, node: found.get(key) ?? null }));

  const inTables = reference === node ? { tables: [] } : compareTables(reference, node, unread, limit);
  return { keys, ...inTables, doubt: unread.length === 0 ? null : describeUnread(unread) };
}

/** Two server versions may print the same view differently, so a view whose texts differ between them counts as unread. */
function listIncomparableViews(
  { dialect, objects = [] }: EngineContents,
  node: EngineContents,
): readonly UnreadPart[] {
  if (dialect === node.dialect) return [];
  return objects.flatMap((object) => {
    const prefix = /^view .* /.exec(object)?.[0];
    if (prefix === undefined || !node.objects?.some((other) => other.startsWith(prefix) && other !== object))
      return [];
    return [
      { name: prefix.trim(), reason: `${dialect} and ${node.dialect} print views differently`, prefix },
    ];
  });
}

function compareTables(
  reference: EngineContents,
  node: EngineContents,
  unread: readonly UnreadPart[],
  limit: number,
): Pick<ContentsDiff, 'tables' | 'omitted'> {
  const isRead = (name: string): boolean =>
    unread.every(({ prefix }) => prefix === undefined || !name.startsWith(prefix));

  // Only the unequal rows become objects for `diffTables`, which saves memory.
  const rows = new Map<ServerTable, readonly Row[]>();
  let omitted = 0;
  for (const expected of reference.tables) {
    const found = node.tables.find(({ name }) => name === expected.name);
    if (found === undefined || !isRead(found.name) || unread.some(({ table }) => table === found.name))
      continue;
    const unequal = listUnequalRows(expected, found, limit);
    rows.set(expected, unequal.expected).set(found, unequal.found);
    omitted += unequal.omitted;
  }

  const narrow = ({ tables, objects = [], definitions = [] }: EngineContents): ComparedTables => ({
    objects: objects.filter(isRead),
    definitions: definitions.filter(({ table }) => isRead(table)),
    tables: tables
      .filter(({ name }) => isRead(name))
      .map((table) => ({ ...table, rows: rows.get(table) ?? [] })),
  });
  const tables = diffTables(narrow(reference), narrow(node));
  omitted += Math.max(0, tables.length - limit);
  return { tables: tables.slice(0, limit), ...(omitted > 0 && { omitted }) };
}

function describeUnread(unread: readonly UnreadPart[]): string {
  const parts = [...new Map(unread.map((part) => [part.name, part])).values()];
  const shown = parts.slice(0, shownParts);
  const more = parts.length > shownParts ? ` and ${parts.length - shownParts} more` : '';
  const reasons = new Set(shown.map(({ reason }) => reason));
  return `replab cannot compare ${shown.map(({ name }) => name).join(', ')}${more}: ${[...reasons].join('; ')}`;
}
