import type { changeErrors } from '../../../src/cluster/control/errors/change-errors.ts';
import { onCluster, type Advice } from './recipe.ts';

export const changeAdvice: Readonly<Record<keyof typeof changeErrors, Advice>> = {
  'no-rows-in-log': [onCluster('--nodes 1 --log statement', [], 'log --cdc', [undefined, 'log'])],
  'position-discarded': { forPeople: 'how to undo changes in the copy' },
  'position-ahead': { forPeople: 'where the position comes from' },
  'cursor-foreign': { forPeople: 'how to empty the copy' },
  'cursor-newer': { forPeople: 'installing the newer replab' },
  'changes-trimmed': { forPeople: 'whether the copy can do without the changes' },
};
