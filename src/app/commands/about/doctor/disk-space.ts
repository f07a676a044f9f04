import { statfsSync } from 'node:fs';
import type { Check, MachineFinding } from './check.ts';
import { nearestExisting } from './state-directory.ts';

const mebibyte = 1024 * 1024;

export const diskSpaceCheck: Check = {
  title: 'Disk space',
  look({ root }) {
    const { bavail, bsize } = statfsSync(nearestExisting(root));
    return [spaceFinding((bavail * bsize) / mebibyte)];
  },
};

/** The store and the log of a node soon need a few MiB. One GiB is enough for a lab that writes a lot. */
export function spaceFinding(freeMiB: number): MachineFinding {
  const what = `${freeMiB >= 10_240 ? `${Math.floor(freeMiB / 1024)} GiB` : `${Math.floor(freeMiB)} MiB`} are free on the disk with the state directory.`;
  if (freeMiB >= 1024) return { level: 'ok', what };
  return {
    level: freeMiB < 100 ? 'trouble' : 'note',
    what,
    fix: 'Free some space, or set XDG_STATE_HOME to a directory on another disk.',
  };
}
