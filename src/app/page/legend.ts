import { Pen, type PenMark } from './draw/pen.ts';
import { tag, type Markup } from './markup.ts';
import type { Timeline } from './page-data.ts';

type Sample = (pen: Pen) => void;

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
const stub =
  (fate: string, shape: PenMark): Sample =>
  (pen) => {
    pen.line(`message ${fate}`, [1, 10], [22, 10]);
    pen.mark(`message ${fate} end`, shape, [24, 10]);
  };

/** Explains the signs that this timeline uses. */
export function writeLegend(timeline: Timeline): Markup {
  const { operations, messages, states, events } = timeline;
  const has = (fate: string, arrives: boolean): boolean =>
    messages.some((message) => message.fate === fate && (message.arrivedMs !== null) === arrives);
  const ends = (outcome: string): boolean => operations.some((operation) => operation.outcome === outcome);
  const entries: readonly (readonly [boolean, string, Sample])[] = [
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
    [operations.length > 0, 'request or reply (timed at the client)', arrow('request write')],
    [has('delivered', true), 'message', arrow('message delivered')],
    [has('delayed', true), 'delayed', arrow('message delayed')],
    [has('held', true), 'held, then delivered', arrow('message held')],
    [has('held', false), 'held to the end', stub('held', 'pause')],
    [has('lost', false), 'lost message', stub('lost', 'cross')],
    [has('unknown', false), 'fate unknown', stub('unknown', 'dot')],
    [events.length > 0, 'event', mark('mark event', 'diamond')],
    ...(['leads', 'paused', 'down'] as const).map(
      (kind) => [states.some((state) => state.kind === kind), kind, band(kind)] as const,
    ),
    [timeline.faults.length > 0, 'fault', band('faults')],
    [timeline.alarms.length > 0, '! alarm', band('alarms')],
    [
      timeline.contradictions.some(({ isQuiet }) => isQuiet !== true),
      '# contradiction',
      mark('contradiction', 'ring'),
    ],
  ];
  const items = entries.map(([isUsed, name, draw]) => {
    const pen = new Pen({ left: 0, right: 30 });
    draw(pen);
    const sample = tag('svg', { viewBox: '0 0 30 20', 'aria-hidden': 'true' }, pen.finish());
    return isUsed && tag('li', {}, sample, name);
  });
  return tag('ul', { class: 'legend', 'aria-label': 'Legend' }, items);
}
