import { compareText, count } from '../../../lib/text.ts';
import type { Observation } from '../observe/observation.ts';
import { Canvas } from '../canvas.ts';
import { clipLine, wrapLine, type Line } from '../../text/line.ts';
import type { Size } from '../scene.ts';
import type { PictureMoment } from '../slow-motion.ts';
import { fillMoment } from './travel-frame.ts';
import { chooseSubjects, type PictureSubjects } from './subjects.ts';
import { LinkLoads, type TravelOptions } from './travel.ts';
import { hasRegions, placeBoxes } from './box-row.ts';
import {
  countNoteRows,
  countSiblingRows,
  drawBoxes,
  drawRegions,
  hasRoleInTitle,
  listBoxLines,
} from './boxes.ts';
import { drawClients } from './clients.ts';
import { describeCrowd } from './crowd.ts';
import { countLanes, drawLinks, layLinks } from './lanes.ts';
import type { Remark } from './remarks/phrases.ts';
import { shareRows, type PartRows } from './rows.ts';
import { countStoreRows, drawStores } from './store-boxes.ts';
import { tellStory, type PictureStory, type StoryNode, type StoryOptions } from './story.ts';

export interface PictureOptions extends StoryOptions, TravelOptions {
  readonly size: Size;
  /** For a live screen: the boxes stay in place when operations come, and spare rows show further keys. */
  readonly isLive?: boolean;
}

/** Draws clients, nodes and links, and one sentence about them. The result always fits into `size`. */
export function drawPicture(observation: Observation, options: PictureOptions): readonly Line[] {
  const { size } = options;
  const final = tellStory(observation, options);
  const planned = chooseSubjects(
    final,
    new LinkLoads(observation, final, { ...options, moment: undefined }),
    options,
  );
  const plannedRows = planRows(final, planned, options);
  const { story, subjects, rows } =
    options.moment === undefined
      ? { story: final, subjects: planned, rows: plannedRows }
      : fillMoment(options.moment, planned, plannedRows, measureRoom(final, planned, options), options);
  const { remark, operations, stressed, boxed, crowd, links } = subjects;
  // A key keeps its row while others come and go.
  const keys = story.keys
    .filter((key) => subjects.keys.slice(0, rows.keys).includes(key))
    .toSorted((a, b) => (a.reason === 'chosen' ? 0 : compareText(a.key, b.key)));
  const widest = final.keys.filter(({ key }) => keys.some((one) => one.key === key));
  const row = placeBoxes(story, boxed, widest, size.columns);
  const stacked = { key: subjects.keys[0], rows: rows.siblings };
  const otherShards = story === final ? final.otherShards : listSteadyShards(final, options);
  const lines = listBoxLines(
    row,
    { ...story, otherShards },
    { keys, stacked, logs: rows.log, notes: rows.notes },
  );
  const top = rows.clients + rows.arrows + Number(hasRegions(story));
  const frameY = top + lines.length + 1;
  const laneY = frameY + 1 + rows.regions;
  const canvas = new Canvas(size.columns, laneY + rows.lanes);
  drawRegions(canvas, story, row, { top: top - 1, bottom: laneY - 1, isClosed: rows.regions > 0 });
  drawBoxes(canvas, story, row, lines, top);
  // Without a row for the count of hidden keys, the bottom of the last box has it.
  const hiddenKeys = subjects.keys.length - keys.length;
  if (hiddenKeys > 0 && rows.rest === 0 && options.isLive !== true)
    canvas.write(row.boxes.at(-1)!.x + 1, frameY, [['dim', ` +${count(hiddenKeys, 'key')} `]]);
  const area = { row, stressed, gone: remark.gone ?? [], endY: rows.clients, arrowY: top - 1 };
  drawClients(canvas, story, operations.slice(0, rows.clients), area);
  drawLinks(canvas, story.glyphs, row, layLinks(links, rows.lanes), { frameY, laneY });
  const below: readonly Line[] = [
    ...describeCrowd(story, crowd, rows.crowd),
    ...drawStores(story, size.columns, rows.stores),
    ...(rows.rest > 0 ? [[['dim', countHidden(story, subjects, rows)] as const]] : []),
    ...(rows.gap > 0 ? [[]] : []),
    ...(rows.remark > 0 ? wrapRemark(remark, story, size.columns, rows.remark, options.moment) : []),
  ];
  const all = [...canvas.lines(), ...below.map((line) => clipLine(line, size.columns, story.glyphs.more))];
  return all.slice(0, Math.max(0, size.rows));
}

/** A frame of slow motion follows only the log of the first shard. It knows another log if the step has not changed it. */
function listSteadyShards(
  final: PictureStory,
  { before, ascii }: PictureOptions,
): PictureStory['otherShards'] {
  const earlier = before && tellStory(before, { ascii }).otherShards;
  const stamp = (nodes?: readonly StoryNode[] | null): string =>
    JSON.stringify(nodes?.map(({ sketch, view }) => [sketch.log, view.behind]));
  return final.otherShards.map((nodes, i) => (stamp(nodes) === stamp(earlier?.[i]) ? nodes : null));
}

