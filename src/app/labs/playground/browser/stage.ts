/**
 * The drawing of the cluster: a disc for each node, lines for the links, and the messages on them. Everything that can be
 * clicked is a button, and positions are percentages of the stage, so the drawing fits any screen.
 */
import type { NodeView } from '../../../../model/snapshot.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import { runnableModes } from '../../../../replication/replicas.ts';
import { joinMarkup, tag, type Markup, type MarkupChild } from '../../../report/page/markup.ts';
import { readLink } from '../actions.ts';
import { findCountdown, type Moment } from '../moment.ts';
import { findReply } from '../recording.ts';
import { formatValues } from '../reply.ts';
import type { FlightPlace } from '../route.ts';
import { listNodes, type Setup } from '../setup.ts';
import { drawResult, fill, find, paintValue } from './dom.ts';

type Point = readonly [x: number, y: number];

/** The centres of the discs, by the number of nodes. The log of a node is on the side that faces away from the links. */
// oxfmt-ignore
const layouts: Readonly<Record<number, readonly Point[]>> = {
  2: [[18, 50], [82, 50]],
  3: [[50, 23], [18, 75], [82, 75]],
  5: [[50, 20], [14, 42], [26, 79], [74, 79], [86, 42]],
};
/** A phone has room for fewer entries of each log. */
const narrowPx = 500;
/** The messages of the two directions pass each other at this distance from their link, in radii of a disc. */
const laneOffset = 0.35;

const prefersStill = matchMedia('(prefers-reduced-motion: reduce)');

export class Stage {
  readonly #board = find('.stage > div');
  readonly #points = new Map<NodeId, Point>();
  readonly #pairs: (readonly [NodeId, NodeId])[] = [];
  readonly #messages = new Map<number, HTMLElement>();
  #drawnFrame: Moment['frame'] | null = null;

  constructor(setup: Setup) {
    const ids = listNodes(setup);
    for (const [i, id] of ids.entries()) {
      this.#points.set(id, layouts[setup.nodes]![i]!);
      for (const other of ids.slice(i + 1)) this.#pairs.push([id, other]);
    }
    this.#board.dataset['nodes'] = String(setup.nodes);
    this.#board.dataset['mode'] = setup.mode;
    this.#board.innerHTML = joinMarkup([this.#drawLines(), ids.map(drawNodeShell), this.#drawHandles()]);

    for (const [id, point] of this.#points) {
      const node = find(`.node.${id}`);
      node.classList.toggle('upper', point[1] < 50);
      place(node, point);
    }
    for (const [a, b] of this.#pairs)
      place(find(`button[data-link="${a} ${b}"]`), this.#findPoint(a, b, 0.5, 0));
  }

  draw(moment: Moment): void {
    if (moment.frame !== this.#drawnFrame) for (const [a, b] of this.#pairs) drawLink(moment, a, b);
    this.#drawnFrame = moment.frame;
    const { nodes } = moment.frame.snapshot;
    const maxCells = this.#board.clientWidth > narrowPx ? 4 : nodes.length > 3 ? 2 : 3;
    for (const node of nodes) {
      drawDisc(moment, node);
      drawBeside(moment, node, maxCells);
    }
    this.#drawMessages(moment);
  }

  #drawLines(): Markup {
    const lines = this.#pairs.map(([a, b]) => {
      const [[x1, y1], [x2, y2]] = [this.#points.get(a)!, this.#points.get(b)!];
      const ends = { x1: `${x1}%`, y1: `${y1}%`, x2: `${x2}%`, y2: `${y2}%` };
      return tag(
        'g',
        { 'data-link': `${a} ${b}` },
        tag('line', { ...ends, class: 'target' }),
        tag('line', ends),
      );
    });
    return tag('svg', { 'aria-hidden': 'true' }, lines);
  }

  #drawHandles(): readonly Markup[] {
    return this.#pairs.map(([a, b]) => tag('button', { class: 'handle', 'data-link': `${a} ${b}` }));
  }

