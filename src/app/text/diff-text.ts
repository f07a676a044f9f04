import type {
  ClusterDiff,
  KeyDiff,
  NodeDiff,
  NodeResult,
  TableDiff,
} from '../../cluster/client/diff-cluster.ts';
import { positionView } from '../../replication/log/position-view.ts';
import { formatPosition } from '../../replication/log/position.ts';
import { count } from '../../lib/text.ts';
import { quoted } from './quoted.ts';
import type { Style } from '../../lib/style.ts';
import { table, type TableCell } from './table.ts';
import type { Row } from '../../replication/log/entry.ts';
import { formatLiteral } from './sql-text.ts';
import { shortenToCells } from '../../lib/cells.ts';
import { escapeControls } from '../../lib/controls.ts';

const shownCells = 60;

/**
 * With one shard, its differences are those of the cluster. With several, `shards` contains the differences of each.
 */
export function diffsJson(diffs: readonly ClusterDiff[], limit: number) {
  const all = diffs.map((diff, shard) => ({ shard, ...diffJson(diff, limit) }));
  if (diffs.length === 1) return diffJson(diffs[0]!, limit);
  return { state: worstState(diffs.flatMap(({ nodes }) => nodes)), shards: all };
}

export function diffsText(diffs: readonly ClusterDiff[], limit: number, style: Style): string {
  return diffs
    .map((diff, shard) => {
      const text = diffText(diff, limit, style);
      return diffs.length === 1 ? text : `shard ${shard}: ${text}`;
    })
    .join('\n\n');
}

/** The likely cause of a divergence under these options; empty if they suggest none. */
export function explainDivergence(options: Readonly<Record<string, string>>): string {
  if (options['log'] !== 'statement') return '';
  return 'Under a statement log, each node runs the statements again and can get other results. With --log logical, the leader sends the rows.';
}

/** The state of a cluster is the worst state of its nodes. */
export function worstState(nodes: readonly NodeResult[]): NodeResult['state'] {
  const states = nodes.map(({ state }) => state);
  return (['diverged', 'unknown', 'behind'] as const).find((state) => states.includes(state)) ?? 'equal';
}

export function diffJson({ reference, nodes }: ClusterDiff, limit: number) {
  return {
    state: worstState(nodes),
    reference: reference === null ? null : referenceJson(reference),
    nodes: nodes.map((node) =>
      node.state === 'unknown'
        ? {
            node: node.node,
            state: node.state,
            reason: node.reason,
            at: null,
            keys: null,
            differing: null,
            differences: [],
          }
        : {
            node: node.node,
            state: node.state,
            reason: node.forked ? 'forked' : null,
            at: node.at === null ? null : positionView(node.at),
            keys: node.size,
            differing: node.keys.length,
            differences: node.keys.slice(0, limit),
            ...(node.tables && {
              tables: { differing: countInTables(node), differences: node.tables.slice(0, limit) },
            }),
            ...(node.errant !== undefined && { errant: node.errant }),
            ...(node.mayHaveDiverged && { mayHaveDiverged: true }),
          },
    ),
  };
}

function referenceJson({ node, at, keys, leads, tables, scope }: NonNullable<ClusterDiff['reference']>) {
  return {
    node,
    at: at === null ? null : positionView(at),
    keys,
    leads,
    ...(tables && { tables }),
    ...(scope !== undefined && { scope }),
  };
}

const paints = { equal: 'good', behind: 'caution', diverged: 'bad', unknown: 'caution' } as const;

export function diffText({ reference, nodes }: ClusterDiff, limit: number, style: Style): string {
  const state = worstState(nodes);
  const against =
    reference === null
      ? 'no node can be read'
      : `compared with ${reference.about}, ${describeReference(reference)}${reference.scope === undefined ? '' : `; only ${reference.scope} counts`}`;
  const hasPositions = reference?.at !== null;
  const rows = nodes.map((node): TableCell[] => [
    { text: node.node, paint: 'bold' },
    { text: node.state, paint: paints[node.state] },
    ...(hasPositions ? [node.state === 'unknown' || node.at === null ? '?' : formatPosition(node.at)] : []),
    node.state === 'unknown' ? '?' : String(node.size),
    node.state === 'unknown' ? node.reason : differenceText(node),
  ]);
  const parts = [
    `${style[paints[state]](state)}  ${style.dim(against)}`,
    table(['NODE', 'STATE', ...(hasPositions ? ['AT'] : []), 'KEYS', 'DIFFERENCES'], rows, style, [
      hasPositions ? 3 : 2,
    ]),
  ];
  const keys = nodes.flatMap((node) => (node.state === 'unknown' ? [] : keyRows(node, limit)));
  if (keys.length > 0)
    parts.push(
      table(['NODE', 'KEY', 'WHY', referenceTitle(reference), 'NODE HAS', 'CHANGED AT'], keys, style),
    );
  parts.push(...tabulateTableDiffs(nodes, { limit, reference: referenceTitle(reference) }, style));
  return parts.join('\n\n');
}

