import type { RunnableMode } from '../mode.ts';
import { multiLeader } from './mode.ts';
import { MultiLeaderReplica } from './replica/replica.ts';

export const runnableMultiLeader = {
  ...multiLeader,
  create: (boot) => new MultiLeaderReplica(boot),
} satisfies RunnableMode;
