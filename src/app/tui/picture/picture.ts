import { compareText, count } from '../../../lib/text.ts';
import type { Observation } from '../../observe/observation.ts';
import { Canvas } from '../canvas.ts';
import { clipLine, wrapLine, type Line } from '../line.ts';
import type { Size } from '../scene.ts';
import { chooseBoxed, hasRegions, placeBoxes } from './box-row.ts';
import { countNoteRows, drawBoxes, drawRegions, hasRoleInTitle, listBoxLines } from './boxes.ts';
import { drawClients, rankOperations } from './clients.ts';
import { describeCrowd } from './crowd.ts';
import { countLanes, drawLinks, layLinks } from './lanes.ts';
import { listPictureLinks } from './links.ts';
import { findRemark, type Remark } from './remark.ts';
import { tellStory, type PictureStory, type StoryKey, type StoryOptions } from './story.ts';

export interface PictureOptions extends StoryOptions {
  readonly size: Size;
  /** Keeps the rows of clients free, so that the boxes of a live screen stay in place when operations come. */
  readonly isSteady?: boolean;
}

/** The parts of the picture whose height can vary. */
type Part =
  | 'remark'
  | 'keys'
  | 'log'
  | 'notes'
  | 'clients'
  | 'arrows'
  | 'lanes'
  | 'crowd'
  | 'rest'
  | 'gap'
  | 'regions';
type Rows = Readonly<Record<Part, number>>;

/** The order in which the parts grow, each time up to this number of rows. */
// prettier-ignore
const growth: readonly (readonly [Part, number])[] = [
  ['remark', 1], ['keys', 1], ['clients', 2], ['remark', 2], ['lanes', 1], ['crowd', 1], ['notes', 1], ['lanes', 2],
  ['keys', 2], ['log', 1], ['clients', 3], ['keys', 3], ['arrows', 1], ['clients', 4], ['keys', 4], ['rest', 1],
  ['lanes', 4], ['remark', 3], ['gap', 1], ['crowd', 3], ['notes', 2], ['regions', 1], ['keys', 6], ['clients', 6],
  ['crowd', 6], ['keys', 10], ['clients', 8], ['notes', 4], ['lanes', 7],
];

/** Draws clients, nodes and links, and one sentence about them. The result always fits into `size`. */
export function drawPicture(observation: Observation, options: PictureOptions): readonly Line[] {
  const { size, isSteady = false } = options;
  const story = tellStory(observation, options);
  const remark = findRemark(story);
  const operations = rankOperations(story, remark.about ?? []);
  const stressed = new Set([...story.news, ...(remark.about ?? [])]);
  const nodes = chooseBoxed(story, size.columns, operations);
  const crowd = story.nodes.filter((node) => !nodes.includes(node));
  const ranked = rankKeys(story, remark);
  const links = listPictureLinks(story, nodes);
  // A mesh of many healthy links would hide the few that matter.
  const drawable =
    countLanes(links) < nodes.length ? links : links.filter((link, i) => link.paint !== 'dim' && i < 6);
  const narrowest = placeBoxes(story, nodes, ranked, size.columns);
  const isFramed = hasRegions(story);
  const wanted: Rows = {
    remark: wrapRemark(remark, story, size.columns, 3).length,
    keys: ranked.length,
    log: 1,
    notes: countNoteRows(narrowest, story),
    clients: isSteady
      ? Math.min(6, Math.floor(size.rows / 4))
      : Math.min(operations.length, Math.max(4, stressed.size)),
    arrows: Number(!isFramed && (isSteady || operations.length > 0)),
    lanes: countLanes(drawable),
    crowd: describeCrowd(story, crowd, Infinity).length,
    rest: 0,
    gap: 1,
    regions: Number(isFramed),
  };
  const room = size.rows - 2 - Number(isFramed) - Number(!hasRoleInTitle(narrowest, story));
  const describeRest = ({ keys, lanes }: Rows): string => {
    const drawn = layLinks(drawable, lanes);
    const hidden = links.filter(
      ({ left, right }) => !drawn.some((one) => one.left === left && one.right === right),
    );
    return countHidden(story, ranked.slice(0, keys), hidden);
  };
  const rows = shareRows({ ...wanted, rest: Number(describeRest(shareRows(wanted, room)) !== '') }, room);
  const keys = ranked.slice(0, rows.keys).toSorted((a, b) => compareText(a.key, b.key));
  const row = placeBoxes(story, nodes, keys, size.columns);
  const lines = listBoxLines(row, story, { keys, hasLog: rows.log > 0, notes: rows.notes });
  const top = rows.clients + rows.arrows + Number(isFramed);
  const frameY = top + lines.length + 1;
  const laneY = frameY + 1 + rows.regions;
  const canvas = new Canvas(size.columns, laneY + rows.lanes);
  drawRegions(canvas, story, row, { top: top - 1, bottom: laneY - 1, isClosed: rows.regions > 0 });
  drawBoxes(canvas, story, row, lines, top);
  drawClients(canvas, story, operations.slice(0, rows.clients), {
    row,
    stressed,
    endY: rows.clients,
    arrowY: top - 1,
  });
  drawLinks(canvas, story.glyphs, row, layLinks(drawable, rows.lanes), { frameY, laneY });
  const below: readonly Line[] = [
    ...describeCrowd(story, crowd, rows.crowd),
    ...(rows.rest > 0 ? [[['dim', describeRest(rows)] as const]] : []),
    ...(rows.gap > 0 ? [[]] : []),
    ...(rows.remark > 0 ? wrapRemark(remark, story, size.columns, rows.remark) : []),
  ];
  return [...canvas.lines(), ...below.map((line) => clipLine(line, size.columns, story.glyphs.more))].slice(
    0,
    Math.max(0, size.rows),
  );
}

