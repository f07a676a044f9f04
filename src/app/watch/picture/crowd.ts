import { count } from '../../../lib/text.ts';
import { spanText, widthOf, type Line, type Span } from '../../text/line.ts';
import { countBehind, formatBehind } from './box-lines.ts';
import type { PictureStory, StoryNode } from './story.ts';

/** The nodes without a box: a line for each kind of node, the worst first. With too few `rows`, one line counts them. */
export function describeCrowd(
  story: PictureStory,
  nodes: readonly StoryNode[],
  rows: number,
): readonly Line[] {
  const { glyphs } = story;
  const kinds = [...Map.groupBy(nodes, (node) => spanText(describeKind(node, story))).values()]
    .map((same) => ({ same, kind: describeKind(same[0]!, story) }))
    .toSorted((a, b) => paints.indexOf(a.kind[0]) - paints.indexOf(b.kind[0]));
  const head = ` and ${count(nodes.length, 'more node')}: `;
  if (kinds.length > rows) {
    const counts = kinds.map(({ same, kind }, i): Span => [
      kind[0],
      `${i > 0 ? '; ' : ''}${same.length} ${kind[1]}`,
    ]);
    return rows === 0 ? [] : [[['dim', head], ...counts]];
  }
  return kinds.map(({ same, kind }, i): Line => {
    const furthest = same.toSorted((a, b) => countBehind(b) - countBehind(a))[0]!;
    const lag = `, ${same.length > 1 ? 'up to ' : ''}${formatBehind(furthest)} behind`;
    return [
      ['dim', i === 0 ? head : ' '.repeat(widthOf(head))],
      [kind[0], `${glyphs[same[0]!.state.sign]} ${kind[1]}`],
      ['caution', countBehind(furthest) === 0 ? '' : lag],
      `  ${listRanges(same)}`,
    ];
  });
}

const paints: readonly string[] = ['bad', 'caution', 'good', 'dim'];

function describeKind(
  { id, state, view }: StoryNode,
  { wires, snapshot, keys, news, glyphs, kind }: PictureStory,
): Exclude<Span, string> {
  if (view.role === null) return [state.paint ?? 'dim', view.state === 'running' ? 'silent' : state.text];
  const leader = kind.rules.leader === null ? undefined : snapshot.health.shards[0]!.writers[0];
  const main = wires.groups.find((ids) => leader === undefined || ids.includes(leader));
  const isCut =
    main?.includes(id) === false ||
    (leader !== undefined && leader !== id && wires.cutBy(leader, id).length > 0);
  const differs = keys.some(({ key, odd }) => key === news.at(-1)?.key && odd.includes(id));
  const words = [
    state.text,
    ...(isCut ? ['cut off'] : []),
    ...(differs ? [`${glyphs.differs} differs`] : []),
  ];
  return [isCut || differs ? 'bad' : (state.paint ?? 'dim'), words.join(', ')];
}

/** `n4-n9 n12`. */
function listRanges(nodes: readonly StoryNode[]): string {
  const numbers = nodes.map(({ id }) => Number(id.slice(1))).toSorted((a, b) => a - b);
  const runs = Map.groupBy(numbers, (number, i) => number - i).values();
  return [...runs]
    .map((run) => (run.length > 2 ? `n${run[0]}-n${run.at(-1)}` : `n${run.join(' n')}`))
    .join(' ');
}
