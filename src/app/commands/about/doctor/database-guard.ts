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
        what: `Their ports stay open, because ${reason}.`,
        fix: 'replab refuses what it can see, but no address in source code. Stop them before a first run.',
      },
    ];
  },
};
