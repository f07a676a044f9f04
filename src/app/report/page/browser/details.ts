import { max, min } from 'd3-array';
import { findHighlightedOperations, printSubject, type PageSubject } from '../draw/view.ts';
import { tag, type MarkupChild } from '../markup.ts';
import type { PageMessage, TimeRange, Timeline } from '../page-data.ts';
import {
  nameLane,
  printCount,
  printElapsed,
  printInstant,
  wordMessageOutcome,
  wordOutcome,
} from '../wording.ts';

const linesMax = 40;

/** Returns a title and some lines about one thing. */
export function describeSubject(timeline: Timeline, { list, index }: PageSubject): string[] {
  switch (list) {
    case 'operations': {
      const operation = timeline.operations[index]!;
      const { text, lane, node, fromMs, toMs, detail } = operation;
      const route = `${nameLane(timeline, lane)}${node === null ? '' : ` → ${nameLane(timeline, node)}`}`;
      const end = toMs === null ? 'no answer is recorded' : `took ${printElapsed(toMs - fromMs)}`;
      return [text, `${route} at ${printInstant(fromMs)}, ${end}: ${wordOutcome(operation)}`, detail];
    }
    case 'messages': {
      const message = timeline.messages[index]!;
      return [message.text, describeJourney(timeline, message), timeline.messageClasses[message.class]!.name];
    }
    case 'events': {
      const { name, title = name, text, lane, atMs } = timeline.events[index]!;
      return [
        title,
        `${lane === null ? '' : `on ${nameLane(timeline, lane)} `}at ${printInstant(atMs)}`,
        text,
      ];
    }
    case 'contradictions': {
      const { claim, standing, why } = timeline.contradictions[index]!;
      return [`#${index + 1} ${why[0] ?? ''}`, `This violates: ${claim}`, standing, ...why.slice(1)];
    }
    default: {
      const { text, fromMs, toMs } = timeline[list][index]!;
      return [text, `from ${printInstant(fromMs)} to ${printInstant(toMs)} (${printElapsed(toMs - fromMs)})`];
    }
  }
}

function describeJourney(timeline: Timeline, message: PageMessage): string {
  const route = `${nameLane(timeline, message.from)} → ${nameLane(timeline, message.to)}`;
  return `${route} at ${printInstant(message.sentMs)}: ${wordMessageOutcome(message)}`;
}

export function writeLines([title, ...lines]: readonly string[]): MarkupChild {
  return [tag('b', {}, title ?? ''), lines.map((line) => line !== '' && tag('p', {}, line))];
}

/** The panel of the selected thing. An operation lists its messages; other things list their operations. */
export function writeDetails(timeline: Timeline, subject: PageSubject): MarkupChild {
  const isOperation = subject.list === 'operations';
  const list = isOperation ? 'messages' : 'operations';
  const related = isOperation
    ? timeline.messages.flatMap(({ operations }, i) => (operations.includes(subject.index) ? [i] : []))
    : findHighlightedOperations(timeline, subject);
  const items = related.slice(0, linesMax).map((index) => {
    const [title, line] = describeSubject(timeline, { list, index });
    const link = tag('a', { href: '#', 'data-subject': printSubject({ list, index }) }, title!);
    return tag('li', {}, link, ` ${line}`);
  });
  const rest = related.length - items.length;
  return [
    tag('button', { 'data-key': 'Escape' }, 'Close'),
    tag('button', { 'data-key': 'z' }, 'Zoom to it'),
    writeLines(describeSubject(timeline, subject)),
    tag('ol', {}, items),
    rest > 0 && tag('p', {}, `and ${printCount(rest, isOperation ? 'more message' : 'more operation')}`),
  ];
}

/** Returns null for a contradiction whose operations are not on the page. */
export function findSubjectRange(timeline: Timeline, subject: PageSubject): TimeRange | null {
  const { list, index } = subject;
  if (list === 'events') return { fromMs: timeline.events[index]!.atMs, toMs: timeline.events[index]!.atMs };
  if (list === 'messages') {
    const { sentMs, arrivedMs } = timeline.messages[index]!;
    return { fromMs: sentMs, toMs: arrivedMs ?? sentMs };
  }
  if (list !== 'operations' && list !== 'contradictions') return timeline[list][index]!;
  const times = findHighlightedOperations(timeline, subject).flatMap((i) => {
    const { fromMs, toMs } = timeline.operations[i]!;
    return [fromMs, toMs ?? fromMs];
  });
  return times.length === 0 ? null : { fromMs: min(times)!, toMs: max(times)! };
}
