import type { NodeView } from '../../../model/snapshot.ts';
import { Canvas, centred } from '../canvas.ts';
import { beside, type Line, type Paint, type Span } from '../line.ts';
import { lateWord, signOf } from '../node-words.ts';
import type { Scene, Size } from '../scene.ts';
import { body, type View } from '../view.ts';
import { faultLines } from './faults.ts';
import { groupLine } from './groups.ts';

/** The largest number of nodes in a drawing. More nodes are listed by group, because their labels would overlap. */
const mostDrawn = 16;
/** The largest number of groups that are drawn side by side. */
const mostParts = 3;
/**
 * The largest number of nodes with a line between each pair. With more nodes, only the links of the leader and the
 * links that are cut have a line.
 */
const mostMeshed = 6;

/**
 * Draws the nodes in a circle. Links are dotted, and links that are cut have crosses. If many nodes are cut into
 * groups, each group has its own circle.
 */
export const mapView: View = (scene, { columns, rows }) => {
  const { snapshot } = scene;
  const faults = faultLines(scene, columns).slice(0, 4);
  const gaps = snapshot.health.shards[0]!.findings.filter(({ kind }) => kind === 'no-path')
    .slice(0, 2)
    .map(({ text }): Line => [['caution', text]]);
  const below: Line[] = [
    [],
    ...(gaps.length === 0 || scene.wires.groups.length > 1 ? [groupLine(scene)] : []),
    ...gaps,
    ...faults,
  ];
  const room = rows - below.length;
  if (snapshot.nodes.length > mostDrawn || room < 7)
    return body([...listed(scene, columns), ...below].slice(0, rows));
  const { groups } = scene.wires;
  const isInParts = snapshot.nodes.length > mostMeshed && groups.length > 1 && groups.length <= mostParts;
  const draw = isInParts ? inParts : whole;
  return body([...draw(scene, { columns, rows: room }), ...below]);
};

function whole(scene: Scene, size: Size): readonly Line[] {
  return drawn(scene, scene.snapshot.nodes, size);
}

/** Draws one wall between two groups, because a line for each link that is cut would make the drawing unreadable. */
function inParts(scene: Scene, { columns, rows }: Size): readonly Line[] {
  const { wires, glyphs, snapshot } = scene;
  const wall: Span = ['bad', ` ${glyphs.cut}`];
  const least = 18;
  const room = columns - 6 * (wires.groups.length - 1) - least * wires.groups.length;
  let all: readonly Line[] = [];
  let used = 0;
  for (const [i, group] of wires.groups.entries()) {
    const width = least + Math.max(0, Math.floor((room * group.length) / snapshot.nodes.length));
    const nodes = snapshot.nodes.filter(({ id }) => group.includes(id));
    const part = drawn(scene, nodes, { columns: width, rows });
    all =
      i === 0
        ? part
        : beside(
            all,
            used,
            part.map((line): Line => [wall, '  ', ...line]),
            glyphs.more,
          );
    used += i === 0 ? width : width + 6;
  }
  return all;
}

