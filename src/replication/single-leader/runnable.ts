import type { RunnableMode } from '../mode.ts';
import { singleLeader } from './mode.ts';
import { SingleLeaderReplica } from './replica/replica.ts';

export const runnableSingleLeader = {
  ...singleLeader,
  create: (boot) => new SingleLeaderReplica(boot),
} satisfies RunnableMode;
