import { readFileSync } from 'node:fs';
import { findLabFile, isOwnLab, ownLabs } from '../../commands/shared/lab-names.ts';
import type { Lab } from '../lab.ts';
import { readProgress, readTourChoice } from './progress.ts';
import { courseLabs, findCoursePart, tourLabs } from './syllabus.ts';

/** How far a reader is in the course, or in the tour. Numbers count from 1, within that track. */
export interface CourseStanding {
  readonly track: 'course' | 'tour';
  readonly total: number;
  readonly done: number;
  /** Null if no other lab is left. */
  readonly next: { readonly name: string; readonly number: number } | null;
}

export interface CoursePosition extends CourseStanding {
  readonly number: number;
  readonly part: string;
}

/** The next lab is the first one that is not done. With `after`, the labs behind that one come first. */
export function findStanding(root: string, isTour: boolean, after: string | null = null): CourseStanding {
  const labs = isTour ? tourLabs : courseLabs;
  const done = findDoneLabs(root);
  const open = labs.map((name, i) => ({ name, number: i + 1 })).filter(({ name }) => !done.has(name));
  const here = after === null ? 0 : labs.indexOf(after) + 1;
  return {
    track: isTour ? 'tour' : 'course',
    total: labs.length,
    done: labs.length - open.length,
    next: open.find(({ number }) => number > here) ?? open.find(({ number }) => number < here) ?? null,
  };
}

/** A reader who has finished more labs outside the tour is taking them all. */
const maxLookedUp = 2;

/** The tour is offered until the reader finishes it, or turns to the whole list of labs. */
export function isOnTour(root: string): boolean {
  const others = [...findDoneLabs(root)].filter((name) => !tourLabs.includes(name));
  return (readTourChoice(root) ?? others.length <= maxLookedUp) && findStanding(root, true).next !== null;
}

/** Such as "lab 14" and "stop 3". A lab has only its number in the course, which `lab run` takes, so the tour counts stops. */
export function numberInTrack(track: CourseStanding['track'], number: number): string {
  return `${track === 'tour' ? 'stop' : 'lab'} ${number}`;
}

/** Null for a user's own file. */
export function findCoursePosition(
  root: string,
  { name, file }: Pick<Lab, 'name' | 'file'>,
  isTour = false,
): CoursePosition | null {
  const part = findCoursePart(name);
  const number = (isTour ? tourLabs : courseLabs).indexOf(name) + 1;
  if (!isOwnLab(file) || part === null || number === 0) return null;
  return { ...findStanding(root, isTour, name), number, part };
}

/** Such as "lab 14 of 57" and "tour 3 of 8". */
export function labelCoursePosition({ track, number, total }: CoursePosition): string {
  return `${track === 'tour' ? 'tour' : 'lab'} ${number} of ${total}`;
}

/** The labs of the course that the reader has finished, on any engine. */
export function findDoneLabs(root: string): ReadonlySet<string> {
  const names = Object.entries(readProgress(root)).flatMap(([label, { chapter, done }]) => {
    const name = label.split(' ')[0]!;
    if (!courseLabs.includes(name)) return [];
    return (done ?? (name === label && chapter >= countChapters(name))) ? [name] : [];
  });
  return new Set(names);
}

/** For stored progress that lacks `done`. It loads no parser, because a bare `replab` has to be quick. */
function countChapters(name: string): number {
  return readFileSync(findLabFile(ownLabs(), name), 'utf8').match(/^## Predict/gm)?.length ?? 1;
}
