import type { ClientRules } from '../modes.ts';
import { diffVersions } from './diff-versions.ts';
import { whyNotKept } from './guarantees.ts';
import { isOverruled, leavesValues } from './overruled.ts';

export const leaderlessClient: ClientRules = {
  hasLog: false,
  onlyReadsRepair: true,
  writer: null,
  losses: null,
  back: 'suspects',
  diff: diffVersions,
  whyNotKept,
  isOverruled,
  leavesValues,
};
