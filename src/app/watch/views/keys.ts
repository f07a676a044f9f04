import type { KeyDiff, NodeResult } from '../../../cluster/client/diff-cluster.ts';
import { compareText, count, someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import { countDifferences, describeReference } from '../../text/diff-text.ts';
import { safe, type Line, type Span } from '../../text/line.ts';
import { listOperations } from '../replay/operations.ts';
import type { Scene } from '../scene.ts';
import { passes } from '../selection.ts';
import { tableLines, type Column } from '../table.ts';
import { body, scrolled, type View, type ViewBody } from '../view.ts';
import { conflictLines } from './conflicts.ts';
import { formatSiblings, listEqualKeys } from './equal-keys.ts';
import { placedLines } from './placed-keys.ts';
import { rule } from './rule.ts';

/** A key that differs between nodes: its value on the reference node, and the nodes with another value. */
interface Row {
  readonly key: string;
  readonly reference: KeyDiff['reference'];
  readonly nodes: ReadonlyMap<NodeId, KeyDiff>;
}

/** The smallest width of a value, in characters. */
const minCellWidth = 8;
/** The largest number of lines about nodes above the keys. */
const maxStates = 4;
const maxConflicts = 200;

const tablesDiffer: Line = [['caution', 'tables differ: the command diff shows the rows']];

/** The keys that differ between nodes, and whether the difference will disappear by itself. Equal keys follow. */
const differencesView: View = (scene, { columns, rows }) => {
  const { diff, glyphs, state } = scene;
  if (diff.kind === 'none') return body([[['dim', 'reading the data of the nodes …']]]);
  if (diff.kind === 'failed') return body([[['bad', `the nodes could not be read: ${diff.reason}`]]]);
  const { reference, nodes, placed } = diff.diff;
  if (reference === null)
    return body([
      [
        [
          'bad',
          `${scene.kind.engine.printsStatus ? 'no node has printed its values' : 'no node can be read'}, so there is nothing to compare`,
        ],
      ],
    ]);
  const head: Line[] = [
    [['dim', `compared with ${reference.about}: ${describeReference(reference)}`]],
    ...statesOf(nodes.filter(({ node }) => node !== reference.node)),
    ...(nodes.some((node) => node.state !== 'unknown' && (node.tables?.length ?? 0) > 0)
      ? [tablesDiffer]
      : []),
    [],
  ];
  const all = rowsOf(nodes).filter(({ key }) => passes(state.filter, key));
  const table = (lines: readonly Line[]): ViewBody => {
    const shown = scrolled(
      [...lines.slice(1), ...listEqualKeys(diff.diff, scene, columns)],
      rows - head.length - 1,
      state.scroll,
    );
    return body([...head, lines[0]!, ...shown.lines].slice(0, rows), shown.note, shown.scrollMax);
  };
  const placedKeys = (placed ?? []).filter(({ key }) => passes(state.filter, key));
  if (placedKeys.length > 0) return table(placedLines(placedKeys, scene));
  if (all.length === 0) {
    const why =
      state.filter === ''
        ? 'no key differs between the nodes that answer'
        : 'no key that differs contains this text';
    return table([[['dim', why]]]);
  }
  const alike = alikeOf(nodes);
  const shown = alike.slice(0, Math.max(1, Math.floor((columns - 40) / (minCellWidth + 2)) - 1));
  const hidden = alike.slice(shown.length).flat();
  if (hidden.length > 0) {
    head.splice(-1, 0, [['caution', `no space for the values of ${someOf(hidden)}`]]);
  }
  return table(tableLines(columnsFor(scene, shown, reference.name, columns), all, glyphs.more));
};

/** If there are conflicts, they follow the differences, and both scroll together. */
export const keysView: View = (scene, size) => {
  const { diff, state, glyphs, replay } = scene;
  if (replay !== undefined) return listOperations(scene, replay, size);
  const conflicts = (diff.kind === 'read' ? (diff.diff.conflicts ?? []) : []).filter(({ key }) =>
    passes(state.filter, key),
  );
  if (conflicts.length === 0) return differencesView(scene, size);
  const above = differencesView(
    { ...scene, state: { ...state, scroll: 0 } },
    { ...size, rows: Math.ceil(size.rows / 2) },
  );
  const title = rule(`${count(conflicts.length, 'conflict')}, the newest first`, size.columns, glyphs);
  const lines = [
    ...above.lines,
    [['dim', above.note]] satisfies Line,
    title,
    ...conflictLines(conflicts.slice(0, maxConflicts), scene, size.columns),
  ];
  return scrolled(lines, size.rows, state.scroll);
};

function rowsOf(nodes: readonly NodeResult[]): readonly Row[] {
  const rows = new Map<string, Row>();
  for (const node of nodes) {
    if (node.state === 'unknown') continue;
    for (const key of node.keys) {
      const before = rows.get(key.key)?.nodes ?? new Map<NodeId, KeyDiff>();
      rows.set(key.key, {
        key: key.key,
        reference: key.reference,
        nodes: new Map([...before, [node.node, key]]),
      });
    }
  }
  const isDiverged = ({ nodes: of }: Row): boolean =>
    [...of.values()].some(({ state }) => state === 'diverged');
  return [...rows.values()].toSorted(
    (a, b) => Number(isDiverged(b)) - Number(isDiverged(a)) || compareText(a.key, b.key),
  );
}

/** The nodes that differ from the reference, in groups with the same contents. */
function alikeOf(nodes: readonly NodeResult[]): readonly (readonly NodeId[])[] {
  const alike = new Map<string, NodeId[]>();
  for (const node of nodes) {
    if (node.state === 'unknown' || node.keys.length === 0) continue;
    const held = JSON.stringify(node.keys.map(({ key, state, node: value }) => [key, state, value]));
    alike.getOrInsert(held, []).push(node.node);
  }
  return [...alike.values()];
}

function columnsFor(
  scene: Scene,
  nodes: readonly (readonly NodeId[])[],
  reference: string,
  width: number,
): readonly Column<Row>[] {
  const cells = nodes.length + 2;
  const each = Math.max(minCellWidth, Math.min(28, Math.floor((width - 26) / cells) - 2));
  const value = (text: KeyDiff['node']): string => formatSiblings(text, each, scene);
  return [
    {
      title: 'key',
      width: each + 6,
      cell: ({ key }): Span => ['bold', safe(key === '' ? '""' : key, scene.ascii)],
    },
    { title: reference, width: each, cell: (row): Span => value(row.reference) },
    ...nodes.map((ids): Column<Row> => ({
      title: ids.length <= 2 ? ids.join(' ') : `${ids[0]!} +${ids.length - 1}`,
      width: each,
      cell: ({ nodes: of }): Span => {
        const differs = of.get(ids[0]!);
        if (differs === undefined) return ['dim', '='];
        return [differs.state === 'diverged' ? 'bad' : 'caution', value(differs.node)];
      },
    })),
    { title: 'why', cell: (row) => verdictOf(row) },
  ];
}

function verdictOf({ nodes }: Row): Span {
  const all = [...nodes.values()];
  if (all.some(({ state }) => state === 'diverged')) return ['bad', 'DIVERGED'];
  if (all.some(({ willConflict }) => willConflict)) return ['caution', 'will conflict'];
  const changedAt = all.find((one) => one.changedAt !== null)?.changedAt;
  return ['caution', changedAt === undefined ? 'behind' : `behind ${changedAt}`];
}

/** The results of the comparison, the worst first. Nodes with the same result share a line. */
function statesOf(nodes: readonly NodeResult[]): readonly Line[] {
  const said = new Map<string, { readonly span: Exclude<Span, string>; readonly ids: NodeId[] }>();
  for (const node of nodes) {
    const span = stateOf(node);
    said.getOrInsert(span[1], { span, ids: [] }).ids.push(node.node);
  }
  const order = ['bad', 'caution', 'dim', 'good'];
  const all = [...said.values()].toSorted((a, b) => order.indexOf(a.span[0]) - order.indexOf(b.span[0]));
  const shown = all.length <= maxStates ? all : all.slice(0, maxStates - 1);
  const others = all.slice(shown.length).flatMap(({ ids }) => ids);
  return [
    ...shown.map(({ span, ids }): Line => [`${ids.join(' ')} `, span]),
    ...(others.length === 0 ? [] : [[`${someOf(others)} `, ['dim', 'have other differences'] as const]]),
  ];
}

function stateOf(node: NodeResult): Exclude<Span, string> {
  const { state } = node;
  if (state === 'unknown') return ['dim', `not known: ${node.reason}`];
  if (state === 'equal') return ['good', 'equal'];
  const what = node.forked
    ? `${state.toUpperCase()}, its log forked`
    : state === 'diverged'
      ? 'DIVERGED'
      : state;
  const differing = countDifferences(node) === '' ? '' : ` (${countDifferences(node)})`;
  return [
    state === 'diverged' ? 'bad' : 'caution',
    `${what}${node.at === null ? '' : ` at ${formatPosition(node.at)}`}${differing}`,
  ];
}
