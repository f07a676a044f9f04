import { exactDuration, shortDuration, wholeUnits } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { nodeOf, paramsOf } from '../../../faults/faults.ts';
import type { FaultView, Snapshot } from '../../../model/snapshot.ts';
import type { ReplicaSketch } from '../../../replication/status/mode-picture.ts';
import { isClientEndpoint } from '../../../model/link-endpoint.ts';
import { findWritten, listPossibleWrites, listSources } from '../observe/anomalies.ts';
import { listHomeCopies, type SeenCopy, type SeenOperation } from '../observe/observation.ts';
import { lineText, widthOf, widthOfLine, wrapLine, type Line, type Span } from '../../text/line.ts';
import { shortBytes } from '../node-words.ts';
import { findAuthor, type PictureStory, type StoryKey, type StoryNode } from './story.ts';
import { showText, showSiblings } from './words.ts';
import { labelLag } from '../../../faults/lag.ts';

/** The first of these forms that fits, or else the last one. */
export function firstFitting(width: number, ...forms: readonly Line[]): Line {
  return forms.find((form) => widthOfLine(form) <= width) ?? forms.at(-1)!;
}

/** The value of a key at a node, with a mark if it differs, and with its author if the picture names authors. */
export function describeCopy(
  key: StoryKey,
  node: StoryNode,
  width: number,
  story: PictureStory,
  { hasAuthors, isSibling }: { readonly hasAuthors: boolean; readonly isSibling: boolean },
): Line {
  const copy = key.copies[node.id];
  if (copy === undefined || copy.state === 'old') return describeLastKnown(key, node, width, story);
  if (copy.state === 'answered') return describeLastAnswer(copy, width, story);
  if (copy.state === 'elsewhere') return firstFitting(width, [['dim', 'not a home']], [['dim', '-']]);
  if (copy.state === 'hint') return [['caution', `hint ${showSiblings(copy.values, width - 5, story)}`]];
  const label = (key.labels[node.id] ?? []).join(' ');
  const isOdd = key.odd.includes(node.id);
  const mark = isOdd ? ` ${story.glyphs.differs}` : '';
  const text =
    (copy.state === 'deleted' ? 'deleted' : showSiblings(copy.values, width - mark.length, story)) + mark;
  const value = paintCopy(text, key, node, isSibling);
  const tail: Line = label !== '' && widthOf(`${text}  ${label}`) <= width ? [['dim', `  ${label}`]] : [];
  const isNamed = hasAuthors && (key.odd.length > 0 || isSibling);
  return isNamed ? [value, ['dim', nameAuthor(key, copy.values, story)], ...tail] : [value, ...tail];
}

function nameAuthor({ key }: StoryKey, values: readonly string[], story: PictureStory): string {
  const client = findAuthor(story, key, values)?.client;
  // A value such as "Bob" names its author already.
  if (client == null || client.toLowerCase() === values[0]!.toLowerCase()) return '';
  return ` by ${showText(client, 14, story)}`;
}

/** True if each value of the key has room for its author. `isStacked`: each sibling has a row of its own. */
export function hasRoomForAuthors(
  key: StoryKey,
  isStacked: boolean,
  width: number,
  story: PictureStory,
): boolean {
  const fits = (id: string, values: readonly string[], labels: readonly string[]): boolean => {
    const author = nameAuthor(key, values, story);
    const used = widthOf(showSiblings(values, width, story)) + (key.odd.includes(id) ? 2 : 0);
    const tail = labels.length === 0 ? 0 : widthOf(`  ${labels.join(' ')}`);
    return author === '' || used + widthOf(author) + (used + tail <= width ? tail : 0) <= width;
  };
  return listHomeCopies(key).every(([id, { values }]) => {
    const labels = key.labels[id] ?? [];
    if (isStacked && values.length > 1)
      return values.every((one, i) => fits(id, [one], labels.slice(i, i + 1)));
    return key.odd.length === 0 || fits(id, values, labels);
  });
}

