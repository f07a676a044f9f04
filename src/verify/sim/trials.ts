import type { ModeName } from '../../replication/modes.ts';
import { leaderlessTrial } from './leaderless/trial.ts';
import { multiLeaderTrial } from './multi-leader/trial.ts';
import { singleLeaderTrial } from './single-leader/trial.ts';
import type { Trial } from './trial.ts';

/** What each replication mode provides to the simulator. */
export const trials: Readonly<Record<ModeName, Trial>> = {
  'single-leader': singleLeaderTrial,
  'multi-leader': multiLeaderTrial,
  leaderless: leaderlessTrial,
};

/** Throws `RangeError` when there is no such mode. */
export function trialOf(mode: string): Trial {
  const trial = Object.values(trials).find((candidate) => candidate.mode.name === mode);
  if (trial === undefined) throw new RangeError(`there is no mode ${mode}`);
  return trial;
}
