import type { LinkView, NodeView, Snapshot } from '../../../model/snapshot.ts';
import { isClientEndpoint, type LinkEndpoint } from '../../../model/link-endpoint.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { fit, widthOf, type Line, type Paint, type Span } from '../../text/line.ts';
import { shortDuration } from '../../../lib/duration.ts';
import { isSlow, shortBytes } from '../node-words.ts';
import type { Scene, Size } from '../scene.ts';
import { passes, windowAround } from '../selection.ts';
import { body, type View } from '../view.ts';
import { faultLines } from './faults.ts';
import { groupLine } from './groups.ts';
import { rule } from './rule.ts';

/** The state of each link, the groups of nodes that still reach each other, and the active faults. */
export const linksView: View = (scene, { columns, rows }) => {
  const { glyphs, wires, snapshot } = scene;
  const faults = faultLines(scene, columns);
  const below: Line[] = [
    [],
    legend(scene),
    groupLine(scene),
    ...wires.oneWay
      .slice(0, 3)
      .map(([from, to]): Line => [['bad', `one direction: ${to} hears nothing from ${from}`]]),
    ...(faults.length === 0
      ? [[['dim', 'no fault is in force'] as const]]
      : [rule('faults', columns, glyphs), ...faults]),
  ];
  const room = Math.max(3, rows - below.length);
  const matrix = matrixLines(scene, { columns, rows: room });
  const senderCount = sendersOf(snapshot).length;
  const part = matrix.length <= senderCount ? `${matrix.length - 1} of ${senderCount} rows` : '';
  return body([...matrix, ...below].slice(0, rows), part);
};

/**
 * A table with a row for each sender and a column for each receiver. Clients only send, so they have only rows, which
 * come last.
 */
export function matrixLines(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const { snapshot, state, glyphs } = scene;
  const to = snapshot.nodes;
  const from = sendersOf(snapshot);
  const names = Math.min(16, Math.max(7, ...from.map((sender) => sender.length + 1)));
  const cell = Math.min(12, Math.max(1, Math.floor((columns - 1 - names) / Math.max(1, to.length))));
  const chosen = from.filter((sender) => state.view !== 'links' || passes(state.filter, sender));
  const shown = windowAround(chosen, rows - 1, Math.max(0, chosen.indexOf(state.selected)));
  const byEnds = new Map(snapshot.links.map((link) => [`${link.from} ${link.to}`, link]));
  const head: Line = [
    ' '.repeat(1 + names),
    ...to.map(({ id }): Span => ['dim', cell < 3 ? fit(id.slice(-1), cell, '') : fit(id, cell, '')]),
  ];
  const line = (sender: LinkEndpoint): Line => [
    sender === state.selected ? ['bold', glyphs.selected] : ' ',
    ['bold', fit(sender, names, glyphs.more)],
    ...to.map((node): Span => {
      const [paint, sign, ...words] = cellOf(scene, sender, node, byEnds.get(`${sender} ${node.id}`));
      // A text that does not fit is left out, because the beginning of a number would be a wrong number.
      const forms = [...words.map((word) => `${sign} ${word}`), ...words.map((word) => `${sign}${word}`)];
      return [paint, fit(forms.find((form) => widthOf(form) < cell) ?? sign, cell, '')];
    }),
  ];
  return [head, ...shown.items.map(line)];
}

/** The nodes, then the clients of each region. */
function sendersOf({ nodes, links: all }: Snapshot): readonly LinkEndpoint[] {
  return [...nodes.map(({ id }) => id), ...new Set(all.map(({ from }) => from).filter(isClientEndpoint))];
}

/** The paint and the sign of a cell, then texts that can follow the sign, the best one first. */
function cellOf(
  scene: Scene,
  from: LinkEndpoint,
  to: NodeView,
  link: LinkView | undefined,
): readonly [Paint, string, ...string[]] {
  const { snapshot, wires, glyphs } = scene;
  if (from === to.id) return ['dim', ' '];
  const isDown = (id: NodeId): boolean =>
    snapshot.nodes.some((node) => node.id === id && (node.state === 'killed' || node.state === 'stopped'));
  const by = wires.cutBy(from, to.id);
  if (by.length > 0) {
    // The nodes of a real engine also send on connections that the receiver has dialled.
    const reverse = snapshot.links.find((one) => one.from === to.id && one.to === from);
    const held = (link?.held.forward ?? 0) + (reverse?.held.back ?? 0);
    const how = link?.state === 'reset' ? ['reset'] : held > 0 ? [shortBytes(held)] : [];
    // Only the view `links` has the legend that explains the number.
    const long = scene.state.view === 'links' ? how.map((word) => `${by[0]} ${word}`) : [];
    return ['bad', glyphs.cut, ...long, by[0]!];
  }
  if (isDown(to.id) || (!isClientEndpoint(from) && isDown(from))) return ['dim', '-'];
  if (link === undefined || !isSlow(link, scene)) {
    const far = (link?.latencyMs ?? 0) > 0 ? [shortDuration(link!.latencyMs)] : [];
    return ['dim', glyphs.dot, ...far];
  }
  const late = link.delayMs > 0 ? [shortDuration(link.delayMs)] : [];
  return ['caution', glyphs.busy, ...late, link.faults[0] ?? ''];
}

function legend({ glyphs, kind }: Scene): Line {
  return [
    ['dim', `from row to column: ${glyphs.dot} ok  `],
    ['caution', `${glyphs.busy} slow`],
    ['dim', '  '],
    ['bad', `${glyphs.cut} cut`],
    ['dim', ` (its fault${kind.engine.cutsDrop ? '' : ', bytes held back'})  - down`],
  ];
}
