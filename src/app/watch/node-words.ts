import { wholeUnits } from '../../lib/duration.ts';
import { isClientEndpoint } from '../../model/link-endpoint.ts';
import type { LinkView, NodeView } from '../../model/snapshot.ts';
import { judgeState, type ShownState } from '../text/replica-state.ts';
import { textOfCell, type ReplicaColumn } from '../text/replica-columns.ts';
import type { Cell } from '../../replication/status/observer.ts';
import type { Span } from '../text/line.ts';
import type { Scene } from './scene.ts';

/** The role or state of a node as a sign and a word, because colour alone is not readable for everyone. */
export function roleOf(node: NodeView, { kind, snapshot, glyphs }: Scene): Span {
  return showState(judgeState(node, snapshot, kind, wholeUnits), glyphs);
}

export function showState({ text, paint, sign, isReplaced }: ShownState, glyphs: Scene['glyphs']): Span {
  const words = `${glyphs[sign]} ${text}${isReplaced ? ' OLD' : ''}`;
  return paint === null ? words : [paint, words];
}

/** A short text for a label: the first trouble of the node, or the number of writes that it lacks. */
export function lateWord({ troubles, behind }: NodeView): string {
  const [trouble] = troubles ?? [];
  if (trouble !== undefined) return ` ${trouble}`;
  return (behind ?? 0) > 0 ? ` -${behind}` : '';
}

/**
 * A cell of a column that the replication mode defines. If the node does not answer, some columns show its last value
 * in brackets.
 */
export function cellOf(column: ReplicaColumn, node: NodeView, { history, snapshot }: Scene): Span {
  const leader = snapshot.nodes.find(
    ({ id, role }) => role !== null && id === snapshot.health.shards[0]?.writers[0],
  );
  if (node.role !== null) return spanOf(column.cell(node, leader));
  const last = column.lasts ? history.seen.get(node.id)?.node : undefined;
  return ['dim', last === undefined ? '?' : `(${textOfCell(column.cell(last))})`];
}

function spanOf(cell: Cell): Span {
  return typeof cell === 'string' ? cell : [cell.paint, cell.text];
}

/**
 * Says in a word whether the connection between a node and the leader is cut. Without a single leader, says only
 * whether the node is alone.
 */
export function wireOf({ id, state }: NodeView, { snapshot, wires }: Scene): Span {
  if (state === 'killed' || state === 'stopped') return ['dim', '-'];
  const { writers } = snapshot.health.shards[0]!;
  const [leader] = writers;
  if (leader === undefined || writers.length > 1 || leader === id) {
    const alone =
      wires.groups.some((group) => group.length === 1 && group[0] === id) && wires.groups.length > 1;
    return alone ? ['bad', 'alone'] : ['dim', '-'];
  }
  const hears = wires.cutBy(leader, id).length === 0;
  const isHeard = wires.cutBy(id, leader).length === 0;
  if (hears && isHeard) return ['dim', 'ok'];
  return ['bad', hears ? 'cut out' : isHeard ? 'cut in' : 'cut'];
}

/**
 * True if the messages from `from` to `to` are slow. Nodes send only on connections that they opened themselves. So a
 * fault on one direction slows only that direction, although it affects the connections of both.
 */
export function isSlow({ state, from, to }: LinkView, { wires }: Pick<Scene, 'wires'>): boolean {
  return state === 'slow' && (isClientEndpoint(from) || wires.slowedBy(from, to).length > 0);
}

/** A number of bytes with a unit, in at most three digits. */
export function shortBytes(bytes: number): string {
  if (bytes < 1000) return `${bytes}B`;
  const [value, unit] =
    bytes < 1e6 ? [bytes / 1e3, 'K'] : bytes < 1e9 ? [bytes / 1e6, 'M'] : [bytes / 1e9, 'G'];
  return `${value < 10 ? value.toFixed(1) : Math.round(value)}${unit}`;
}

/** A time since `up` as in the event log: `+12.40s`. */
export function sinceUp(tMs: number): string {
  return `+${(tMs / 1000).toFixed(2)}s`;
}
