import type { ShapePart } from '../../../faults/shape.ts';
import { shortDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import type { Paint } from '../line.ts';
import { shortBytes } from '../node-words.ts';
import type { PictureStory, StoryNode } from './story.ts';
import { showText } from './words.ts';

/** The line between two boxes. `left` and `right` count the boxes. */
export interface PictureLink {
  readonly left: number;
  readonly right: number;
  /** The directions in which data should flow. */
  readonly toLeft: boolean;
  readonly toRight: boolean;
  readonly isBroken: boolean;
  readonly paint: Paint;
  /** Forms of its label, the longest first. Empty if there is nothing to say. */
  readonly labels: readonly string[];
  /** A link with a lower rank is left out later. */
  readonly rank: number;
}

/** The links on which data should flow, and those with a fault that no wall shows. The most important come first. */
export function listPictureLinks(story: PictureStory, nodes: readonly StoryNode[]): readonly PictureLink[] {
  return nodes
    .flatMap((a, left) =>
      nodes.flatMap((b, right) => {
        const link = right > left ? describeLink(a, b, story) : null;
        return link === null ? [] : [{ ...link, left, right }];
      }),
    )
    .toSorted((a, b) => a.rank - b.rank || a.right - a.left - (b.right - b.left));
}

function describeLink(
  a: StoryNode,
  b: StoryNode,
  story: PictureStory,
): Omit<PictureLink, 'left' | 'right'> | null {
  const { wires, glyphs } = story;
  const flow = { toRight: sendsTo(a, b, story), toLeft: sendsTo(b, a, story), isBroken: false };
  const hasFlow = flow.toLeft || flow.toRight;
  const both = (describe: (from: StoryNode, to: StoryNode, story: PictureStory) => string) =>
    [describe(a, b, story), describe(b, a, story)] as const;
  const label = ([there, back]: readonly [string, string]): string => {
    if (there === back) return there;
    const named = [
      there && `${a.id}${glyphs.arrow}${b.id} ${there}`,
      back && `${b.id}${glyphs.arrow}${a.id} ${back}`,
    ];
    return named.filter(Boolean).join(', ');
  };
  const repair = both(describeRepair);
  if (repair.some(Boolean)) {
    const labels = [`read repair: ${repair.filter(Boolean).join(' ')}`, 'read repair', 'repair'];
    return { ...flow, toRight: repair[0] !== '', toLeft: repair[1] !== '', paint: 'good', labels, rank: 0 };
  }
  const waiting = both(describeWaiting).filter(Boolean).join(', ');
  const withWaiting = (...texts: readonly string[]): readonly string[] =>
    waiting === '' ? texts : [`${texts[0]} ${glyphs.dot} ${waiting}`, ...texts];
  const cut = label(both((from, to) => (wires.cutBy(from.id, to.id).length > 0 ? 'cut' : '')));
  if (cut !== '') {
    const isWalled = !wires.groups.some((ids) => ids.includes(a.id) && ids.includes(b.id));
    if (isWalled && !hasFlow && !(a.leads && b.leads && story.kind.rules.leader !== null)) return null;
    const labels = withWaiting(`${glyphs.cut} ${cut}`, `${glyphs.cut} cut`, glyphs.cut);
    return {
      ...flow,
      isBroken: true,
      paint: 'bad',
      labels,
      rank: !hasFlow || (isWalled && waiting === '') ? 3 : 1,
    };
  }
  if (a.view.state !== 'running' || b.view.state !== 'running') {
    if (!hasFlow) return null;
    if (waiting === '') return { ...flow, isBroken: true, paint: 'dim', labels: [], rank: 6 };
    const toRight = a.view.state === 'running';
    return {
      toRight,
      toLeft: !toRight,
      isBroken: true,
      paint: 'caution',
      labels: [waiting, waiting.split(' for ')[0]!],
      rank: 2,
    };
  }
  const slow = both((from, to) => wires.shapeOf(from.id, to.id).map(describeShape).join(', '));
  if (slow.some(Boolean)) {
    const labels = withWaiting(label(slow), slow.find(Boolean)!, 'slow', glyphs.busy);
    return { ...flow, paint: 'caution', labels, rank: hasFlow ? 2 : 7 };
  }
  if (!hasFlow) return null;
  const [part] = both(describePart).filter(Boolean);
  if (part !== undefined && waiting === '') return { ...flow, paint: 'bold', labels: [part], rank: 4 };
  const latencyMs = story.snapshot.links.find(({ from, to }) => from === a.id && to === b.id)?.latencyMs ?? 0;
  const labels = latencyMs > 0 ? withWaiting(shortDuration(latencyMs)) : waiting === '' ? [] : [waiting];
  return { ...flow, paint: waiting === '' ? 'dim' : 'caution', labels, rank: 5 };
}

function sendsTo(from: StoryNode, to: StoryNode, { kind: { rules }, snapshot }: PictureStory): boolean {
  if (rules.regional !== undefined) return rules.regional.sendsTo(snapshot, from.id, to.id);
  if (rules.leader === null) return true;
  const { writers, lastWriter } = snapshot.health.shards[0]!;
  return !to.leads && (to.sketch.follows ?? writers[0] ?? lastWriter) === from.id;
}

function describeRepair(from: StoryNode, to: StoryNode, story: PictureStory): string {
  const reads = story.repairs.find(({ node }) => node === to.id)?.reads ?? [];
  // A node that repairs itself has the versions from another replica of its read.
  const own = reads.filter(
    ({ answer }) => [answer!.node, ...answer!.replicas].find((id) => id !== to.id) === from.id,
  );
  return own.map(({ key }) => showText(key ?? '', 16, story)).join(' ');
}

/** Whether `to` took part in the newest command, which `from` coordinated. */
function describePart(from: StoryNode, to: StoryNode, { news }: PictureStory): string {
  const last = news.at(-1);
  if (last?.answer?.node !== from.id || !last.answer.replicas.includes(to.id)) return '';
  return `${to.id} ${last.f === 'read' ? 'answered' : 'confirmed'}`;
}

/** Under writes every follower is a moment behind, which is no news. */
const leastLagMs = 100;

function describeWaiting(from: StoryNode, to: StoryNode, story: PictureStory): string {
  const hints = from.sketch.hints?.[to.id] ?? 0;
  if (hints > 0) return `${count(hints, 'hint')} for ${to.id}`;
  const lagMs = to.sketch.lagMs ?? 0;
  return lagMs >= leastLagMs && sendsTo(from, to, story) ? `lag ${shortDuration(lagMs)}` : '';
}

function describeShape({ delayMs, loss, bytesPerSecond, duplicate, reorder, only }: ShapePart): string {
  const effects = [
    loss > 0 && `loses ${Number((loss * 100).toPrecision(3))}%`,
    delayMs > 0 && `delay ${shortDuration(delayMs)}`,
    bytesPerSecond !== null && `${shortBytes(bytesPerSecond)}/s`,
    duplicate > 0 && 'duplicates',
    reorder > 0 && 'reorders',
  ];
  return `${effects.filter(Boolean).join(', ') || 'random delay'}${only === null ? '' : ` (${only.join(' ')})`}`;
}
