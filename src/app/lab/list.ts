import type { DocumentResult } from '../commands/command.ts';
import { count } from '../../lib/text.ts';
import { firstLab, ownLabs } from '../commands/shared/lab-names.ts';
import type { Style } from '../commands/style.ts';
import { table, type TableCell } from '../commands/shared/table.ts';
import { fold } from '../../lib/fold.ts';
import { spreadOverEngines } from './choose-engines.ts';
import { findLabOn, openAll, openNamed, wordFor, type FaultyLab } from './catalogue.ts';
import { coverageOf, readNotes } from './coverage.ts';
import { chaptersOf, labelOfLab, type Lab } from './lab.ts';
import { readProgress, type LabProgress } from './progress.ts';
import { escapeControls } from '../../lib/controls.ts';
import { advise } from '../../lib/advice.ts';

/**
 * Lists the labs of a folder, or all that can be run by their names, with this user's progress. Titles are folded to the
 * width of the terminal, if there is one.
 */
export function listLabs(
  dir: string | null,
  root: string,
  columns: number | null,
  engines: readonly string[] = [],
): DocumentResult {
  const opened = spreadOverEngines(dir === null ? openNamed() : openAll(dir), engines, findLabOn);
  const { faulty } = opened;
  const labs = inCourseOrder(opened.labs);
  const progress = readProgress(root);
  const next = labs.find((lab) => !isDone(lab, progress[labelOfLab(lab)])) ?? labs[0];
  return {
    kind: 'document',
    json: {
      schema: 'replab.labs/1',
      dir: dir ?? ownLabs(),
      labs: labs.map((lab) => ({
        name: lab.name,
        file: lab.file,
        ...lab.front,
        tasks: lab.tasks.map(({ title }) => title),
        progress: progress[labelOfLab(lab)] ?? null,
      })),
      faulty: faulty.map(({ name, file, error }) => ({ name, file, ...error.facts })),
    } as { readonly schema: string },
    text: (style) => {
      const listed = labs.length === 0 ? [] : [labTable(labs, progress, columns, style)];
      return [...listed, ...faultyText(faulty, style)].join('\n\n') || 'There are no labs here.';
    },
    ...(next === undefined
      ? {}
      : {
          next: [advise('lab', null, ['run', wordFor(next)]), advise('lab', null, ['show', wordFor(next)])],
        }),
  };
}

/** `firstLab` comes before the others, because they build on it. */
export function inCourseOrder(labs: readonly Lab[]): readonly Lab[] {
  return labs.toSorted((a, b) => Number(b.name === firstLab) - Number(a.name === firstLab));
}

function labTable(
  labs: readonly Lab[],
  progress: Readonly<Record<string, LabProgress>>,
  columns: number | null,
  style: Style,
): string {
  const head = ['LAB', 'MINUTES', 'DONE', 'SHOWS'];
  const cells = labs.map(
    (lab) => [lab.name, String(lab.front.minutes), doneText(lab, progress[labelOfLab(lab)])] as const,
  );
  const used = head
    .slice(0, -1)
    .map((title, i) => Math.max(title.length, ...cells.map((row) => row[i]!.length)) + 2);
  const room = columns === null ? Infinity : columns - used.reduce((sum, one) => sum + one, 0);
  const rows = labs.flatMap(({ front }, i): TableCell[][] => {
    const [name, minutes, done] = cells[i]!;
    const [first = '', ...rest] = fold(front.title, Math.max(20, room));
    return [[{ text: name, paint: 'bold' }, minutes, done, first], ...rest.map((line) => ['', '', '', line])];
  });
  return table(head, rows, style, [1]);
}

/** Returns one paragraph, or none. */
function faultyText(faulty: readonly FaultyLab[], style: Style): readonly string[] {
  if (faulty.length === 0) return [];
  const said = faulty.map(({ error }) =>
    escapeControls(`  ${error.facts['file']}:${error.facts['line']}  ${error.facts['detail']}`),
  );
  return [[style.bad(`${count(faulty.length, 'file')} cannot run as a lab:`), ...said].join('\n')];
}

function doneText(lab: Lab, progress: LabProgress | undefined): string {
  if (progress === undefined) return '-';
  return isDone(lab, progress) ? 'yes' : `${progress.chapter} of ${chaptersOf(lab).length}`;
}

function isDone(lab: Lab, progress: LabProgress | undefined): boolean {
  return progress !== undefined && progress.chapter >= chaptersOf(lab).length;
}

export function listCoverage(dir: string, columns: number | null): DocumentResult {
  const notes = readNotes(ownLabs());
  const { labs, faulty } = openAll(dir);
  const rows = coverageOf(notes, labs);
  const open = rows.filter(({ covered }) => !covered);
  return {
    kind: 'document',
    json: { schema: 'replab.lab-coverage/1', rows, open: open.map(({ ref }) => ref) } as {
      readonly schema: string;
    },
    text: (style) => {
      const indent = Math.max(...rows.map(({ ref }) => ref.length)) + 2;
      const wrap = (text: string): readonly string[] => fold(text, columns ?? Infinity, indent);
      // A topic whose parts have the labs is only a heading.
      const lines = rows.flatMap(({ ref, text, labs: by, covered }) => [
        ...wrap(text).map((line, i) => (i === 0 ? style.bold(ref) + line.slice(ref.length) : line)),
        ...(by.length === 0 ? [] : wrap(`labs: ${by.join(' ')}`).map((line) => style.good(line))),
        ...(covered ? [] : wrap('open: no lab shows it').map((line) => style.caution(line))),
      ]);
      const sum = `${rows.length - open.length} of ${count(rows.length, 'topic')} of the chapter shown, ${open.length} open`;
      return [lines.join('\n'), sum, ...faultyText(faulty, style)].join('\n\n');
    },
  };
}
