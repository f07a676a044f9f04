import { contradictionSizeMax } from './draw/visible.ts';
import { styleOperation } from './draw/lane-flags.ts';
import { printSubject, type PageSubject } from './draw/view.ts';
import { tag, type Markup, type MarkupChild } from './markup.ts';
import { finalReadsLane, type PageFact, type Timeline } from './page-data.ts';
import { clipText, nameLane, printAmount, printElapsed, printInstant, wordOutcome } from './wording.ts';

const rowsMax = 60;
const contradictionsMax = 30;

export function writeFacts(style: string, facts: readonly PageFact[]): MarkupChild {
  const pairs = facts.map(({ name, value }) => tag('div', {}, tag('dt', {}, name), tag('dd', {}, value)));
  return facts.length > 0 && tag('dl', { class: style }, pairs);
}

/** The contents of a timeline as text. `id` is that of its figure, to which the rows link. */
export function writeTables(timeline: Timeline, id: string): MarkupChild {
  const hasFinalReads = timeline.lanes.some(({ name }) => name === finalReadsLane);
  const meanings = listMeanings(timeline);
  const all = [...timeline.operations.keys()];
  const lost = all.filter((i) => timeline.operations[i]!.loss !== null);
  return [
    writeList(id, 'lost-writes', 'Lost writes', lost.length, rowsMax, lost.length <= 20, () =>
      tabulateOperations(timeline, id, lost.slice(0, rowsMax)),
    ),
    writeList(
      id,
      'contradictions',
      'Contradictions',
      timeline.contradictions.length,
      contradictionsMax,
      true,
      () => listContradictions(timeline, id),
    ),
    writeList(
      id,
      'operations',
      hasFinalReads ? 'Operations and final reads' : 'Operations',
      all.length,
      rowsMax,
      false,
      () => tabulateOperations(timeline, id, all.slice(0, rowsMax)),
    ),
    writeHappenings(timeline, id),
    meanings.length > 0 &&
      tag(
        'details',
        { id: `${id}-classes` },
        tag('summary', {}, 'Kinds of messages'),
        writeFacts('meanings', meanings),
      ),
    timeline.settings.length > 0 &&
      tag(
        'details',
        { open: true },
        tag('summary', {}, 'Configuration'),
        writeFacts('facts', timeline.settings),
      ),
  ];
}

function listMeanings({ messageClasses }: Timeline): PageFact[] {
  return messageClasses.flatMap(({ name, means }) => (means === undefined ? [] : { name, value: means }));
}

/** Links to the lists that explain the figure with this `id`. */
export function linkSections(timeline: Timeline, id: string): Markup[] {
  const { operations, contradictions } = timeline;
  const links = [
    [operations.some(({ loss }) => loss !== null), `${id}-lost-writes`, 'Lost writes'],
    [contradictions.length > 0, `${id}-contradictions`, 'Contradictions'],
    [listMeanings(timeline).length > 0, `${id}-classes`, 'Kinds of messages'],
  ] as const;
  return links.flatMap(([exists, target, text]) => (exists ? tag('a', { href: `#${target}` }, text) : []));
}

function writeList(
  id: string,
  style: string,
  title: string,
  total: number,
  limit: number,
  open: boolean,
  write: () => Markup,
): MarkupChild {
  const amount = `${total > limit ? `the first ${limit} of ` : ''}${printAmount(total)}`;
  const summary = tag('summary', {}, `${title} `, tag('small', {}, amount));
  return total > 0 && tag('details', { class: style, id: `${id}-${style}`, open }, summary, write());
}

function linkSubject(id: string, subject: PageSubject, text: string): Markup {
  return tag('a', { href: `#${id}`, 'data-subject': printSubject(subject) }, clipText(text, 160));
}

function writeTable(heads: readonly string[], rows: readonly (readonly MarkupChild[])[]): Markup {
  const writeRow = (cell: string, cells: readonly MarkupChild[]): Markup =>
    tag('tr', {}, ...cells.map((content) => tag(cell, {}, content)));
  const body = rows.map((cells) => writeRow('td', cells));
  const table = tag('table', {}, tag('thead', {}, writeRow('th', heads)), tag('tbody', {}, body));
  return tag('div', { class: 'scrolls' }, table);
}

function tabulateOperations(timeline: Timeline, id: string, indexes: readonly number[]): Markup {
  const rows = indexes.map((index) => {
    const operation = timeline.operations[index]!;
    const { fromMs, toMs, lane, node, text } = operation;
    return [
      printInstant(fromMs),
      nameLane(timeline, lane),
      nameLane(timeline, node),
      linkSubject(id, { list: 'operations', index }, text),
      toMs === null ? '' : printElapsed(toMs - fromMs),
      tag('span', { class: styleOperation(operation) }, wordOutcome(operation)),
    ];
  });
  return writeTable(['time', 'client', 'node', 'operation', 'took', 'result'], rows);
}

function listContradictions(timeline: Timeline, id: string): Markup {
  const items = timeline.contradictions
    .slice(0, contradictionsMax)
    .map(({ claim, standing, why, operations }, index) =>
      tag(
        'li',
        {},
        why.slice(0, 1).map((line) => tag('p', { class: 'sentence' }, line)),
        linkSubject(id, { list: 'contradictions', index }, `#${index + 1} violates: ${claim}`),
        standing !== '' && tag('small', {}, ` ${standing}`),
        why.slice(1, 12).map((line) => tag('p', {}, line)),
        operations.length > 0 && tabulateOperations(timeline, id, operations.slice(0, contradictionSizeMax)),
        operations.length > contradictionSizeMax &&
          tag(
            'small',
            {},
            `It has ${printAmount(operations.length)} operations. The diagram marks them while it is selected.`,
          ),
      ),
    );
  return tag('ul', {}, items);
}

function writeHappenings(timeline: Timeline, id: string): MarkupChild {
  const spans = (['faults', 'alarms', 'states'] as const).flatMap((list) =>
    timeline[list].map((span, index) => ({ lane: null, ...span, subject: { list, index } })),
  );
  const events = timeline.events.flatMap(({ atMs, kind, lane, name, title = name, text }, index) =>
    kind === 'detail'
      ? []
      : {
          fromMs: atMs,
          toMs: null,
          lane,
          text: text.startsWith(title) ? text : `${title}: ${text}`,
          subject: { list: 'events' as const, index },
        },
  );
  const all = [...spans, ...events].toSorted((a, b) => a.fromMs - b.fromMs);
  const rows = all
    .slice(0, rowsMax)
    .map(({ fromMs, toMs, lane, text, subject }) => [
      printInstant(fromMs),
      nameLane(timeline, lane),
      linkSubject(id, subject, text),
      toMs === null ? '' : printElapsed(toMs - fromMs),
    ]);
  return writeList(id, 'happenings', 'Faults, states and events', all.length, rowsMax, false, () =>
    writeTable(['time', 'node', 'what happened', 'lasted'], rows),
  );
}
