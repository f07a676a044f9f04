import { leaderless } from './leaderless/mode.ts';
import { LeaderlessReplica } from './leaderless/replica.ts';
import type { RunnableMode } from './mode.ts';
import type { ModeName } from './modes.ts';
import { multiLeader } from './multi-leader/mode.ts';
import { MultiLeaderReplica } from './multi-leader/replica/replica.ts';
import { singleLeader } from './single-leader/mode.ts';
import { SingleLeaderReplica } from './single-leader/replica/replica.ts';

/** Each mode with its replica. This table is apart from `modes.ts`, so that commands and supervisors load no replica. */
export const runnableModes = {
  'single-leader': { ...singleLeader, create: (boot) => new SingleLeaderReplica(boot) },
  'multi-leader': { ...multiLeader, create: (boot) => new MultiLeaderReplica(boot) },
  leaderless: { ...leaderless, create: (boot) => new LeaderlessReplica(boot) },
} satisfies Readonly<Record<ModeName, RunnableMode>>;
