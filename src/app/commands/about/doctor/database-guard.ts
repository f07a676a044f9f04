import { whyNoLandlock } from '../../../../cluster/os/landlock.ts';
import type { Check } from './check.ts';

export const databaseGuardCheck: Check = {
  title: 'Your own databases',
  look() {
    const reason = whyNoLandlock();
    if (reason === null)
      return [{ level: 'ok', what: 'The kernel closes their ports to each program under test.' }];
    return [
      {
        level: 'note',
        what: `Their ports stay open to a program under test, because ${reason}. replab refuses to start one that may use them.`,
        fix: 'It cannot see an address in source code, so stop your own databases before the first run.',
      },
    ];
  },
};
