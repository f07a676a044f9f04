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

/** Compares the data of two servers. A part that either of them could not read is not a difference. */
export function compareContents(
  reference: EngineContents,
  node: EngineContents,
  limit = Infinity,
): ContentsDiff {
  const unread = [...(reference.unread ?? []), ...(node.unread ?? []), ...doubtViews(reference, node)];
  const hidden = new Set(unread.map(({ keys }) => keys));
  const tests = [...hidden].filter((one) => typeof one === 'function');
  const pairs = dropCommon(reference.pairs, node.pairs, { areUnique: true });
  const [expected, found] = [new Map(pairs[0]), new Map(pairs[1])];
  const keys = [...new Set([...expected.keys(), ...found.keys()])]
    .filter(
      (key) => expected.get(key) !== found.get(key) && !hidden.has(key) && !tests.some((hides) => hides(key)),
    )
    .toSorted(compareText)
    .map((key) => ({ key, reference: expected.get(key) ?? null, node: found.get(key) ?? null }));
  const inTables = reference === node ? { tables: [] } : compareTables(reference, node, unread, limit);
  return { keys, ...inTables, doubt: unread.length === 0 ? null : describeUnread(unread) };
}

/** The views that both servers have, and whose texts may differ only because the versions do. */
function doubtViews({ dialect, objects = [] }: EngineContents, node: EngineContents): readonly UnreadPart[] {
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
  const isKnown = (name: string): boolean =>
    unread.every(({ prefix }) => prefix === undefined || !name.startsWith(prefix));
  const rows = new Map<ServerTable, readonly Row[]>();
  let omitted = 0;
  for (const expected of reference.tables) {
    const found = node.tables.find(({ name }) => name === expected.name);
    if (found === undefined || !isKnown(found.name) || unread.some(({ table }) => table === found.name))
      continue;
    const unequal = listUnequalRows(expected, found, limit);
    rows.set(expected, unequal.expected).set(found, unequal.found);
    omitted += unequal.omitted;
  }
  const narrow = ({ tables, objects = [], definitions = [] }: EngineContents): ComparedTables => ({
    objects: objects.filter(isKnown),
    definitions: definitions.filter(({ table }) => isKnown(table)),
    tables: tables.filter(({ name }) => isKnown(name)).map((one) => ({ ...one, rows: rows.get(one) ?? [] })),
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
