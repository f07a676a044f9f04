/** The end of a lab. It is apart from `standing.ts`, so that a bare `replab` does not load the challenges. */
import { findChallengeOfLab } from './lab-challenge.ts';
import { numberInTrack, type CoursePosition } from './standing.ts';
import { courseLabs, courseParts, tourLabs } from './syllabus.ts';

/** The lines with which a lab ends. `called` is the start of a command line. */
export function describeCoursePosition(position: CoursePosition | null, called: string): readonly string[] {
  if (position === null) return [];
  const { track, number, total, done, next } = position;
  const here = `This was ${numberInTrack(track, number)} of ${total} in the ${track}. You have done ${done === total ? 'them all' : done}.`;
  const lines = [here, ...describeFurtherWork(position, called)];
  if (next === null) return lines;
  return [...lines, `Next: ${called} lab ${track === 'tour' ? 'next --tour' : `run ${next.name}`}`];
}

/** What a reader can do after a lab that has a challenge, at the end of a part, or at the end of the tour. */
export function describeFurtherWork(
  { track, number, next }: CoursePosition,
  called: string,
): readonly string[] {
  const lab = (track === 'tour' ? tourLabs : courseLabs)[number - 1]!;
  const built = nameChallenge(lab, called);
  if (track === 'tour') return next === null ? [...built, ...listAfterTour(called)] : built;
  if (built.length > 0) return built;

  const endedPart = courseParts.find(({ labs }) => labs.at(-1) === lab);
  const ofPart = endedPart?.labs.flatMap((name) => findChallengeOfLab(name) ?? []) ?? [];
  return ofPart.map((challenge) => `Build this part yourself: ${called} challenge ${challenge}`);
}

/** The line that names the challenge of a lab of the course; none if the lab has no challenge. */
export function nameChallenge(lab: string, called: string): readonly string[] {
  const challenge = findChallengeOfLab(lab);
  return challenge === undefined ? [] : [`Build it yourself: ${called} challenge ${challenge}`];
}

function listAfterTour(called: string): readonly string[] {
  return [
    `Write your own node: ${called} challenge`,
    `Break a cluster yourself: ${called} up && ${called} watch`,
    `Solve an exercise: ${called} lab run exercise-single-leader`,
    `Look up a topic in the other labs: ${called} lab list`,
  ];
}
