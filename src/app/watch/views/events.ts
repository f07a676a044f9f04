import { isFaultStart, type ClusterEvent } from '../../../model/event.ts';
import { outlineFault } from '../../../faults/faults.ts';
import { eventRows, rowText, type EventRow } from '../event-rows.ts';
import { widthOfLine, wrapLine, type Line, type Span } from '../../text/line.ts';
import { sinceUp } from '../node-words.ts';
import type { Scene, Size } from '../scene.ts';
import { body, type ViewBody, type View } from '../view.ts';
import { endsProcess } from '../../../model/node-states.ts';
import { isOneOf } from '../../../replication/events/event.ts';

/**
 * The events, newest last, with a column for the state of each node. The column is blank until an event shows the
 * state.
 */
export const eventsView: View = (scene, size) => eventLines(scene, size, scene.state.scroll);

const maxLanes = 16;
export const maxEventRows = 3;

/** The newest events that fit, or older ones if the user has scrolled by `scroll` events. */
export function eventLines(scene: Scene, { columns, rows }: Size, scroll: number): ViewBody {
  const { state, snapshot } = scene;
  const ids = snapshot.nodes.map(({ id }) => id);
  const lanes = ids.length <= maxLanes && columns >= 56 + ids.length * 3;
  const filter = state.view === 'events' ? state.filter : '';
  const leaders = scene.kind.descriptor.leaderPer === null ? [] : snapshot.health.shards[0]?.writers;
  const found = eventRows(scene.events, filter, leaders);
  if (found.length === 0)
    return body([[['dim', scene.events.length === 0 ? 'no events yet' : 'no event contains this text']]]);
  const listed = lanes ? rows - 1 : rows;
  /** Draws these events until one does not fit. */
  const fill = (wanted: typeof found): readonly (readonly Line[])[] => {
    let left = listed;
    return wanted
      .slice(0, listed)
      .map((row) =>
        drawEvent(row, lanes ? ids : null, { columns, rows: Math.min(maxEventRows, listed) }, scene),
      )
      .filter(({ length }) => (left -= length) >= 0);
  };
  const scrollMax = found.length - fill(found).length;
  const end = found.length - Math.min(scroll, scrollMax);
  const shown = fill(found.slice(0, end).toReversed()).toReversed();
  const head: Line = [
    ['dim', ' '.repeat(11)],
    ...ids.map((id): Span => [id === state.selected ? 'bold' : 'dim', id.padEnd(3)]),
  ];
  const note =
    scrollMax === 0
      ? ''
      : `${end - shown.length + 1} to ${end} of ${found.length}${end === found.length ? ', newest' : ''}`;
  return body([...(lanes ? [head] : []), ...shown.flat()], note, scrollMax);
}

/** The time, a column for each of `ids`, and the sentence, which can take several rows. */
export function drawEvent(
  row: EventRow,
  ids: readonly string[] | null,
  { columns, rows }: Size,
  scene: Scene,
): readonly Line[] {
  const { glyphs } = scene;
  const [event] = row.events;
  const [paint, sign] = signOf(event, scene);
  const lanes = ids?.map((id): Span => {
    if (event.node === id || touches(event, id)) return [paint, `${sign}  `];
    const node = row.before.get(id);
    if (node === undefined) return '   ';
    if (node.process !== 'running') return ['dim', `${glyphs.laneDown}  `];
    const leads = [...node.roles.values()].some((role) => role.leads);
    return leads ? ['good', `${glyphs.laneWrites}  `] : ['dim', `${glyphs.lane}  `];
  });
  const head: Line = [
    ['dim', `${sinceUp(event.tMs).padStart(9)}  `],
    ...(lanes ?? [[paint, `${sign} `] as const]),
  ];
  const [text, indent] = [rowText(row, scene.ascii, scene.events), widthOfLine(head)];
  return wrapLine([paint === 'bold' ? text : [paint, text]], columns - indent, rows, glyphs.more).map(
    (line, i) => [...(i === 0 ? head : [' '.repeat(indent)]), ...line],
  );
}

/**
 * True if the event is a fault on this node. Such an event belongs to the whole cluster, so only its text names nodes.
 */
function touches(event: ClusterEvent, id: string): boolean {
  return isFaultStart(event) && outlineFault(event.fields.text).groups[0]!.includes(id);
}

/** True if the text of a fault, such as `link n1:n2 --delay 5ms`, names the node. */
export function isNamedIn(faultText: string, id: string): boolean {
  return outlineFault(faultText).groups.flat().includes(id);
}

function signOf(event: ClusterEvent, { glyphs }: Scene): Exclude<Span, string> {
  const { name } = event;
  if (name === 'promoted' || name === 'ready') return ['good', glyphs.leader];
  if (endsProcess(event)) return ['bad', glyphs.down];
  if (isFaultStart(event) || isOneOf(name, 'trap-fired', 'discarded', 'stepped-down'))
    return ['bad', glyphs.cut];
  if (name === 'diverged') return ['bad', glyphs.differs];
  if (name === 'halted') return ['bad', glyphs.paused];
  if (name === 'suspected' || name === 'unread-traffic') return ['caution', glyphs.unknown];
  if (name === 'paused') return ['caution', glyphs.paused];
  if (name === 'started' || name === 'resumed' || name === 'healed') return ['good', glyphs.event];
  return ['bold', glyphs.event];
}