  /** A message keeps its button while it moves, so that it keeps the focus too. */
  #drawMessages(moment: Moment): void {
    const shown = new Set<number>();
    // Messages at the same place, as at a cut, are drawn as one. The newest that carries a value stands for all.
    const piles = Map.groupBy(
      moment.flights,
      ({ flight, place: share }) => `${flight.from} ${flight.to} ${share}`,
    );
    for (const pile of piles.values()) {
      const told = pile.filter(({ flight }) => !flight.isBackground);
      const top = told.findLast(({ flight }) => flight.value !== null) ?? told.at(-1) ?? pile[0]!;
      this.#drawMessage(moment, top, told.length - 1);
      shown.add(top.flight.number);
    }

    for (const [number, button] of this.#messages) {
      if (shown.has(number)) continue;
      button.remove();
      this.#messages.delete(number);
    }
  }

  #drawMessage(moment: Moment, { flight, place: share, isHeld }: FlightPlace, more: number): void {
    const { number, from, to, label, value, isBackground } = flight;
    const button = this.#messages.get(number) ?? this.#board.appendChild(document.createElement('button'));
    this.#messages.set(number, button);
    button.dataset['flight'] = String(number);
    button.className = `message ${paintValue(moment, value)}`;
    button.classList.toggle('held', isHeld);
    button.classList.toggle('background', isBackground);
    button.title = `Message "${label}" from ${from} to ${to}${isHeld ? ', held at the cut' : ''}`;
    button.ariaLabel = button.title;
    fill(button, !isBackground && tag('bdi', {}, label), more > 0 && ` +${more}`);
    const [[x1, y1], [x2, y2]] = [this.#points.get(from)!, this.#points.get(to)!];
    const heading = Math.atan2((y2 - y1) * this.#board.clientHeight, (x2 - x1) * this.#board.clientWidth);
    button.style.setProperty('--heading', `${heading}rad`);
    place(button, this.#findPoint(from, to, prefersStill.matches && !isHeld ? 0.3 : share, laneOffset));
  }

  /** A point on the way from the rim of one disc to that of another. `offset`: to the right, in radii of a disc. */
  #findPoint(from: NodeId, to: NodeId, share: number, offset: number): Point {
    const [[x1, y1], [x2, y2]] = [this.#points.get(from)!, this.#points.get(to)!];
    const [dx, dy] = [x2 - x1, y2 - y1];
    // A percent of the width and one of the height differ, so lengths and right angles need pixels.
    const { clientWidth, clientHeight } = this.#board;
    const aspect = clientWidth / clientHeight;
    const lengthPx = Math.hypot(dx * clientWidth, dy * clientHeight) / 100;
    const rim = find('.node').clientWidth / 2 / lengthPx;

    const along = rim + share * (1 - 2 * rim);
    const aside = offset * rim;
    return [x1 + dx * along - (dy * aside) / aspect, y1 + dy * along + dx * aside * aspect];
  }
}

function place({ style }: HTMLElement, [x, y]: Point): void {
  style.left = `${x}%`;
  style.top = `${y}%`;
}

function drawNodeShell(id: NodeId): Markup {
  const parts = [
    tag('i', { class: 'ring' }),
    tag('button', { 'data-node': id }, tag('span', { class: 'name' }, id)),
    // The label of the button has the role and the values too.
    tag('div', { class: 'face', 'aria-hidden': 'true' }),
    tag('div', { class: 'beside' }),
  ];
  return tag('div', { class: `node ${id}` }, parts);
}

function drawLink({ frame }: Moment, a: NodeId, b: NodeId): void {
  const { cuts, delays, oneWay } = readLink(frame, a, b);
  const state = cuts.length > 0 ? 'cut' : delays.length > 0 ? 'slow' : 'healthy';
  for (const part of document.querySelectorAll<HTMLElement>(`[data-link="${a} ${b}"]`))
    part.dataset['state'] = state;

  const handle = find(`button[data-link="${a} ${b}"]`);
  handle.ariaLabel = `Link between ${a} and ${b}: ${state}${oneWay === null ? '' : ` from ${oneWay.join(' to ')}`}`;
  fill(
    handle,
    { cut: oneWay === null ? 'cut' : `cut ${oneWay.join('→')}`, slow: 'slow', healthy: '' }[state],
  );
}

function drawDisc(moment: Moment, view: NodeView): void {
  const { id, state } = view;
  const { snapshot, data } = moment.frame;
  const { values } = data[id]!;
  const role = state === 'running' ? view.role! : 'down';
  const { picture } = runnableModes[moment.recording.story.setup.mode].fields;
  const hasEpochs = Object.values(data).some(({ log }) => log.some(({ value }) => value === null));
  const epoch =
    role === 'leader' && hasEpochs ? picture.sketch({ ...view }, snapshot.options).epoch : undefined;
  find(`.node.${id}`).dataset['role'] = role;

  const button = find(`[data-node="${id}"]`);
  button.className = values.length === 1 ? paintValue(moment, values[0]!) : '';
  button.ariaLabel = `${id}, ${role}, has ${formatValues(values)}`;
  const texts = values.length > 2 ? [`${values.length} values`] : values;
  // Long values, and siblings, get a smaller font.
  const length = Math.max(1, texts.length * 4, ...texts.map(estimateWidth));
  const face = find(`.${id} .face`);
  face.style.setProperty('--length', String(length));

  const drawnValues = texts.map((text) => tag('b', { class: paintValue(moment, text) }, text));
  const sign = { leader: '★ ', down: '✕ ' }[role] ?? '';
  fill(
    face,
    tag('span', { class: 'values' }, values.length === 0 ? '–' : drawnValues),
    tag('span', { class: 'role' }, sign, role, epoch !== undefined && ` e${epoch}`),
  );
}

/** In widths of a Latin letter. The scripts of East Asia and emoji are about twice as wide. */
function estimateWidth(text: string): number {
  return text.replaceAll(/[\u2E80-\u{10FFFF}]/gu, '--').length;
}

/** The ring of a timeout, the end of the log, and either a client's request or a note. */
function drawBeside(moment: Moment, { id, suspects }: NodeView, maxCells: number): void {
  const countdown = findCountdown(moment, id);
  const share = countdown?.share ?? 0;
  const drawnShare = prefersStill.matches ? Math.ceil(share * 4) / 4 : share;
  find(`.${id} .ring`).style.setProperty('--share', String(drawnShare));

  const { snapshot, data } = moment.frame;
  const { log } = data[id]!;
  const cells = log.slice(-maxCells).map(({ value, label, isLoser = false }) => {
    const paint = value === null ? 'epoch' : paintValue(moment, value);
    const text = value !== null && tag(isLoser ? 's' : 'b', {}, value);
    return tag('span', { class: paint }, text, label !== '' && tag('small', {}, label));
  });

  const isSkewed = snapshot.faults.some(({ params }) => params?.kind === 'skew' && params.node === id);
  const suspicion = suspects?.length ? `suspects ${suspects.join(' ')}` : null;
  const note = countdown?.name ?? (isSkewed ? 'clock +45 min' : suspicion);
  fill(
    find(`.${id} .beside`),
    tag('div', { class: 'log' }, log.length > maxCells && '…', cells),
    drawClient(moment, id) ?? tag('div', { class: 'note' }, note),
  );
}

/** The last request to a node stays beside it until the next step, and longer while it waits or if it is lost. */
function drawClient(moment: Moment, id: NodeId): MarkupChild {
  const { steps, frame, atMs } = moment;
  const index = steps.findLastIndex(({ node }) => node === id);
  const step = steps[index];
  if (step === undefined || !('key' in step.command)) return null;
  const isCurrent = index === steps.length - 1 || findReply(step, atMs) === null;
  if (!isCurrent && frame.verdicts.get(index)?.mark !== 'LOST') return null;

  const { value } = step.command;
  return tag(
    'div',
    { class: 'client' },
    value === null ? 'read →' : ['write ', tag('bdi', {}, value), ' →'],
    drawResult(moment, index),
  );
}
