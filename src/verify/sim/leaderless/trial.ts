import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import type { Trial } from '../trial.ts';
import { LeaderlessClient } from './client.ts';
import { LeaderlessJudge } from './judge.ts';
import { LeaderlessOperator } from './operator.ts';
import { describeLeaderlessOptions, drawLeaderlessOptions, type LeaderlessSimOptions } from './options.ts';
import { leaderlessWords } from './words.ts';
import { runnableModes } from '../../../replication/replicas.ts';

/** Plugs leaderless replication into the simulator: its options, rules (the judge), operator and clients. */
export const leaderlessTrial: Trial<LeaderlessStatus, LeaderlessSimOptions> = {
  mode: runnableModes.leaderless,
  words: leaderlessWords,
  nodeCounts: [1, 2, 3, 3, 3, 3, 4, 5, 6, 7],
  drawOptions: drawLeaderlessOptions,
  describeOptions: describeLeaderlessOptions,
  fingerprint: (status) =>
    status === null ? '-' : `${status.keys} ${Object.values(status.shared).join(' ')}`,
  markOf(outcome) {
    if (outcome.type === 'refused') return outcome.code;
    return outcome.result?.kind === 'siblings' && outcome.result.values.length > 1 ? 'siblings' : null;
  },
  enter(world, { workload }) {
    const judge = new LeaderlessJudge(world);
    return {
      judge,
      // New replicas copy their keys one after another, and a lost batch is sent again only after the time that a slow
      // link needs for it. So large values need much longer to converge.
      settleWithinMs: workload.valueChars[1] > 10_000 ? 600_000 : 60_000,
      operator: new LeaderlessOperator(world, judge),
      createClient: (name, rng) => new LeaderlessClient(name, rng, judge.layouts, workload),
    };
  },
};