/** For a node without a current value: the last one that was read there, or that a recorded write has left. */
function describeLastKnown(key: StoryKey, node: StoryNode, width: number, story: PictureStory): Line {
  const read = key.copies[node.id]?.values;
  // A node that no longer answers can have taken a write after it was last read.
  const write = read === undefined || node.view.role === null ? findLastArrived(key, node, story) : undefined;
  const written = write && findWritten(write);
  const values = written === undefined ? read : [written ?? []].flat();
  return values === undefined ? describeUnknown(node) : bracketValues(values, width, story);
}

function bracketValues(values: readonly string[], width: number, story: PictureStory): Line {
  return [['dim', `(${showSiblings(values, width - 2, story)})`]];
}

/** A question mark would make a node that answers look ill. */
function describeUnknown({ view }: StoryNode): Line {
  return view.role === null ? [['dim', '?']] : [];
}

function describeLastAnswer({ values, answeredMs }: SeenCopy, width: number, story: PictureStory): Line {
  if (answeredMs === undefined) return [['dim', '-']];
  const age = wholeUnits(Math.max(1000, story.snapshot.tMs - answeredMs));
  const show = (room: number): string => showSiblings(values, Math.max(7, room), story);
  return firstFitting(
    width,
    [['dim', 'said '], show(width - age.length - 12), ['dim', ` (${age} ago)`]],
    [show(width - age.length - 7), ['dim', ` (${age} ago)`]],
    [show(width - age.length - 3), ['dim', ` (${age})`]],
  );
}

function paintCopy(text: string, key: StoryKey, { id }: StoryNode, isSibling: boolean): Span {
  const { length } = key.copies[id]!.values;
  const usual = key.changed.includes(id) ? 'bold' : length === 0 ? 'dim' : null;
  const paint = key.odd.includes(id) ? 'bad' : length > 1 || isSibling ? 'caution' : usual;
  return paint === null ? text : [paint, text];
}

const maxValueRows = 3;

function countInk(line: Line): number {
  return lineText(line).replaceAll(' ', '').length;
}

/** The values of a copy one below the other, each whole and with its label. Null if one of them is too long for that. */
export function wrapCopy(
  key: StoryKey,
  node: StoryNode,
  width: number,
  story: PictureStory,
): readonly Line[] | null {
  const copy = key.copies[node.id];
  if (copy?.state !== 'stored' || copy.values.length === 0) return null;
  const lines: Line[] = [];
  for (const [i, value] of copy.values.entries()) {
    const mark = key.odd.includes(node.id) ? ` ${story.glyphs.differs}` : '';
    const text = paintCopy(showSiblings([value], (maxValueRows + 1) * width, story) + mark, key, node, false);
    const label = key.labels[node.id]?.[i];
    const whole: Line = label === undefined ? [text] : [text, ['dim', `  ${label}`]];
    const own = wrapLine(whole, width, maxValueRows, '');
    if (countInk(own.flat()) < countInk(whole)) return null;
    lines.push(...own);
  }
  return lines;
}

/** For a node that was not read: the newest recorded write that has reached it. Undefined if that is not known. */
function findLastArrived(key: StoryKey, node: StoryNode, story: PictureStory): SeenOperation | undefined {
  const write = listPossibleWrites(key.key, story.operations).findLast(
    (one) => hasArrived(one, key, node, story) !== false,
  );
  if (write === undefined || hasArrived(write, key, node, story) !== true) return undefined;
  // A later read has shown a value that no single write explains, such as a merged one.
  const isOutdated = story.operations.some(
    (one) =>
      one.f === 'read' &&
      one.key === key.key &&
      one.startMs > write.startMs &&
      one.answer?.value != null &&
      listSources(one, story.operations).length === 0,
  );
  return isOutdated ? undefined : write;
}

