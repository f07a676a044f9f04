import { dropCommon } from '../../../lib/paged.ts';
import { compareText } from '../../../lib/text.ts';
import type { Row } from '../../../replication/log/entry.ts';
import { nameValues } from '../../../replication/sql/values.ts';
import type { EngineContents, UnreadPart } from '../../servers/driver.ts';
import { pickColumns } from '../../servers/drivers/page-packer.ts';
import type { KeyDiff, TableDiff } from '../diff-cluster.ts';
import { diffTables, type ComparedTables } from '../diff-tables.ts';

export interface ContentsDiff {
  readonly keys: readonly Pick<KeyDiff, 'key' | 'reference' | 'node'>[];
  readonly tables: readonly TableDiff[];
  /** Names the parts that were not compared, and why; null if there are none. */
  readonly doubt: string | null;
}

const shownParts = 5;

/** Compares the data of two servers. A part that either of them could not read is not a difference. */
export function compareContents(reference: EngineContents, node: EngineContents): ContentsDiff {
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
  const tables = reference === node ? [] : compareTables(reference, node, unread);
  return { keys, tables, doubt: unread.length === 0 ? null : describeUnread(unread) };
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
): readonly TableDiff[] {
  const isKnown = (name: string): boolean =>
    unread.every(({ prefix }) => prefix === undefined || !name.startsWith(prefix));
  const rows = new Map<ServerTable, readonly Row[]>();
  for (const expected of reference.tables) {
    const found = node.tables.find(({ name }) => name === expected.name);
    if (found === undefined || !isKnown(found.name) || unread.some(({ table }) => table === found.name))
      continue;
    const [here, there] = listUnequalRows(expected, found);
    rows.set(expected, here!).set(found, there!);
  }
  const narrow = ({ tables, objects = [], definitions = [] }: EngineContents): ComparedTables => ({
    objects: objects.filter(isKnown),
    definitions: definitions.filter(({ table }) => isKnown(table)),
    tables: tables.filter(({ name }) => isKnown(name)).map((one) => ({ ...one, rows: rows.get(one) ?? [] })),
  });
  return diffTables(narrow(reference), narrow(node));
}

type ServerTable = EngineContents['tables'][number];

/** Only the columns that both tables have count. All other rows stay in their pages. */
function listUnequalRows(expected: ServerTable, found: ServerTable): readonly (readonly Row[])[] {
  const shared = expected.columns.filter((column) => found.columns.includes(column));
  const [here, there] = [expected, found].map(({ columns, rows }) =>
    columns.every((column, at) => column === shared[at])
      ? rows
      : pickColumns(
          rows,
          shared.map((column) => columns.indexOf(column)),
        ),
  );
  const areUnique = [expected, found].every(
    ({ key }) => key.length > 0 && key.every((column) => shared.includes(column)),
  );
  return dropCommon(here!, there!, { areUnique }).map((rows) => rows.map((row) => nameValues(shared, row)));
}

function describeUnread(unread: readonly UnreadPart[]): string {
  const parts = [...new Map(unread.map((part) => [part.name, part])).values()];
  const shown = parts.slice(0, shownParts);
  const more = parts.length > shownParts ? ` and ${parts.length - shownParts} more` : '';
  const reasons = new Set(shown.map(({ reason }) => reason));
  return `replab cannot compare ${shown.map(({ name }) => name).join(', ')}${more}: ${[...reasons].join('; ')}`;
}
