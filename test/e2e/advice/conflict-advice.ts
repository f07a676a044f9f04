import type { conflictErrors } from '../../../src/cluster/control/errors/multi-leader-errors.ts';
import { onCluster, type Advice } from './recipe.ts';

const two = '--mode multi-leader --nodes 2';

export const conflictAdvice: Readonly<Record<keyof typeof conflictErrors, Advice>> = {
  conflict: [onCluster(`${two} --detection sync --conflict record`, ['put x 1'], 'put x 2 --as bob')],
  'not-confirmed': [onCluster(`${two} --detection sync`, ['offline n2'], 'put x 1')],
  'not-home': [
    onCluster(
      '--mode multi-leader --regions eu:n1,n2/us:n3 --avoid home --homes x:eu',
      ['kill n1'],
      'put x 1',
    ),
  ],
  'bad-handler': { forPeople: 'what the handler should do' },
  'clock-behind': { forPeople: 'which clock is right' },
  'bad-edit': [onCluster(two, ['put x 1'], 'edit x add a', ['del x'])],
};
