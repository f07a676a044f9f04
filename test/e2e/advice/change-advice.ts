import type { changeErrors } from '../../../src/cluster/control/change-errors.ts';
import type { Advice } from './recipe.ts';

export const changeAdvice: Readonly<Record<keyof typeof changeErrors, Advice>> = {
  'no-rows-in-log': { forPeople: 'whether a cluster with another log serves the purpose' },
  'position-discarded': { forPeople: 'how to undo changes in the copy' },
  'position-ahead': { forPeople: 'where the position comes from' },
  'changes-trimmed': { forPeople: 'whether the copy can do without the changes' },
};