function drawn(scene: Scene, nodes: readonly NodeView[], { columns, rows }: Size): readonly Line[] {
  const { glyphs, snapshot } = scene;
  const { writers } = snapshot.health.shards[0]!;
  const { regional } = scene.kind.rules;
  const canvas = new Canvas(columns, rows);
  const labels = nodes.map((node) => labelOf(node, scene));
  const widest = Math.max(...labels.map(({ text }) => text.length));
  // A character is twice as high as it is wide.
  const high = Math.floor((rows - 1) / 2);
  const wide = Math.max(0, Math.min(Math.floor((columns - widest) / 2), high * 4));
  const [cx, cy] = [Math.floor(columns / 2), Math.floor(rows / 2)];
  const centres = nodes.map((_, i): readonly [number, number] => {
    if (nodes.length === 1) return [cx, cy];
    const angle = (2 * Math.PI * i) / nodes.length - Math.PI / 2;
    return [Math.round(cx + wide * Math.cos(angle)), Math.round(cy + high * Math.sin(angle))];
  });
  for (const kind of ['down', 'passes', 'cut'] as const) {
    for (const [i, a] of nodes.entries()) {
      for (const [j, b] of nodes.entries()) {
        if (j <= i || wireBetween(a, b, scene) !== kind) continue;
        const flows = [
          [i, j],
          [j, i],
        ].filter(([from, to]) => regional?.sendsTo(snapshot, nodes[from!]!.id, nodes[to!]!.id));
        if (regional !== undefined && flows.length === 0) continue;
        const isMain =
          flows.length > 0 ||
          nodes.length <= mostMeshed ||
          (writers.length === 1 && (a.id === writers[0] || b.id === writers[0]));
        if (kind === 'passes' && isMain) canvas.line(centres[i]!, centres[j]!, glyphs.dot, 'dim', 2);
        if (kind === 'cut') canvas.line(centres[i]!, centres[j]!, glyphs.cut, 'bad', 4);
        if (kind === 'down' && flows.length > 0) canvas.line(centres[i]!, centres[j]!, glyphs.cut, 'dim', 4);
        if (flows.length === 1) drawArrow(canvas, centres[flows[0]![0]!]!, centres[flows[0]![1]!]!);
      }
    }
  }
  for (const [i, { text, paint }] of labels.entries()) {
    const [x, y] = centres[i]!;
    canvas.text(centred(x, text, columns), y, text, paint);
  }
  return canvas.lines();
}

/** Marks the middle of a line on which data flow in only one direction. */
function drawArrow(
  canvas: Canvas,
  [x, y]: readonly [number, number],
  [toX, toY]: readonly [number, number],
): void {
  const [right, down] = [toX - x, toY - y];
  const signs =
    Math.abs(right) > 2 * Math.abs(down) ? (['<', '>', right] as const) : (['^', 'v', down] as const);
  canvas.text(Math.round(x + right / 2), Math.round(y + down / 2), signs[signs[2] > 0 ? 1 : 0], 'bold');
}

/** `cut`: also if only one direction is cut. `down`: only edges of a topology are drawn. */
function wireBetween(a: NodeView, b: NodeView, { wires }: Scene): 'passes' | 'cut' | 'down' {
  if (wires.cutBy(a.id, b.id).length + wires.cutBy(b.id, a.id).length > 0) return 'cut';
  const isDown = ({ state }: NodeView): boolean => state === 'killed' || state === 'stopped';
  return isDown(a) || isDown(b) ? 'down' : 'passes';
}

function labelOf(node: NodeView, scene: Scene): { readonly text: string; readonly paint: Paint | null } {
  const sign = signOf(node, scene);
  const isSelected = node.id === scene.state.selected;
  const mark = isSelected ? scene.glyphs.selected : '';
  const region = node.region !== null && scene.kind.rules.regional !== undefined ? ` ${node.region}` : '';
  const text = `${mark}[${typeof sign === 'string' ? sign : sign[1]} ${node.id}${region}${lateWord(node)}]`;
  return { text, paint: isSelected ? 'bold' : typeof sign === 'string' ? null : sign[0] };
}

function listed(scene: Scene, columns: number): readonly Line[] {
  const { wires, snapshot } = scene;
  return wires.groups.flatMap((group, i): Line[] => {
    const nodes = snapshot.nodes.filter(({ id }) => group.includes(id));
    const labels = nodes.map((node) => labelOf(node, scene));
    const cell = Math.max(...labels.map(({ text }) => text.length)) + 1;
    const perLine = Math.max(1, Math.floor(columns / cell));
    const lines: Line[] = [];
    for (let at = 0; at < labels.length; at += perLine) {
      lines.push(
        labels.slice(at, at + perLine).map(({ text, paint }): Span => {
          const padded = text.padEnd(cell);
          return paint === null ? padded : [paint, padded];
        }),
      );
    }
    return [...(i === 0 ? [] : [[]]), ...lines];
  });
}
