import type { Observation } from '../../watch/observe/observation.ts';
import type { LessonScreen } from '../../report/page/page-data.ts';
import type { Lab } from '../lab.ts';
import type { ChapterResult } from './lab-player.ts';
import type { LabStep } from '../run/lab-run.ts';
import { planLab } from './plan-screens.ts';
import { listObservedLines } from './step-screen.ts';

/** A run, as far as it has got, with all that its screens need. */
export interface PlayedLab {
  readonly lab: Lab;
  readonly steps: readonly LabStep[];
  /** By the line of the command before; null if the cluster was not up. */
  readonly observations: ReadonlyMap<number, Observation | null>;
  /** By chapter; null if the chapter has not run to its end. */
  readonly results: readonly (ChapterResult | null)[];
  readonly predictions: readonly (number | null)[];
}

/** Draws the screens of a run for its page. It is passed in, because `screens/` imports this folder. */
export type LessonDrawer = (played: PlayedLab) => Promise<readonly LessonScreen[]>;

/** The lines of the commands after which the steps of a lab need an observation. */
export function listPictureLines(lab: Lab): ReadonlySet<number> {
  return listObservedLines(planLab(lab).flatMap((plan) => [...plan.opening, ...plan.screens]));
}
