import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import type { Trial } from '../trial.ts';
import { SingleLeaderClient } from './client.ts';
import { SingleLeaderJudge } from './judge.ts';
import { SingleLeaderOperator } from './operator.ts';
import {
  describeSingleLeaderOptions,
  drawSingleLeaderOptions,
  type SingleLeaderSimOptions,
} from './options.ts';
import { singleLeaderWords } from './words.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { must } from '../must.ts';
import type { World } from '../world.ts';
import { runnableModes } from '../../../replication/replicas.ts';

const electWithinMs = 20_000;

/** Plugs single-leader replication into the simulator: its options, rules (the judge), operator and clients. */
export const singleLeaderTrial: Trial<SingleLeaderStatus, SingleLeaderSimOptions> = {
  mode: runnableModes['single-leader'],
  words: singleLeaderWords,
  nodeCounts: [2, 3, 3, 3, 3, 4, 5, 5],
  drawOptions: drawSingleLeaderOptions,
  describeOptions: describeSingleLeaderOptions,
  fingerprint: (status) => `${status?.chain} ${status?.digest.value}`,
  /** Counts the refusals that only clients with sessions get, to show that the seeds reach them. */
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
      outlastFault: () => lastCut !== null && checkFailoverDuringCut(world, operator.writableNode(), lastCut),
      createClient: (name, rng) => new SingleLeaderClient(name, rng, cluster, workload),
    };
  },
};

/**
 * Cuts the messages to or from the leader of a healthy cluster, and heals the cut only when the other nodes have
 * replaced that leader. Returns false, and does nothing, if the settings do not promise such a failover.
 */
function checkFailoverDuringCut(
  world: World<SingleLeaderStatus>,
  leader: NodeId,
  direction: 'to' | 'from',
): boolean {
  const others = world.ids.filter((id) => id !== leader);
  if (others.length < 2 || world.node(leader).status?.settings['failover'] !== 'quorum') return false;
  const [from, to] = direction === 'to' ? [others, [leader]] : [[leader], others];
  world.fault({ kind: 'cut', from, to });
  const isReplaced = (): boolean => others.some((id) => world.node(id).status?.established === true);
  world.run(world.clock.now + electWithinMs, isReplaced);
  must(isReplaced(), 'a majority replaces a leader that is cut off in one direction', { leader, direction });
  world.heal();
  return true;
}