/** Null: not known. */
function hasArrived(
  write: SeenOperation,
  { key, shard }: StoryKey,
  { id, view, sketch }: StoryNode,
  { kind, snapshot }: PictureStory,
): boolean | null {
  if (write.answer?.outcome !== 'ok') return null;
  const { node, replicas, at, endMs } = write.answer;
  const homes = kind.rules.locateKey?.(snapshot, key).homes;
  const tookIt = homes === undefined ? node === id : replicas.includes(id);
  if (view.role === null) return tookIt || null;
  // A node keeps a lost write only until it follows the new leader.
  if (write.isLost === true) return sketch.log?.isForked === true && (tookIt || null);
  if (homes !== undefined)
    return (
      homes.includes(id) &&
      (tookIt || (snapshot.divergence.state === 'equal' && snapshot.tMs > endMs) || null)
    );
  return (
    tookIt ||
    (at === null || shard > 0 ? null : (kind.descriptor.fields.picture.hasWrite?.({ ...view }, at) ?? null))
  );
}

/** The leader is probed first, so a follower can report entries that the leader had not yet written at its own probe. */
function limitLog({ sketch: { log, epoch } }: StoryNode, nodes: readonly StoryNode[]): ReplicaSketch['log'] {
  if (log === undefined || log.isForked || epoch === undefined) return log;
  const leaders = nodes.filter(({ leads, sketch }) => leads && sketch.epoch === epoch);
  const end = leaders.length === 1 ? leaders[0]!.sketch.log?.length : undefined;
  return { ...log, length: Math.min(log.length, end ?? Infinity) };
}

/** While the leader is silent, `behind` compares only the nodes that answer, and the mode knows more. */
export function countBehind({ sketch, view }: StoryNode): number {
  return sketch.lag?.isLowerBound === true && sketch.log !== undefined
    ? sketch.lag.amount
    : (view.behind ?? 0);
}

/** `20`, `12K` for bytes, and `20+` for a lower bound. */
export function formatBehind(node: StoryNode): string {
  const { log, lag } = node.sketch;
  const behind = countBehind(node);
  return `${log?.unit === 'byte' ? shortBytes(behind) : behind}${lag?.isLowerBound === true ? '+' : ''}`;
}

const maxLogCells = 12;

/** The end of the log, one cell for each entry. The same entry has the same column in every box. */
export function describeLog(
  node: StoryNode,
  width: number,
  story: Pick<PictureStory, 'glyphs' | 'nodes' | 'kind'>,
): Line {
  const { glyphs, nodes, kind } = story;
  const { view } = node;
  const log = limitLog(node, nodes);
  if (log === undefined) return describeUnknown(node);
  const behind = countBehind(node);
  const lag = formatBehind(node);
  const words: readonly Span[] = log.isForked
    ? [['bad', 'forked']]
    : behind === 0
      ? []
      : [['caution', `${lag} behind`]];
  if (log.unit === 'byte') {
    const position: readonly Span[] = [
      ['dim', `at ${kind.descriptor.fields.picture.formatPosition?.(log.length) ?? `byte ${log.length}`}`],
      ['dim', `${log.length} B`],
      ['dim', shortBytes(log.length)],
    ];
    return firstFitting(width, ...(words.length > 0 ? words : position).map((word) => [word]));
  }
  const logs = nodes.map((other) => limitLog(other, nodes));
  const ends = logs.map((own, i) => (own?.isForked === false ? own.length + countBehind(nodes[i]!) : 0));
  const end = Math.max(...ends);
  const last = Math.max(end, ...logs.map((own) => own?.length ?? 0));
  if (last === 0) return [['dim', 'empty']];
  const from = Math.max(0, last - Math.max(3, Math.min(maxLogCells, width - (width >= 15 ? 10 : 6))));
  const cells = (sign: string, after: number, until: number): string =>
    sign.repeat(Math.max(0, until - Math.max(from, after)));
  // Without a lag, the beginning of a fork is not known. Its last entry is the least that differs.
  const common = log.isForked
    ? Math.min(log.length - 1, view.behind === null ? Infinity : end - behind)
    : log.length;
  const bar: Line = [
    ['dim', from > 0 ? glyphs.more : ''],
    cells(glyphs.entry, 0, common),
    log.isForked
      ? ['bad', cells(glyphs.cut, common, log.length)]
      : ['caution', cells(glyphs.noEntry, common, common + behind)],
  ];
  if (words.length === 0)
    return firstFitting(width, [...bar, ['dim', from > 0 ? ` ${log.length}` : '']], bar);
  return firstFitting(width, [...bar, ' ', ...words], words, [
    log.isForked ? words[0]! : ['caution', `-${lag}`],
  ]);
}

