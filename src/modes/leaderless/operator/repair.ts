import { randomUUID } from 'node:crypto';
import { count } from '../../../lib/text.ts';
import type { RepairRound } from '../../../replication/leaderless/status.ts';
import { nodeList, type NodeId } from '../../../replication/node-id.ts';
import { addRepairCounts, noRepairCounts } from '../../../replication/status/repair-counts.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { orderReplica, readConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ChangeCall, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { requireRepairable } from '../refusals.ts';
import { probeLiving } from './probe-living.ts';
import { growingPause } from '../../../cluster/os/growing-pause.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';

interface PullOrder {
  readonly node: NodeId;
  readonly from: readonly NodeId[];
  readonly collect: boolean;
}

/** Compares the named nodes, or all, with all others in both directions. */
export async function repairNodes(
  dependencies: OperatorDependencies,
  named: readonly NodeId[],
  call: ChangeCall,
): Promise<Methods['repair']['result']> {
  const { spec, nodes, events } = dependencies;
  const { layout } = readConfiguration(dependencies);
  if (layout.change !== null || layout.nodes.length !== nodes.length)
    throw new ReplabError('keys-moving', { cluster: spec.name });
  const { running, skipped } = requireRepairable(dependencies, named);
  const event = events.append(null, 'repair', { nodes: named.join() || 'all' });
  const counts = new Map(running.map((node) => [node, noRepairCounts]));
  const run = async (orders: readonly PullOrder[]): Promise<void> => {
    for (const order of orders) {
      const round = await pull(dependencies, order, call);
      counts.set(order.node, addRepairCounts(counts.get(order.node)!, round.counts));
      const [failure] = round.failed;
      if (failure !== undefined)
        throw new ReplabError('not-repaired', {
          cluster: spec.name,
          awaited: failure.node,
          asker: order.node,
          detail: failure.why,
        });
    }
  };
  const chosen = named.length === 0 ? running : named;
  const pullAll = (collect: boolean): readonly PullOrder[] => [
    ...chosen.map((node) => ({ node, from: running, collect })),
    ...running
      .filter((node) => !chosen.includes(node))
      .map((node) => ({ node, from: chosen, collect: false })),
  ];
  await run(pullAll(false));
  // Only now do the clocks of all homes cover the deletions.
  const hasTombstones = (await probeLiving(dependencies)).some(
    ({ status }) => status !== null && status.tombstones > 0,
  );
  if (hasTombstones) await run(pullAll(true));
  return {
    changed: true,
    event,
    nodes: Array.from(counts, ([id, own]) => ({ id, ...own })),
    skipped,
  };
}

async function pull(
  dependencies: OperatorDependencies,
  { node, from, collect }: PullOrder,
  call: ChangeCall,
): Promise<Pick<RepairRound, 'counts' | 'failed'>> {
  const id = randomUUID();
  const isOrdered = await orderReplica(dependencies, node, { kind: 'repair', id, from, collect });
  const peers = nodeList(from.filter((peer) => peer !== node));
  const findResult = async () => {
    call.refuseIfEnded();
    const round = (await probeLiving(dependencies)).find((one) => one.id === node)?.status?.round;
    const runs = dependencies.nodes.some((one) => one.id === node && one.state === 'running');
    if (!isOrdered || !runs || (round !== undefined && round?.id !== id))
      return { counts: noRepairCounts, failed: [{ node, why: `${node} did not finish its comparison` }] };
    if (round !== undefined && (!round.running || round.failed.length > 0)) return round;
    call.item({
      progress: `${node} compares its keys with ${peers}: ${count(round?.counts.keysCopied ?? 0, 'key')} copied`,
    });
    return null;
  };
  return (await pollUntil(findResult, { pauseMs: growingPause(2) }))!;
}
