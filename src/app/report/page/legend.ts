import { Pen, type PenMark } from './draw/pen.ts';
import { buildViewport, type FigureView } from './draw/view.ts';
import { chooseVisible } from './draw/visible.ts';
import { tag, type Markup } from './markup.ts';
import type { PageOperation, TimeRange } from './page-data.ts';

type Sample = (pen: Pen) => void;
type Sign = readonly [isUsed: boolean, name: string, sample: Sample];

const mark =
  (style: string, shape: PenMark): Sample =>
  (pen) =>
    pen.mark(style, shape, [15, 10]);
const arrow =
  (style: string): Sample =>
  (pen) =>
    pen.arrow(style, [1, 10], [29, 10]);
const band =
  (style: string): Sample =>
  (pen) =>
    pen.box(`band ${style}`, [1, 4], 28, 12);
const bars =
  (style: string): Sample =>
  (pen) => {
    for (const [i, height] of [8, 14, 11].entries())
      pen.box(`crowd ${style}`, [8 + i * 5, 17 - height], 4, height);
  };
const stub =
  (outcome: string, shape: PenMark): Sample =>
  (pen) => {
    pen.line(`message ${outcome}`, [1, 10], [22, 10]);
    pen.mark(`message ${outcome} end`, shape, [24, 10]);
  };

export function writeLegend(view: FigureView): Markup {
  const items = listSigns(view).map(({ name, sample }) =>
    tag('li', {}, tag('svg', { viewBox: '0 0 30 20', 'aria-hidden': 'true' }, sample), name),
  );
  return tag('ul', { class: 'legend', 'aria-label': 'Legend' }, items);
}

/** The signs that this view uses. A sample is 30 by 20 pixels. */
export function listSigns(view: FigureView): { name: string; sample: Markup[] }[] {
  const { timeline } = view;
  const viewport = buildViewport(view);
  const visible = chooseVisible(view, viewport);
  const isInView = ({ fromMs, toMs }: TimeRange): boolean => fromMs < viewport.toMs && toMs > viewport.fromMs;
  const operations = visible.operations.single.map((i) => timeline.operations[i]!);
  const messages = visible.messages.single.map((i) => timeline.messages[i]!);
  const events = visible.events.single.filter((i) => timeline.events[i]!.kind !== 'detail');
  const states = timeline.states.filter(isInView);
  const counted = visible.operations.crowd.map((i) => timeline.operations[i]!);
  const messageOutcomes = new Set(visible.messages.crowd.map((i) => timeline.messages[i]!.fate));
  const has = (outcome: string, arrives: boolean): boolean =>
    messages.some((message) => message.fate === outcome && (message.arrivedMs !== null) === arrives);
  const ends = (outcome: string): boolean => operations.some((operation) => operation.outcome === outcome);
  const entries: readonly Sign[] = [
    [counted.length > 0, 'operations (count)', bars('write')],
    [messageOutcomes.size > 0, 'messages (count)', bars('delivered')],
    [
      counted.some(({ outcome }) => outcome !== 'ok') ||
        messageOutcomes.has('held') ||
        messageOutcomes.has('delayed'),
      'refused, unknown or late',
      bars('unknown'),
    ],
    [counted.some(({ loss }) => loss !== null) || messageOutcomes.has('lost'), 'lost', bars('gone')],
    [operations.some(({ kind }) => kind === 'write'), 'write', mark('mark write', 'square')],
    [operations.some(({ kind }) => kind === 'read'), 'read', mark('mark read', 'dot')],
    [operations.some(({ loss }) => loss !== null), 'lost write', mark('mark gone', 'bigCross')],
    [
      operations.some(({ remark }) => remark?.tone === 'warn'),
      'stale read',
      mark('mark read is-warn', 'dot'),
    ],
    [
      operations.some(({ remark }) => remark?.tone === 'bad'),
      'stale read that its client can notice',
      mark('mark read is-bad', 'dot'),
    ],
    [ends('refused'), 'refused', mark('mark refused', 'square')],
    [ends('unknown'), 'outcome unknown', mark('mark unknown', 'square')],
    ...listRequestSigns(counted.length === 0 ? operations : []),
    [has('delivered', true), 'message', arrow('message delivered')],
    [has('delayed', true), 'delayed', arrow('message delayed')],
    [has('held', true), 'held, then delivered', arrow('message held')],
    [has('held', false), 'held to the end', stub('held', 'pause')],
    [has('lost', false), 'lost message', stub('lost', 'cross')],
    [has('unknown', false), 'fate unknown', stub('unknown', 'dot')],
    [events.length > 0, 'event', mark('mark event', 'diamond')],
    ...(['leads', 'paused', 'silent', 'down'] as const).map(
      (kind) => [states.some((state) => state.kind === kind), kind, band(kind)] as const,
    ),
    [timeline.faults.some(isInView), 'fault', band('faults')],
    [timeline.alarms.some(isInView), '! alarm', band('alarms')],
    [
      visible.operations.single.some((i) => visible.contradicting.has(i)),
      '# contradiction',
      mark('contradiction', 'ring'),
    ],
  ];
  return entries
    .filter(([isUsed]) => isUsed)
    .map(([, name, draw]) => {
      const pen = new Pen({ left: 0, right: 30 });
      draw(pen);
      return { name, sample: pen.finish() };
    });
}

function listRequestSigns(operations: readonly PageOperation[]): readonly Sign[] {
  const asked = operations.filter(({ node }) => node !== null);
  const isTimed = asked.some(({ answeredMs }) => typeof answeredMs === 'number');
  return [
    [asked.length > 0, isTimed ? 'request or reply' : 'request', arrow('request write')],
    [
      asked.some(({ toMs, answeredMs }) => toMs !== null && typeof answeredMs !== 'number'),
      'reply, sent at some time in this span',
      (pen) => pen.wedge('untimed write', [1, 18], [29, 2]),
    ],
  ];
}
