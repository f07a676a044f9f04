import type { ClientRules } from '../../cluster/client/client-rules.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { customConditions } from './conditions.ts';

/** Nodes that run the user's program. A client may ask any of them, and knows only their answers. */
export const customClient: ClientRules = {
  hasCommonLog: false,
  lacksPositions: true,
  namesUsers: true,
  casNeedsKey: true,
  leader: null,
  conditions: customConditions,
  losses: null,
  back: 'running',
  chaosCommands: [],
  loadDiff: async () => (await import('./diff.ts')).diffPrinted,
  loadDataReader() {
    const detail = 'replab cannot read all data of your program';
    return Promise.reject(new ReplabError('unsupported', { detail }));
  },
  whyNotKept: () => 'only your program can keep it, with a `token` in its replies',
  isOverruled: () => false,
};
