import type { ShapePart } from '../../../faults/shape.ts';
import { shortDuration } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { copyClasses } from '../../../replication/messages/message-class.ts';
import type { Paint } from '../../text/line.ts';
import { shortBytes } from '../node-words.ts';
import { eachShard } from '../../../model/shard-view.ts';
import type { LinkLoads, LinkToken } from './travel.ts';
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
  /** The messages that move on it. Their positions count from the left. */
  readonly tokens?: readonly (LinkToken & { readonly toRight: boolean })[];
}

/** The links on which data should flow, and those with a cut that no wall shows. The most important come first. */
export function listPictureLinks(
  story: PictureStory,
  nodes: readonly StoryNode[],
  loads: LinkLoads,
): readonly PictureLink[] {
  return nodes
    .flatMap((a, left) =>
      nodes.flatMap((b, right) => {
        const link = right > left ? loadLink(a, b, story, loads) : null;
        return link === null ? [] : [{ ...link, left, right }];
      }),
    )
    .toSorted((a, b) => a.rank - b.rank || a.right - a.left - (b.right - b.left));
}

type LinkStyle = Omit<PictureLink, 'left' | 'right'>;

/** Two nodes, and what waits to go from one to the other. */
interface LinkEnds {
  readonly a: StoryNode;
  readonly b: StoryNode;
  readonly flow: Pick<PictureLink, 'toLeft' | 'toRight' | 'isBroken'>;
  readonly waiting: string;
  readonly loads: LinkLoads;
}

/** Puts the messages on a link. Two nodes that exchange one get a link for it, also if no data should flow there. */
function loadLink(a: StoryNode, b: StoryNode, story: PictureStory, loads: LinkLoads): LinkStyle | null {
  const link = describeLink(a, b, story, loads);
  const tokens = [
    ...loads.listTokens(a.id, b.id).map((one) => ({ ...one, toRight: true })),
    ...loads.listTokens(b.id, a.id).map((one) => ({ ...one, position: 1 - one.position, toRight: false })),
  ];
  const [there, back] = [loads.labelWaiting(a, b), loads.labelWaiting(b, a)];
  if (tokens.length + there.length + back.length === 0) return link;
  const bare: LinkStyle = {
    toLeft: false,
    toRight: false,
    isBroken: false,
    paint: 'dim',
    labels: [],
    rank: 0,
  };
  const loaded = { ...(link ?? bare), tokens, rank: tokens.length > 0 ? -1 : Math.min(link?.rank ?? 1, 1) };
  if (there.length + back.length === 0) return loaded;
  // Each write stands on its sender's side of the mark.
  const { cut, paused, backwards, forwards } = story.glyphs;
  const isCut = !story.wires.reaches(a.id, b.id);
  const marks = isCut && link !== null ? link.labels.slice(-3) : [isCut ? cut : paused];
  const join = (i: number, mark: string): string =>
    [
      there.length > 0 && `${there[i] ?? there.at(-1)} ${forwards}`,
      mark,
      back.length > 0 && `${backwards} ${back[i] ?? back.at(-1)}`,
    ]
      .filter(Boolean)
      .join(' ');
  const forms = Array.from({ length: Math.max(there.length, back.length) }, (_, i) =>
    marks.map((mark) => join(i, mark)),
  );
  return {
    ...loaded,
    isBroken: true,
    paint: isCut ? 'bad' : 'caution',
    labels: [...forms.flat(), marks.at(-1)!],
  };
}

function describeLink(a: StoryNode, b: StoryNode, story: PictureStory, loads: LinkLoads): LinkStyle | null {
  const { wires, glyphs } = story;
  const flow = { toRight: sendsTo(a, b, story), toLeft: sendsTo(b, a, story), isBroken: false };
  const hasFlow = flow.toLeft || flow.toRight;
  const waiting = [describeWaiting(a, b, story, loads), describeWaiting(b, a, story, loads)]
    .filter(Boolean)
    .join(', ');
  const ends = { a, b, flow, waiting, loads };
  const [there, back] = [describeRepair(a, b, story), describeRepair(b, a, story)];
  if (there !== '' || back !== '') {
    const labels = [`read repair: ${`${there} ${back}`.trim()}`, 'read repair', 'repair'];
    return { ...flow, toRight: there !== '', toLeft: back !== '', paint: 'good', labels, rank: 0 };
  }
  const broken = { ...flow, isBroken: true };
  if (a.leads && b.leads && (a.sketch.isOffline || b.sketch.isOffline))
    return { ...broken, paint: 'caution', labels: [`${glyphs.cut} offline`, glyphs.cut], rank: 2 };
  const cut = labelDirections(ends, story, (from, to) => (wires.cutBy(from, to).length > 0 ? 'cut' : ''));
  if (cut.length > 0) {
    const isWalled = !wires.groups.some((ids) => ids.includes(a.id) && ids.includes(b.id));
    if (isWalled && !hasFlow && !(a.leads && b.leads && story.kind.rules.leader !== null)) return null;
    const dropped = loads.labelDropped([a.id, b.id], [b.id, a.id]).map((types) => `drops ${types}`);
    const labels = [...[...dropped, ...cut].map((text) => `${glyphs.cut} ${text}`), glyphs.cut];
    return { ...broken, paint: 'bad', labels, rank: !hasFlow || (isWalled && waiting === '') ? 3 : 1 };
  }
  if (!hasFlow) return null;
  const toRight = a.view.state === 'running';
  if (toRight && b.view.state === 'running') return describeOpenLink(ends, story);
  if (waiting === '') return { ...broken, paint: 'dim', labels: [], rank: 6 };
  return { ...broken, toRight, toLeft: !toRight, paint: 'caution', labels: [waiting, 'waiting'], rank: 2 };
}

