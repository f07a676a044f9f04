import type { RunnableMode } from '../mode.ts';
import { leaderless } from './mode.ts';
import { LeaderlessReplica } from './replica.ts';

export const runnableLeaderless = {
  ...leaderless,
  create: (boot) => new LeaderlessReplica(boot),
} satisfies RunnableMode;
