import type { Planted } from '../../planted/planted.ts';
import { answers } from './answers.ts';
import { contents } from './contents.ts';
import { repairBugs } from './repairs.ts';

export const leaderlessBugs: readonly Planted[] = [...contents, ...answers, ...repairBugs];
