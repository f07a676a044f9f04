import type { ClusterSpec } from '../../../model/spec.ts';
import { HandlerProcess } from '../../../node/process/multi-leader/handler-process.ts';
import { handlerPathIn } from '../../../replication/multi-leader/settings.ts';
import { RegionMap } from '../../../replication/multi-leader/topology.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatEpoch } from '../../../replication/log/position.ts';
import { currentLeader, successorOf } from '../../../replication/single-leader/operator/promotion.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import {
  keepConfiguration,
  orderReplica,
  readConfiguration,
} from '../../../cluster/supervisor/configuration.ts';
import type { ClusterOperator, Led, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import type { Round } from '../../../cluster/supervisor/status/sampler.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { logsOf } from '../../single-leader/operator/logs.ts';
import { promoteNode } from '../../single-leader/operator/promote.ts';
import { findRunning } from '../../single-leader/operator/running-node.ts';
import { replaceCluster } from '../../../cluster/control/errors/error-definition.ts';

type Promotion = Methods['promote']['params'];

/** Settings are kept as for a leaderless cluster. Within each region, promotions work as with a single leader. */
export function createRegionOperator(dependencies: OperatorDependencies): ClusterOperator {
  const { spec, sampler } = dependencies;
  const kept = keepConfiguration(dependencies, { numbersSettings: true });
  const regions = new RegionMap(readConfiguration(dependencies).layout);
  /** The only node of a region leads it by itself. */
  const groups = regions.names.map((name) => regions.nodesIn(name)).filter((nodes) => nodes.length > 1);
  const promotions = new SerialQueue();
  const refuseChange = (): Promise<never> =>
    Promise.reject(
      unsupported(
        spec,
        'The nodes of a multi-leader cluster are fixed by `up`',
        'Use `offline` to take a region out, or `kill --wipe` to give a node an empty disk.',
      ),
    );
  return {
    async setUp(hasData) {
      refuseBadHandler(spec);
      await kept.setUp(hasData);
      return hasData ? [] : await promoteFirstNodes(dependencies, groups);
    },
    async finishEarlier({ reports }) {
      for (const among of groups) {
        const answered = logsOf(reports, 0, among);
        if (answered.length === among.length && currentLeader(answered) === null)
          await promoteNode(
            dependencies,
            { node: successorOf(answered)!.id, shard: 0, force: false },
            { among },
          );
      }
    },
    promote: (what, call) =>
      promotions.run(async () => {
        const among =
          what.node === null
            ? chooseGroup(spec, what, groups, await sampler.fresh())
            : regions.nodesIn(regions.regionOf(what.node));
        const led = await promoteNode(dependencies, { shard: 0, ...what }, { among, ...(call && { call }) });
        // Clients choose their leader from the newest round, and do not search for one in this mode.
        await sampler.fresh();
        return led;
      }),
    set: kept.set,
    members: { findSource: refuseChange, release: refuseChange },
  };
}

function promoteFirstNodes(
  dependencies: OperatorDependencies,
  groups: readonly (readonly NodeId[])[],
): Promise<readonly Led[]> {
  const { record } = dependencies;
  // Disks make epochs unique, so all regions can begin with the same number.
  record.change({ highestEpoch: Math.max(1, record.now.highestEpoch) });
  return Promise.all(
    groups.map(async ([first]) => {
      const { id: node, disk } = findRunning(dependencies, first!);
      await orderReplica(dependencies, node, { kind: 'promote', epoch: { number: 1, disk } });
      return { shard: 0, node, epoch: formatEpoch({ number: 1, disk }) };
    }),
  );
}

/** Without a named node, only one region may be in question. */
function chooseGroup(
  spec: ClusterSpec,
  { way }: Promotion,
  groups: readonly (readonly NodeId[])[],
  { reports }: Round,
): readonly NodeId[] {
  const unled = groups.filter((among) => currentLeader(logsOf(reports, 0, among)) === null);
  const [group, other] = way === 'failover' && unled.length > 0 ? unled : groups;
  if (group === undefined)
    throw unsupported(
      spec,
      'No region has a follower',
      replaceCluster({ cluster: spec.name }, 'a cluster that has one', {
        mode: spec.mode,
        regions: 'eu:n1,n2/us:n3',
      }),
    );
  if (other === undefined) return group;
  throw new ReplabError('usage', {
    command: way ?? 'promote',
    message: 'Several regions have followers, so name the new leader.',
  });
}

function refuseBadHandler({ options }: ClusterSpec): void {
  const path = handlerPathIn(options);
  if (path === null) return;
  const handler = new HandlerProcess(path);
  const failure = handler.load();
  handler.close();
  if (failure !== null) throw new ReplabError('bad-handler', { path, detail: failure });
}

function unsupported({ name: cluster }: ClusterSpec, detail: string, advice: string): ReplabError {
  return new ReplabError('unsupported', { cluster, detail, advice });
}