function referenceTitle(reference: ClusterDiff['reference']): string {
  if (reference?.leads === true) return 'LEADER HAS';
  return reference?.node == null ? 'MERGED' : `${reference.node} HAS`;
}

/** `3 keys, 12 rows in 2 tables`. */
export function describeReference({ keys, tables }: NonNullable<ClusterDiff['reference']>): string {
  if (tables === undefined) return count(keys, 'key');
  const part = tables.publish === null ? '' : `; only the published part counts (${tables.publish})`;
  const rows = `${count(tables.rows, 'row')} in ${count(tables.count, 'table')}${part}`;
  return keys === 0 ? rows : `${count(keys, 'key')}, ${rows}`;
}

/** `2 keys, 1 difference in tables`; empty if nothing differs. */
export function countDifferences(node: NodeDiff): string {
  const [{ keys }, total] = [node, countInTables(node)];
  const inTables = total === 0 ? [] : [`${count(total, 'difference')} in tables`];
  return [...(keys.length === 0 ? [] : [count(keys.length, 'key')]), ...inTables].join(', ');
}

function countInTables({ tables = [], omitted = 0 }: NodeDiff): number {
  return tables.length + omitted;
}

function differenceText(node: NodeDiff): string {
  const found = countDifferences(node);
  if (node.forked)
    return `${found || '0 keys'}; its log has entries that the leader lacks${node.errant === undefined ? '' : `: ${node.errant}`}`;
  if (found === '') return node.state === 'behind' ? 'none, but the node lacks entries' : 'none';
  if (node.hasHalted) return `${found}; it has halted`;
  return node.mayHaveDiverged && node.state === 'behind'
    ? `${found}; compare again when it has caught up`
    : found;
}

function keyRows({ node, keys }: Exclude<NodeResult, { state: 'unknown' }>, limit: number): TableCell[][] {
  const rows = keys
    .slice(0, limit)
    .map((key): TableCell[] => [
      { text: node, paint: 'bold' },
      key.key,
      { text: key.willConflict ? 'will conflict' : key.state, paint: paints[key.state] },
      shown(key.reference),
      shown(key.node),
      key.changedAt ?? '-',
    ]);
  const more = keys.length - limit;
  return more > 0 ? [...rows, [node, { text: `and ${more} more`, paint: 'dim' }, '', '', '', '']] : rows;
}

function shown(value: KeyDiff['node']): string {
  return value === null
    ? 'none'
    : [value]
        .flat()
        .map((one) => quoted(one))
        .join(' ');
}

/** The differences in tables, with at most `limit` for each node. Empty if there are none. */
function tabulateTableDiffs(
  nodes: readonly NodeResult[],
  { limit, reference }: { readonly limit: number; readonly reference: string },
  style: Style,
): readonly string[] {
  const rows = nodes.flatMap((result): TableCell[][] => {
    if (result.state === 'unknown') return [];
    const first = (result.tables ?? []).slice(0, limit).flatMap(describeDiff);
    const rest = countInTables(result) - limit;
    const more = rest > 0 ? [[`and ${rest} more`]] : [];
    return [...first, ...more].map((cells) => [{ text: result.node, paint: 'bold' }, ...cells]);
  });
  const head = ['NODE', 'TABLE', 'KEY', 'COLUMN', reference, 'NODE HAS'];
  return rows.length === 0 ? [] : [table(head, rows, style)];
}

/** One line for each column whose values differ, or one line for another difference. */
function describeDiff({ table: name, kind, key, columns, reference, node }: TableDiff): readonly string[][] {
  const line = (column: string, ...sides: readonly string[]): string[] =>
    [name, key === null ? '-' : describeRow(key), column, ...sides].map((cell) =>
      shortenToCells(escapeControls(cell), shownCells),
    );
  if (kind === 'values')
    return columns.map((column) =>
      line(column, formatLiteral(reference![column]!), formatLiteral(node![column]!)),
    );
  if (kind === 'definition') {
    // These texts are not shortened, because they may differ only at their ends.
    const texts = [reference, node].map(
      (one) => (one?.['definition'] as string | undefined) ?? 'no such definition',
    );
    return [[...line(columns[0] ?? '-'), ...texts.map((text) => escapeControls(text))]];
  }
  if (kind === 'primary-key')
    return [line(columns.join(', ') || '-', 'another primary key', 'this primary key')];
  const [side, noun] = kind.split('-');
  const row = reference ?? node;
  const sides = [row === null ? `the ${noun}` : describeRow(row), `no such ${noun}`];
  return [line(noun === 'column' ? columns[0]! : '-', ...(side === 'missing' ? sides : sides.toReversed()))];
}

function describeRow(row: Row): string {
  return Object.entries(row)
    .map(([column, value]) => `${column}=${formatLiteral(value)}`)
    .join(' ');
}
