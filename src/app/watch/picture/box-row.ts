import type { NodeId } from '../../../replication/node-id.ts';
import type { SeenOperation } from '../observe/observation.ts';
import { widthOf } from '../../text/line.ts';
import type { PictureStory, StoryKey, StoryNode } from './story.ts';
import { showText, showSiblings } from './words.ts';

/** The nodes that get a box, side by side. */
export interface BoxRow {
  readonly boxes: readonly { readonly node: StoryNode; readonly x: number }[];
  /** The width of each box, with its frame. */
  readonly width: number;
  readonly gap: number;
  /** The blanks between the frame and the text. */
  readonly padding: number;
  /** The width of the names of the rows: the keys, and `log`. */
  readonly labelWidth: number;
  /** The names of the rows stand once, left of the boxes, because they would leave the values too little room. */
  readonly hasMargin: boolean;
}

const boxWidths = { min: 16, usual: 24, max: 38 } as const;

/** All nodes if they fit. Otherwise the leaders, the nodes that clients just used, and one of each kind of trouble. */
export function chooseBoxed(
  story: PictureStory,
  columns: number,
  operations: readonly SeenOperation[],
): readonly StoryNode[] {
  const { nodes, selected, wires, keys, repairs, snapshot } = story;
  if (nodes.length * (boxWidths.min + (hasRegions(story) ? 2 : 0)) <= columns) return nodes;
  const having = (test: (node: StoryNode) => boolean): readonly NodeId[] =>
    nodes.filter(test).map(({ id }) => id);
  const leaders = having(({ leads }) => leads);
  const used = operations.flatMap(({ load, answer }) => (load === null ? (answer?.node ?? []) : []));
  // The keys of a load differ at other nodes in every frame.
  const key = keys.find((one) =>
    operations.some((operation) => operation.load === null && operation.key === one.key),
  );
  const homes = having(({ id }) => key?.copies[id]?.state !== 'elsewhere');
  const first = [selected, ...(leaders.length <= 3 ? leaders : []), ...used.slice(0, 2), repairs[0]?.node];
  const troubles = [
    key?.odd ?? [],
    having(({ view }) => view.state !== 'running' || view.stopped !== null),
    ...wires.groups.toReversed(),
    having(
      ({ id }) =>
        snapshot.links.some(({ to, state }) => to === id && state !== 'ok') && !leaders.includes(id),
    ),
  ];
  for (const ids of troubles) if (!ids.some((id) => first.includes(id))) first.push(ids[0]);
  const all = having(() => true);
  const regions = [...Map.groupBy(nodes, ({ view }) => view.region).values()];
  const inTurn = hasRegions(story) ? [0, 1].flatMap((i) => regions.map((own) => own[i]?.id)) : [];
  const ranked = [...new Set([...first, ...leaders, ...inTurn, ...homes, ...all])].filter((id) =>
    all.includes(id!),
  );
  const chosen = ranked.slice(0, Math.max(1, Math.floor(columns / 20)));
  return nodes.filter(({ id }) => chosen.includes(id));
}

export function hasRegions({ nodes }: PictureStory): boolean {
  return nodes.some(({ view }) => view.region !== null);
}

export function placeBoxes(
  story: PictureStory,
  nodes: readonly StoryNode[],
  keys: readonly StoryKey[],
  columns: number,
): BoxRow {
  const edge = hasRegions(story) ? 1 : 0;
  const gap = edge === 1 || nodes.length * boxWidths.usual <= columns ? 3 : 1;
  const shareOf = (margin: number): number =>
    Math.floor((columns - margin - 2 * edge + gap) / nodes.length) - gap;
  const keyWidth = Math.max(
    story.shards.length > 1 ? 4 : 3,
    ...keys.map(({ key }) => widthOf(showText(key, 24, story))),
  );
  const values = keys.flatMap(({ copies, labels }) =>
    nodes.map(({ id }) =>
      [showSiblings(copies[id]?.values ?? [], 60, story), ...(labels[id] ?? []).slice(0, 1)].join('  '),
    ),
  );
  const valueWidth = Math.max(7, ...values.map((text) => widthOf(text)));
  // The frame, its padding, two blanks after the key, and the mark of a value that differs.
  const needed = keyWidth + valueWidth + 8;
  const hasMargin = nodes.length > 1 && shareOf(0) < Math.max(needed, boxWidths.usual);
  const spare = columns - 2 * edge + gap - nodes.length * (12 + gap) - 1;
  const labelWidth = Math.max(
    3,
    Math.min(keyWidth, hasMargin ? Math.min(spare, Math.floor(columns / 4)) : columns >> 1),
  );
  const margin = hasMargin ? labelWidth + 1 : 0;
  const width = Math.max(6, Math.min(shareOf(margin), Math.max(boxWidths.max, needed)));
  const left =
    margin + Math.max(edge, Math.floor((columns - margin - nodes.length * (width + gap) + gap) / 2));
  const boxes = nodes.map((node, i) => ({ node, x: left + i * (width + gap) }));
  return { boxes, width, gap, padding: width >= boxWidths.min ? 1 : 0, labelWidth, hasMargin };
}
