/**
 * Sets up a scenario: a scripted single-leader run. Its `play` function kills nodes and sends requests through a
 * "stage".
 */
import type { SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import { ScenarioRunner, type ScenarioCluster } from '../scenario-runner.ts';
import { SingleLeaderJudge } from '../../../../src/verify/sim/single-leader/judge.ts';
import { SingleLeaderOperator } from '../../../../src/verify/sim/single-leader/operator.ts';
import { singleLeaderWords } from '../../../../src/verify/sim/single-leader/words.ts';
import { runnableModes } from '../../../../src/replication/replicas.ts';

export type SingleLeaderStage = ScenarioRunner<SingleLeaderStatus, SingleLeaderOperator>;

export interface SingleLeaderScenario extends ScenarioCluster {
  play(stage: SingleLeaderStage): void;
}

/** Creates the world for a scenario of this mode. The first node leads. */
export function singleLeaderStage(cluster: ScenarioCluster): SingleLeaderStage {
  return new ScenarioRunner(
    { mode: runnableModes['single-leader'], words: singleLeaderWords },
    cluster,
    (world) => {
      const judge = new SingleLeaderJudge(world);
      return { judge, operator: new SingleLeaderOperator(world, true, judge) };
    },
  );
}