/** Whatever else is unusual about a node, the most important first. */
export function listNodeNotes(
  { id, view, state, sketch }: StoryNode,
  width: number,
  story: PictureStory,
): readonly Line[] {
  const { glyphs, snapshot, repairs } = story;
  const warn = (isTrue: boolean, ...texts: readonly string[]): readonly Span[] =>
    isTrue && texts.length > 0
      ? [['caution', texts.find((text) => widthOf(text) <= width) ?? texts.at(-1)!]]
      : [];
  const clients = snapshot.links.filter(({ from, to }) => to === id && isClientEndpoint(from));
  const cut = clients.filter((link) => link.state === 'held' || link.state === 'reset');
  const cutOff = cut.length === clients.length ? 'clients' : cut.map(({ from }) => from).join(' ');
  const led =
    story.shards.length === 1
      ? []
      : story.shards.filter(({ writers }) => writers.includes(id)).map(({ shard }) => shard);
  const skewMs = view.clockErrorMs ?? 0;
  const skew = shortDuration(Math.abs(skewMs));
  const pending = view.pending ?? 0;
  const hints = Object.values(sketch.hints ?? {}).reduce((sum, held) => sum + held, 0);
  const repaired = repairs.find(({ node }) => node === id);
  const hasDiverged = story.shards.some(({ compared }) => compared?.[id]?.result === 'diverged');
  const notes: readonly Span[] = [
    ...(hasDiverged ? [['bad', `${glyphs.differs} diverged`] as const] : []),
    ...(repaired === undefined ? [] : [['good', 'repaired'] as const]),
    ...(led.length === 0 ? [] : [['good', `leads shard ${led.join(' ')}`] as const]),
    ...sketch.notes.map((note): Span => (typeof note === 'string' ? ['dim', note] : [note.paint, note.text])),
    ...warn(cut.length > 0, `${glyphs.cut} ${cutOff} cut off`, `${glyphs.cut} ${cutOff}`),
    ...warn(
      clients.some((link) => link.state === 'slow'),
      'slow link to clients',
      'slow clients',
    ),
    ...warn(
      Math.abs(skewMs) >= 50,
      `clock ${skew} ${skewMs > 0 ? 'ahead' : 'behind'}`,
      `clock ${skewMs > 0 ? '+' : '-'}${skew}`,
    ),
    ...warn(
      pending > 0 && (view.waiting.oldestMs ?? 0) >= 200,
      `${count(pending, 'write')} waiting`,
      `${pending} waiting`,
    ),
    ...snapshot.faults.flatMap((fault) => warn(true, ...describeNodeFault(fault, id, snapshot))),
    ...warn(hints > 0, `holds ${count(hints, 'hint')}`, count(hints, 'hint')),
    ...warn(state.isReplaced === true, `still in epoch ${sketch.epoch}`, `epoch ${sketch.epoch}`),
  ];
  return notes.map((note) => [note]);
}

/** Forms of a note about a fault inside this node, the longest first. The offset of a clock has a note of its own. */
function describeNodeFault(fault: FaultView, id: string, snapshot: Snapshot): readonly string[] {
  const params = paramsOf(fault, snapshot);
  if (params?.kind === 'lag' && fault.lag?.nodes.includes(id) === true) {
    const verb = fault.lag.by === 'apply' ? 'applies' : 'receives';
    const effect = params.delayMs === null ? 'nothing' : `${exactDuration(params.delayMs)} late`;
    return [`${verb} ${effect}`, labelLag(params)];
  }

  if (params === null || nodeOf(params) !== id) return [];
  if (params.kind === 'skew')
    return params.driftPercent === 0 && params.monotonicDriftPercent === 0 ? [] : ['clock drifts'];
  if (params.kind === 'limit') return [`limit ${params.perS}/s`, 'limit fault'];
  if (params.kind !== 'disk') return [];
  const time = params.trouble === 'slow' ? ` ${exactDuration(params.slowMs)}` : '';
  return [`disk ${params.trouble}${time}`, 'disk fault'];
}
