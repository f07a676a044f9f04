import { differentVersions } from '../../../replication/leaderless/observer.ts';
import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { leavesValues } from '../../../cluster/client/node-connection.ts';
import { diffVersions } from './diff-versions.ts';
import { whyNotKept } from './guarantees.ts';
import { isOverruled } from './overruled.ts';

export const leaderlessClient: ClientRules = {
  hasCommonLog: false,
  needsRepair: (difference) => difference.endsWith(differentVersions),
  writer: null,
  losses: null,
  back: 'suspects',
  chaosCommands: ['repair'],
  diff: diffVersions,
  whyNotKept,
  isOverruled,
  leavesValues,
};
