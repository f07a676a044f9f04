import { courseChallenges } from '../../../verify/challenges/course.ts';

/** The challenge in which a reader builds what this lab shows; undefined if there is none. */
export function findChallengeOfLab(lab: string): string | undefined {
  return courseChallenges.find((challenge) => challenge.lab === lab)?.name;
}
