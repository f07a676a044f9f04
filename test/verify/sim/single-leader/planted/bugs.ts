import type { Planted } from '../../planted/planted.ts';
import { disk } from './disk.ts';
import { electionBugs } from './election.ts';
import { follower } from './follower.ts';
import { host } from './host.ts';
import { leader } from './leader.ts';
import { leaseBugs } from './lease.ts';
import { logKindBugs } from './log-kinds.ts';
import { memberBugs } from './members.ts';
import { operator } from './operator.ts';
import { session } from './session.ts';
import { snapshots } from './snapshots.ts';

/** A hunt uses the logical log unless its bug names another one, because only that log shows all mistakes of a rewind. */
export const singleLeaderBugs: readonly Planted[] = [
  ...host,
  ...leader,
  ...follower,
  ...disk,
  ...operator,
  ...electionBugs,
  ...leaseBugs,
  ...memberBugs,
  ...session,
  ...snapshots,
  ...logKindBugs,
].map((bug) => ({ log: 'logical', ...bug }));