function shareRows(wanted: Rows, room: number): Rows {
  const rows = Object.fromEntries(Object.keys(wanted).map((part) => [part, 0])) as Record<Part, number>;
  let left = room;
  for (const [part, most] of growth) {
    const more = Math.max(0, Math.min(left, Math.min(most, wanted[part]) - rows[part]));
    rows[part] += more;
    left -= more;
  }
  return rows;
}

/** The key of the sentence, the keys of the newest commands, the keys that differ, and then the others. */
function rankKeys({ keys, news }: PictureStory, { key, about = [] }: Remark): readonly StoryKey[] {
  const named = [key, ...[...about, ...news.toReversed()].map((one) => one.key)];
  const first = named.flatMap((name) => keys.find((one) => one.key === name) ?? []);
  return [...new Set([...first, ...keys.filter(({ odd }) => odd.length > 0), ...keys])];
}

/** Counts the keys and links without a place in the picture. Empty if there are none. */
function countHidden(
  { nodes, kind }: PictureStory,
  keys: readonly StoryKey[],
  links: readonly { readonly paint: string; readonly isBroken: boolean }[],
): string {
  const countOthers = (id: string, all: number | null): number =>
    (all ?? 0) - keys.filter(({ copies }) => copies[id]?.values.length !== 0).length;
  const others = Math.max(...nodes.map(({ id, view }) => countOthers(id, view.keys)));
  const faulty = links.filter(({ paint, isBroken }) => paint === 'caution' || isBroken).length;
  const parts = [
    // No node knows the number of all keys if each keeps only some.
    others > 0 && `${kind.rules.locateKey ? 'at least ' : ''}${count(others, 'key')}`,
    faulty > 0 && count(faulty, 'broken or slow link'),
    links.length > faulty && count(links.length - faulty, 'working link'),
  ].filter(Boolean);
  return parts.length === 0 ? '' : ` not drawn: ${parts.join(', ')}`;
}

function wrapRemark(
  { level, text }: Remark,
  { glyphs }: PictureStory,
  columns: number,
  most: number,
): readonly Line[] {
  const sign = { good: '=', caution: glyphs.warn, bad: '!' }[level];
  return wrapLine([[level, `${sign} ${text}`]], columns - 1, most, glyphs.more).map((line) => [' ', ...line]);
}
