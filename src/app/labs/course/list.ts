import type { DocumentResult } from '../../cli/command.ts';
import type { LabAsked } from '../asked.ts';
import { count } from '../../../lib/text.ts';
import { ownLabs } from '../../commands/shared/lab-names.ts';
import type { Style } from '../../../lib/style.ts';
import { fold } from '../../../lib/fold.ts';
import { spreadOverEngines } from '../choose-engines.ts';
import {
  findLabNumber,
  findLabOn,
  openAll,
  openEach,
  openLab,
  openNamed,
  wordFor,
  type FaultyLab,
} from '../catalogue.ts';
import { coverageOf, readNotes } from './coverage.ts';
import { labelOfLab } from '../lab.ts';
import type { LabAid } from '../aid.ts';
import { drawLabList, type ListedLab } from './list-table.ts';
import { findDoneLabs, isOnTour } from './standing.ts';
import { isLabDone, readProgress } from './progress.ts';
import { findCoursePart, tourLabs } from './syllabus.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { advise, type Advice } from '../../../lib/advice.ts';

/** Lists the labs of a folder, or all that can be run by their names, with this user's progress. */
export function listLabs(
  { dir, engines, tour, all }: Pick<LabAsked, 'dir' | 'engines' | 'tour' | 'all'>,
  root: string,
  { columns, rows }: Pick<LabAid, 'columns' | 'rows'>,
): DocumentResult {
  const opened = tour
    ? openEach(tourLabs, (name) => openLab(null, name))
    : dir === null
      ? openNamed()
      : openAll(dir);
  const { labs, faulty } = spreadOverEngines(opened, engines, findLabOn);
  const [saved, doneLabs] = [readProgress(root), findDoneLabs(root)];
  const isCourse = dir === null && engines.length === 0;
  const listed = labs.map((lab): ListedLab => {
    const number = findLabNumber(lab);
    const progress = saved[labelOfLab(lab)];
    const done = isCourse && number !== null ? doneLabs.has(lab.name) : isLabDone(lab, progress);
    return {
      lab,
      number,
      part: number === null ? null : findCoursePart(lab.name),
      done,
      progress: progress ?? null,
    };
  });
  const next = listed.find(({ done }) => !done);
  const adviseOn = ({ lab, number }: ListedLab): Advice =>
    isCourse && number !== null
      ? advise('lab', null, ['next'], tour || isOnTour(root) ? { tour: true } : {})
      : advise('lab', null, ['run', wordFor(lab)]);
  return {
    kind: 'document',
    json: {
      schema: 'replab.labs/1',
      dir: dir ?? ownLabs(),
      labs: listed.map(({ lab, ...standing }) => ({
        name: lab.name,
        file: lab.file,
        ...lab.front,
        tasks: lab.tasks.map(({ title }) => title),
        ...standing,
      })),
      faulty: faulty.map(({ name, file, error }) => ({ name, file, ...error.facts })),
    } as { readonly schema: string },
    text: (style) => {
      const layout = { columns, rows: all ? null : rows, hasParts: isCourse && !tour, style };
      const drawn = labs.length === 0 ? [] : [drawLabList(listed, layout)];
      return [...drawn, ...faultyText(faulty, style)].join('\n\n') || 'There are no labs here.';
    },
    next: next === undefined ? [] : [adviseOn(next)],
  };
}

/** Returns one paragraph, or none. */
function faultyText(faulty: readonly FaultyLab[], style: Style): readonly string[] {
  if (faulty.length === 0) return [];
  const said = faulty.map(({ error }) =>
    escapeControls(`  ${error.facts['file']}:${error.facts['line']}  ${error.facts['detail']}`),
  );
  return [[style.bad(`${count(faulty.length, 'file')} cannot run as a lab:`), ...said].join('\n')];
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