function planRows(story: PictureStory, subjects: PictureSubjects, options: PictureOptions): PartRows {
  const { size, isLive = false } = options;
  const { remark, operations, stressed, boxed, crowd, keys, links } = subjects;
  const narrowest = placeBoxes(story, boxed, keys, size.columns);
  const isFramed = hasRegions(story);
  const wanted: PartRows = {
    clients: isLive
      ? Math.min(6, Math.floor(size.rows / 4))
      : Math.min(operations.length, Math.max(4, stressed.size)),
    arrows: Number(!isFramed && (isLive || operations.length > 0)),
    keys: keys.length,
    siblings: countSiblingRows(keys[0], narrowest, story, isLive),
    // In place of a log, a box counts its keys if it does not show them all.
    log:
      (1 + story.otherShards.length) *
      Number(
        keys.length === 0 ||
          boxed.some(({ sketch, view }) => sketch.log !== undefined || (view.keys ?? 0) > keys.length),
      ),
    notes: countNoteRows(narrowest, story),
    regions: Number(isFramed),
    lanes: countLanes(layLinks(links, Infinity)),
    crowd: describeCrowd(story, crowd, Infinity).length,
    stores: countStoreRows(story),
    rest: 0,
    gap: 1,
    remark: wrapRemark(remark, story, size.columns, isLive ? 3 : Infinity).length,
  };
  const vital = {
    remark: isLive ? 0 : wanted.remark,
    siblings: isLive ? 2 : 4,
    log: story.otherShards.length > 0 ? wanted.log : 0,
    keys: keys.filter(({ reason }) => reason === 'chosen').length,
    lanes: countLanes(links.filter(({ rank }) => rank <= 2)),
  };
  const first = {
    log: Number(keys.length === 0 && wanted.stores > 0),
    stores: wanted.stores,
    keys: keys.filter(({ isRow, odd }) => isRow && odd.length > 0).slice(0, 4).length,
  };
  const room = measureRoom(story, subjects, options);
  const rest = Number(countHidden(story, subjects, shareRows(wanted, { first, vital }, room)) !== '');
  return shareRows({ ...wanted, rest }, { first, vital }, room);
}

/** The rows that the frames of boxes and regions leave to the other parts. */
function measureRoom(
  story: PictureStory,
  { boxed, keys }: PictureSubjects,
  { size }: PictureOptions,
): number {
  const narrowest = placeBoxes(story, boxed, keys, size.columns);
  return size.rows - 2 - Number(hasRegions(story)) - Number(!hasRoleInTitle(narrowest, story));
}

/** Counts the keys and links without a place in the picture. Empty if there are none. */
function countHidden(
  { nodes, kind, shards }: PictureStory,
  { keys, links, otherLinks }: PictureSubjects,
  rows: PartRows,
): string {
  const shown = keys.slice(0, rows.keys).filter(({ shard }) => shard === 0);
  const countOthers = ({ id, view }: StoryNode): number =>
    (view.keys ?? 0) - shown.filter(({ copies }) => copies[id]?.values.length !== 0).length;
  const others = keys[0]?.reason === 'chosen' ? keys.length - rows.keys : Math.max(...nodes.map(countOthers));
  const drawn = layLinks(links, rows.lanes);
  const hidden = [...links, ...otherLinks].filter(
    ({ left, right }) => !drawn.some((one) => one.left === left && one.right === right),
  );
  const faulty = hidden.filter(({ paint, isBroken }) => paint === 'caution' || isBroken).length;
  const parts = [
    // A node counts only the keys that it keeps in the first shard.
    others > 0 && `${kind.rules.locateKey || shards.length > 1 ? 'at least ' : ''}${count(others, 'key')}`,
    faulty > 0 && count(faulty, 'broken or slow link'),
    hidden.length > faulty && count(hidden.length - faulty, 'working link'),
  ].filter(Boolean);
  return parts.length === 0 ? '' : ` not drawn: ${parts.join(', ')}`;
}

/** A text that needs more than `max` rows loses whole clauses from its end, and says so with a mark. */
function wrapRemark(
  { level, text }: Remark,
  { glyphs }: PictureStory,
  columns: number,
  max: number,
  moment?: PictureMoment,
): readonly Line[] {
  const sign = { good: '=', caution: glyphs.warn, bad: '!' }[level];
  const paint = (words: string): Line =>
    moment === undefined
      ? [[level, `${sign} ${words}`]]
      : [
          ['dim', `${glyphs.forwards} ${moment.number}/${moment.total} `],
          ['point', words],
        ];
  const fits = (line: Line): boolean => wrapLine(line, columns - 1, max + 1, glyphs.more).length <= max;

  // A semicolon or a full stop inside a quoted value ends no clause.
  const ends = [...text.matchAll(/"[^"]*"|[;.] /g)].filter(([found]) => !found.startsWith('"'));
  const shortened = ends.toReversed().map(({ index }) => `${text.slice(0, index + 1)} ${glyphs.more}`);
  const shown = [text, ...shortened].map(paint).find(fits) ?? paint(text);
  return wrapLine(shown, columns - 1, max, glyphs.more).map((line) => [' ', ...line]);
}
