import { advise } from '../../../lib/advice.ts';
import { fold } from '../../../lib/fold.ts';
import { capitalize, count } from '../../../lib/text.ts';
import type { DocumentResult, StreamItem } from '../../cli/command.ts';
import type { LabAsked } from '../asked.ts';
import type { Style } from '../../../lib/style.ts';
import type { LabAid } from '../aid.ts';
import { openLab } from '../catalogue.ts';
import type { Lab } from '../lab.ts';
import { describeCoursePosition } from './further-work.ts';
import { readTourChoice } from './progress.ts';
import {
  findCoursePosition,
  findStanding,
  isOnTour,
  labelCoursePosition,
  numberInTrack,
  type CourseStanding,
} from './standing.ts';
import { findCoursePart, tourLabs } from './syllabus.ts';

const barCells = 30;

/** The answer of `replab lab`, and of `lab next` where it opens nothing: how far the reader is, and which lab comes next. */
export function reportStanding(
  root: string,
  asked: Pick<LabAsked, 'action' | 'tour'>,
  { width }: Pick<LabAid, 'width'>,
): DocumentResult {
  const isTour = asked.tour || (asked.action === 'status' && isOnTour(root));
  const standing = findStanding(root, isTour);
  const next = standing.next === null ? null : describeNextLab(standing.next);
  const other = findStanding(root, !isTour);
  const [course, tour] = isTour ? [other, standing] : [standing, other];
  // A script gets the tour only if the reader has asked for it.
  const reported = asked.tour || readTourChoice(root) ? standing : course;
  const json = {
    schema: 'replab.lab-next/1',
    ...reported,
    next: reported.next && describeNextLab(reported.next),
  };
  const sentences = [
    next === null
      ? `You have done every lab of the ${standing.track}.`
      : `${capitalize(numberInTrack(standing.track, next.number))} of ${standing.total} is next: ${next.name} (${count(next.minutes, 'minute')})`,
    ...(next === null ? [] : [next.title]),
    ...(tour.next === null
      ? []
      : [
          '',
          `The tour shows the main ideas in ${tourLabs.length} labs, in about an hour. The other labs are its reference.`,
        ]),
  ];
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        drawStanding(tour, style),
        drawStanding(course, style),
        '',
        ...sentences.map((one) => fold(one, width).join('\n')),
      ].join('\n'),
    next: [
      ...(isTour && next !== null ? [standing] : [standing, other])
        .filter((one) => one.next !== null)
        .map(({ track }) => advise('lab', null, ['next'], track === 'tour' ? { tour: true } : {})),
      advise('lab', null, ['list']),
      advise('help', null, ['lab']),
    ],
  };
}

/** The last lines of a lab that ran in lines: the reader's position. */
export function tellLabFinished(
  root: string,
  lab: Lab,
  { called }: Pick<LabAid, 'called'>,
  isTour = false,
): StreamItem {
  const lines = describeCoursePosition(findCoursePosition(root, lab, isTour), called);
  return { json: null, text: () => (lines.length === 0 ? null : ['', ...lines].join('\n')) };
}

/** The last lines of `lab step` if the reader leaves before its end. */
export function tellLabLeft(root: string, lab: Lab, again: string, isTour: boolean): StreamItem {
  const position = findCoursePosition(root, lab, isTour);
  const where = position === null ? '' : ` (${labelCoursePosition(position)})`;
  return { json: null, text: () => `\nYou left ${lab.name}${where}. To begin it again:\n  ${again}` };
}

function describeNextLab({ name, number }: NonNullable<CourseStanding['next']>) {
  const { title, minutes } = openLab(null, name).front;
  // Each lab of the course states its minutes.
  return { name, number, part: findCoursePart(name), title, minutes: minutes! };
}

function drawStanding({ track, done, total }: CourseStanding, style: Style): string {
  // The first lab fills a cell, and only the last lab fills the bar.
  const full = done === 0 ? 0 : Math.max(1, Math.floor((done / total) * barCells));
  const bar = `${style.good('#'.repeat(full))}${style.dim('-'.repeat(barCells - full))}`;
  return `${style.bold(track === 'tour' ? 'tour' : 'all ')}  [${bar}]  ${done} of ${total} labs done`;
}
