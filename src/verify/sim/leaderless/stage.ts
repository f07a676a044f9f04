import { leaderless } from '../../../replication/leaderless/mode.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import { ScenarioRunner, type ScenarioCluster } from '../scenario-runner.ts';
import { LeaderlessJudge } from './judge.ts';
import { LeaderlessOperator } from './operator.ts';
import { leaderlessWords } from './words.ts';

export type LeaderlessStage = ScenarioRunner<LeaderlessStatus, LeaderlessOperator>;

/** Creates the world for a scenario of this mode. */
export function leaderlessStage(cluster: ScenarioCluster): LeaderlessStage {
  return new ScenarioRunner({ mode: leaderless, words: leaderlessWords }, cluster, (world) => {
    const judge = new LeaderlessJudge(world);
    return { judge, operator: new LeaderlessOperator(world, judge) };
  });
}
