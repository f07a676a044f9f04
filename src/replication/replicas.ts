import { runnableLeaderless } from './leaderless/runnable.ts';
import type { RunnableMode } from './mode.ts';
import type { ModeName } from './modes.ts';
import { runnableMultiLeader } from './multi-leader/runnable.ts';
import { runnableSingleLeader } from './single-leader/runnable.ts';

/** Each mode with its replica. This table is apart from `modes.ts`, so that commands and supervisors load no replica. */
export const runnableModes = {
  'single-leader': runnableSingleLeader,
  'multi-leader': runnableMultiLeader,
  leaderless: runnableLeaderless,
} satisfies Readonly<Record<ModeName, RunnableMode>>;
