import { setTimeout as wait } from 'node:timers/promises';
import { longestRoundTripMs } from '../../../model/regions.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { compareEpochs, parseEpoch, zeroEpoch, type Epoch } from '../../../replication/log/position.ts';
import { shardsOf } from '../../../replication/shard.ts';
import { newestLeader } from '../../../replication/single-leader/operator/promotion.ts';
import {
  chooseHeir,
  findNewerData,
  findObstacle,
  findUnconfirmed,
  type LedShard,
} from '../../../replication/single-leader/operator/removal.ts';
import { parseSettings } from '../../../replication/single-leader/settings.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type {
  ClusterOperator,
  Led,
  MemberOperator,
  OperatorDependencies,
  Removal,
  SettingTexts,
} from '../../../cluster/supervisor/operator.ts';
import { growingPause } from '../../../cluster/os/growing-pause.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { readEvent } from '../../../model/event.ts';
import { logsOf, probeLeaders } from './logs.ts';
import { shardField } from './running-node.ts';

/** The remaining nodes have this long to confirm a removal, plus some round trips between regions. */
const confirmMs = 10_000;
/** A leader has this long to reach a node that has just started, or whose links have just healed. */
const reconnectMs = 3000;
const minPauseMs = 10;
/** An old leader lives on for this time and sends its clients to the new one. A write that meets its end is unknown. */
const redirectMs = 500;

/** The leaders change the members in their logs by themselves. This code checks a change before, and waits for it. */
export function createMemberOperator(
  dependencies: OperatorDependencies,
  promote: ClusterOperator['promote'],
): MemberOperator {
  const { spec } = dependencies;
  return {
    findSource: async () => (await findLeaders(dependencies))[0]!.leader.id,
    async release(node, removal) {
      const shards = await awaitReconnection(dependencies, removal);
      const newestEpochs = readNewestEpochs(dependencies);
      for (const [shard, seen] of shards.entries()) {
        const obstacle = findObstacle(node, seen) ?? findNewerData(node, seen, newestEpochs.get(shard));
        if (obstacle === null) continue;
        const { code, ...facts } = obstacle;
        throw new ReplabError(code, {
          cluster: spec.name,
          node,
          ...facts,
          ...shardField(dependencies, shard),
        });
      }
      const handedOver: Led[] = [];
      for (const [shard, seen] of shards.entries()) {
        removal.refuseIfEnded();
        if (seen.leader.id !== node) continue;
        const heir = chooseHeir(seen);
        removal.item({ progress: `${node} hands over to ${heir}` });
        const { epoch } = await promote({ node: heir, shard, force: false }, removal);
        handedOver.push({ shard, node: heir, epoch });
      }
      if (handedOver.length > 0) await wait(redirectMs);
      removal.announce();
      await awaitRemoval(dependencies, node, removal);
      const remaining = spec.nodes.filter((id) => id !== node);
      return { handedOver, options: fitOptions(spec.options, shards[0]!.leader.status.settings, remaining) };
    },
  };
}

/** For each shard, the highest epoch that a node has led. The nodes that answer may not have heard of it. */
function readNewestEpochs({ events }: OperatorDependencies): ReadonlyMap<number, Epoch> {
  const newest = new Map<number, Epoch>();
  for (const { name, fields } of events.after(0).map(readEvent)) {
    if (name !== 'promoted') continue;
    const [shard, epoch] = [fields.shard ?? 0, parseEpoch(fields.epoch)!];
    if (compareEpochs(epoch, newest.get(shard) ?? zeroEpoch) > 0) newest.set(shard, epoch);
  }
  return newest;
}

/** A removal counts only on nodes that the leader does not suspect, so a suspicion that is about to end must not decide. */
async function awaitReconnection(
  dependencies: OperatorDependencies,
  removal: Removal,
): Promise<readonly LedShard[]> {
  const isDone = (shards: readonly LedShard[]): boolean => !shards.some(suspectsReachableNode);
  const poll = async (round: number): Promise<readonly LedShard[]> => {
    if (round > 1) removal.refuseIfEnded();
    const shards = await findLeaders(dependencies);
    if (round === 1 && !isDone(shards))
      removal.item({ progress: 'waiting until the leader hears all nodes that run' });
    return shards;
  };
  return await pollUntil(poll, { pauseMs: growingPause(minPauseMs), withinMs: reconnectMs, isDone });
}

function suspectsReachableNode({ leader, answered }: LedShard): boolean {
  return answered.some(({ id }) => leader.status.suspects.includes(id));
}

async function findLeaders(dependencies: OperatorDependencies): Promise<readonly LedShard[]> {
  return (await pollShards(dependencies)).map((seen, shard) => {
    if (seen !== null) return seen;
    throw new ReplabError('no-leader', {
      cluster: dependencies.spec.name,
      ...shardField(dependencies, shard),
    });
  });
}

/**
 * Null for a shard without a leader. Nodes that a fault cuts off from the leader are left out, because it may not suspect
 * them yet, and a majority that needs them would stop the cluster.
 */
async function pollShards(dependencies: OperatorDependencies): Promise<readonly (LedShard | null)[]> {
  const { spec } = dependencies;
  const { reports } = await probeLeaders(dependencies);
  const reaches = dependencies.faults.readCuts();
  return shardsOf(spec.shards).map((shard) => {
    const answered = logsOf(reports, shard);
    const leader = newestLeader(answered);
    if (leader === null) return null;
    return { leader, answered: answered.filter(({ id }) => id === leader.id || reaches(id, leader.id)) };
  });
}

async function awaitRemoval(
  dependencies: OperatorDependencies,
  node: NodeId,
  removal: Removal,
): Promise<void> {
  const { name: cluster, regions } = dependencies.spec;
  const withinMs = confirmMs + 4 * longestRoundTripMs(regions);
  removal.item({ progress: `waiting until the other nodes no longer count on ${node}` });
  const findOpen = async () => {
    const open = (await pollShards(dependencies)).map((seen) =>
      seen === null ? { detail: 'the leader was lost during the change' } : findUnconfirmed(node, seen),
    );
    const shard = open.findIndex((one) => one !== null);
    if (shard < 0) return null;
    removal.refuseIfEnded();
    return { ...open[shard], ...shardField(dependencies, shard) };
  };
  const open = await pollUntil(findOpen, {
    pauseMs: growingPause(minPauseMs),
    withinMs,
    isDone: (facts) => facts === null,
  });
  if (open !== null) throw new ReplabError('too-few-left', { cluster, node, ...open });
}

function fitOptions(ofUp: SettingTexts, inForce: SettingTexts, nodes: readonly NodeId[]): SettingTexts {
  if (typeof parseSettings(ofUp, nodes) !== 'string') return ofUp;
  return { ...ofUp, sync: inForce['sync']!, 'on-sync-lost': inForce['on-sync-lost']! };
}