function describeOpenLink(ends: LinkEnds, story: PictureStory): LinkStyle {
  const { a, b, flow, waiting, loads } = ends;
  const { wires, glyphs, snapshot } = story;
  const slow = labelDirections(ends, story, (from, to) =>
    wires
      .shapeOf(from, to)
      .map((part) => describeShape(part))
      .join(', '),
  );
  if (slow.length > 0) {
    const brief = labelDirections(
      ends,
      story,
      (from, to) => wires.shapeOf(from, to).map((part) => describeShape(part, 1))[0] ?? '',
    );
    const parts = [...wires.shapeOf(a.id, b.id), ...wires.shapeOf(b.id, a.id)];
    const word = parts.some(({ loss }) => loss > 0) ? 'lossy' : 'slow';
    return {
      ...flow,
      paint: 'caution',
      labels: [...slow.slice(0, -1), ...brief, word, glyphs.busy],
      rank: 2,
    };
  }
  const carried = loads.labelCarried([a.id, b.id], [b.id, a.id]);
  if (carried.length > 0) return { ...flow, paint: 'bold', labels: carried, rank: 4 };
  const errand = loads.findLastCarried(a.id, b.id)?.gist ?? loads.findLastCarried(b.id, a.id)?.gist;
  if (errand !== undefined) {
    const labels = errand.kind === 'hint' ? [`hint for ${errand.home}`, 'hint'] : [errand.kind];
    return { ...flow, paint: 'bold', labels, rank: 0 };
  }
  const part = loads.isMoment ? '' : describePart(a, b, story) || describePart(b, a, story);
  if (part !== '' && waiting === '') return { ...flow, paint: 'bold', labels: [part], rank: 0 };
  const latencyMs = snapshot.links.find(({ from, to }) => from === a.id && to === b.id)?.latencyMs ?? 0;
  const labels =
    latencyMs > 0 ? labelDirections(ends, story, () => shortDuration(latencyMs)) : [waiting].filter(Boolean);
  return { ...flow, paint: waiting === '' ? 'dim' : 'caution', labels, rank: 5 };
}

/** Forms of a label, the longest first, which name the directions if these differ. Empty if neither has a text. */
function labelDirections(
  { a, b, waiting }: LinkEnds,
  { glyphs }: PictureStory,
  describe: (from: string, to: string) => string,
): readonly string[] {
  const [there, back] = [describe(a.id, b.id), describe(b.id, a.id)];
  if (there === '' && back === '') return [];
  const named = [
    there && `${a.id}${glyphs.arrow}${b.id} ${there}`,
    back && `${b.id}${glyphs.arrow}${a.id} ${back}`,
  ];
  const whole = there === back ? there : named.filter(Boolean).join(', ');
  return [...(waiting === '' ? [] : [`${whole} ${glyphs.dot} ${waiting}`]), whole, there || back];
}

function sendsTo(
  from: StoryNode,
  to: StoryNode,
  { kind: { rules }, snapshot, shards }: PictureStory,
): boolean {
  if (rules.regional !== undefined) return rules.regional.sendsTo(snapshot, from.id, to.id);
  if (rules.leader === null || shards.slice(1).some(({ writers }) => writers.includes(from.id))) return true;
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
const minLagMs = 100;

function describeWaiting(from: StoryNode, to: StoryNode, story: PictureStory, loads: LinkLoads): string {
  const hints = from.sketch.hints?.[to.id] ?? 0;
  if (hints > 0) return `${count(hints, 'hint')} for ${to.id}`;
  // The lag of a moment of slow motion is not recorded.
  if (loads.isMoment) return '';
  // The box names the time of a `lag` fault, and a second time would seem to contradict it.
  if (story.snapshot.faults.some(({ lag }) => lag?.nodes.includes(to.id))) return '';
  const shards = eachShard(loads.whole);
  const lags = shards.flatMap(({ nodes, options, health }, shard) => {
    const view = nodes.find(({ id, role }) => id === to.id && role !== null);
    const { lagMs, follows } =
      (view && story.kind.descriptor.fields.picture.sketch({ ...view }, options)) ?? {};
    const { writers, lastWriter } = health.shards[0]!;
    if ((lagMs ?? 0) < minLagMs || (follows ?? writers[0] ?? lastWriter) !== from.id) return [];
    return `behind for ${shortDuration(lagMs!)}${shards.length > 1 ? ` in shard ${shard}` : ''}`;
  });
  return lags.join(', ');
}

/** It names the classes of a fault, because a label without them would say that heartbeats are lost or late too. */
function describeShape(shape: ShapePart, maxEffects = Infinity): string {
  const { only, loss } = shape;
  const effects = listEffects(shape).slice(0, maxEffects).join(', ');
  if (only === null) return effects;
  if (only.every((name) => copyClasses.includes(name)))
    return loss === 1 ? 'copies are lost' : `${effects} (only copies)`;
  return `${effects} (${only.length > 2 ? 'some messages' : `only ${only.join(', ')}`})`;
}

function listEffects({ delayMs, loss, bytesPerSecond, duplicate, reorder }: ShapePart): readonly string[] {
  const effects = [
    loss > 0 && `loses ${Number((loss * 100).toPrecision(3))}%`,
    delayMs > 0 && `delay ${shortDuration(delayMs)}`,
    bytesPerSecond !== null && `${shortBytes(bytesPerSecond)}/s`,
    duplicate > 0 && 'duplicates',
    reorder > 0 && 'reorders',
  ].filter((one) => one !== false);
  return effects.length === 0 ? ['random delay'] : effects;
}
