import { singleLeader } from '../../../replication/single-leader/mode.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import type { Trial } from '../trial.ts';
import { SingleLeaderClient } from './client.ts';
import { SingleLeaderJudge } from './judge.ts';
import { outlastCut } from './lasting-cut.ts';
import { SingleLeaderOperator } from './operator.ts';
import {
  describeSingleLeaderOptions,
  drawSingleLeaderOptions,
  type SingleLeaderSimOptions,
} from './options.ts';
import { singleLeaderScenarios } from './scenarios.ts';
import { singleLeaderWords } from './words.ts';

export const singleLeaderTrial: Trial<SingleLeaderStatus, SingleLeaderSimOptions> = {
  mode: singleLeader,
  words: singleLeaderWords,
  scenarios: singleLeaderScenarios,
  nodeCounts: [2, 3, 3, 3, 3, 4, 5, 5],
  drawOptions: drawSingleLeaderOptions,
  describeOptions: describeSingleLeaderOptions,
  fingerprint: (status) => `${status?.chain} ${status?.digest.value}`,
  /** Answers to sessions. */
  markOf(outcome) {
    if (outcome.type !== 'refused') return null;
    return outcome.code === 'behind' || outcome.code === 'write-lost' ? outcome.code : null;
  },
  enter(world, { operatorRemembers, workload, roaming, lastCut }) {
    const judge = new SingleLeaderJudge(world);
    const operator = new SingleLeaderOperator(world, operatorRemembers, judge);
    const cluster = { nodes: () => world.ids, leaders: () => operator.leaders(), roaming };
    return {
      judge,
      operator,
      outlastFault: () => lastCut !== null && outlastCut(world, operator.writableNode(), lastCut),
      createClient: (name, rng) => new SingleLeaderClient(name, rng, cluster, workload),
    };
  },
};
