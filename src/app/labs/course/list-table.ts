import { countCells } from '../../../lib/cells.ts';
import { fold } from '../../../lib/fold.ts';
import { count } from '../../../lib/text.ts';
import { table, type TableCell } from '../../text/table.ts';
import type { Style } from '../../../lib/style.ts';
import { chaptersOf, type Lab } from '../lab.ts';
import type { LabProgress } from './progress.ts';

/** A row of `lab list`. A user's own lab has no number and no part. */
export interface ListedLab {
  readonly lab: Lab;
  readonly number: number | null;
  readonly part: string | null;
  readonly done: boolean;
  readonly progress: LabProgress | null;
}

interface ListLayout {
  readonly columns: number | null;
  /** A longer list shows only the labs of the part that the reader is in. Null: no limit. */
  readonly rows: number | null;
  readonly hasParts: boolean;
  readonly style: Style;
}

/** The advice below the list, and the next prompt. */
const rowsBelow = 3;

export function drawLabList(labs: readonly ListedLab[], layout: ListLayout): string {
  const { rows, hasParts, style } = layout;
  const next = labs.find(({ done }) => !done);
  const parts = hasParts ? [...Map.groupBy(labs, ({ part }) => part).values()] : [labs];
  const drawParts = (lines: ReadonlyMap<ListedLab, readonly string[]>): readonly string[][] =>
    parts.map((members) => [
      ...(hasParts ? [style.bold(drawPartHeading(members))] : []),
      ...members.flatMap((one) => lines.get(one) ?? []),
    ]);
  // The user's own labs are no part of the course, and their heading counts them.
  const counted = hasParts ? labs.filter(({ part }) => part !== null) : labs;
  const left = counted.filter(({ done }) => !done);
  const time = left.some(({ lab }) => lab.front.minutes === null) ? '' : `, ${sumMinutes(left)} left`;
  const sum = `${counted.length - left.length} of ${count(counted.length, 'lab')} done${time}.`;
  const all = drawLabRows(labs, next, layout, fold);
  const whole = [
    all.head,
    ...drawParts(all.lines).flatMap((lines) => (hasParts ? [...lines, ''] : lines)),
    sum,
  ];
  if (!hasParts || rows === null || whole.length + rowsBelow <= rows) return whole.join('\n');
  const open = labs.filter(({ part }) => part === null || part === next?.part);
  const some = drawLabRows(open, next, layout, fitLabTitle);
  const drawn = drawParts(some.lines);
  // The parts before the reader's are all done, so they share one heading if the rows are scarce.
  const at = parts.findIndex((members) => members.some((one) => one === next));
  const before = at < 2 || drawn.flat().length + rowsBelow < rows ? [] : parts.slice(0, at);
  const short = [
    ...(before.length === 0 ? [] : [style.bold(drawPartHeading(before.flat(), 'Earlier parts'))]),
    ...drawn.slice(before.length).flat(),
    `${sum} --all lists the labs of every part.`,
  ];
  const hasHead = open.length > 0 && short.length + rowsBelow < rows;
  return [...(hasHead ? [some.head] : []), ...short].join('\n');
}

function drawPartHeading(members: readonly ListedLab[], part = members[0]!.part): string {
  const { number } = members[0]!;
  const range = number === null ? '' : `labs ${number}-${members.at(-1)!.number}, `;
  const done = members.filter((one) => one.done).length;
  return `${part ?? 'In this folder'} (${range}${done === members.length ? 'all' : done} done)`;
}

function drawLabRows(
  labs: readonly ListedLab[],
  next: ListedLab | undefined,
  { columns, style }: ListLayout,
  fit: (title: string, width: number) => readonly string[],
): { readonly head: string; readonly lines: ReadonlyMap<ListedLab, readonly string[]> } {
  const titles = ['#', 'LAB', 'MIN', 'DONE'];
  const cells = labs.map((one) => [
    `${one === next ? '>' : ' '}${String(one.number ?? '').padStart(3)}`,
    one.lab.name,
    String(one.lab.front.minutes ?? '?'),
    describeDone(one),
  ]);
  const used = titles.reduce(
    (sum, title, i) => sum + Math.max(title.length, ...cells.map((row) => row[i]!.length)) + 2,
    0,
  );
  const room = columns === null ? Infinity : Math.max(20, columns - used);
  const rows = labs.map(({ lab, done }, i): TableCell[][] => {
    const [first = '', ...rest] = fit(lab.front.title, room);
    const painted = cells[i]!.map((text): TableCell => (done ? { text, paint: 'good' } : text));
    return [[...painted, first], ...rest.map((line) => ['', '', '', '', line])];
  });
  const [head = '', ...lines] = table([...titles, 'SHOWS'], rows.flat(), style, [0, 2]).split('\n');
  return { head, lines: new Map(labs.map((one, i) => [one, lines.splice(0, rows[i]!.length)])) };
}

/** The words before the dash go first, because the name of the lab says the same. */
function fitLabTitle(title: string, width: number): readonly string[] {
  const short = title.replace(/^.+? - (.)/u, (_, first: string) => first.toUpperCase());
  return [[title, short].find((one) => countCells(one) <= width) ?? `${fold(short, width - 1)[0]}…`];
}

/** The tasks of an exercise count as its last step. */
function describeDone({ lab, done, progress }: ListedLab): string {
  if (done) return 'yes';
  return progress === null
    ? '-'
    : `${progress.chapter}/${chaptersOf(lab).length + Math.sign(lab.tasks.length)}`;
}

function sumMinutes(labs: readonly ListedLab[]): string {
  const minutes = Math.round(labs.reduce((sum, { lab }) => sum + (lab.front.minutes ?? 0), 0));
  return minutes < 120 ? count(minutes, 'minute') : `about ${Math.round(minutes / 60)} hours`;
}
