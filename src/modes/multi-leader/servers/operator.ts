import { checkOptions } from '../../../replication/options/check-options.ts';
import { readPositions } from '../../../replication/multi-leader/servers/round.ts';
import type { MeshStatus } from '../../../replication/multi-leader/servers/status.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { MeshControl } from '../../../cluster/servers/mesh-control.ts';
import { keepConfiguration, readConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type {
  ClusterOperator,
  MemberOperator,
  OperatorDependencies,
} from '../../../cluster/supervisor/operator.ts';
import { refuseMembers } from '../../refuse-members.ts';
import { skipTransaction } from '../../single-leader/servers/skip-transaction.ts';

/** Operates database servers that all take writes. They have no roles, so nothing fails over. */
export function createMeshOperator(dependencies: OperatorDependencies): ClusterOperator {
  const { spec, record } = dependencies;
  return {
    ...keepConfiguration(dependencies),
    planStart(node) {
      const isFirstStart = record.now.servedLife !== record.now.life;
      // After a reset to the baseline, the first node has the data for nodes that were added later.
      const first = dependencies.nodes[0]!.id;
      const restored = record.now.baseline?.life === record.now.life && node !== first ? first : null;
      return { source: isFirstStart ? restored : findDonor(dependencies, node), leads: true };
    },
    promote() {
      const detail = `Every node of ${spec.name} is a leader: there is nothing to promote`;
      const advice = `Write at another node with --at, or start the node again: \`replab start -c ${spec.name} NODE\`.`;
      return Promise.reject(new ReplabError('unsupported', { cluster: spec.name, detail, advice }));
    },
    skip: (node) =>
      skipTransaction<MeshStatus, MeshControl>(dependencies, node, ({ sources }) =>
        sources.flatMap(({ node: source, halt }) =>
          halt === null ? [] : [{ source, reason: halt, skip: (one) => one.skip(source) }],
        ),
      ),
    // `findUnsent` needs positions that the servers report themselves, and those with revisions have none.
    members: dependencies.kind.descriptor.hasSiblings(spec.options)
      ? refuseMembers(dependencies)
      : createMeshMembers(dependencies),
  };
}

function findDonor({ nodes }: OperatorDependencies, node: NodeId | null): NodeId | null {
  return nodes.find(({ id, state }) => id !== node && state === 'running')?.id ?? null;
}

function createMeshMembers(dependencies: OperatorDependencies): MemberOperator {
  const { spec } = dependencies;
  const cluster = spec.name;
  const refuse = (detail: string, advice: string): ReplabError =>
    new ReplabError('unsupported', { cluster, detail, advice });
  return {
    findSource() {
      const donor = findDonor(dependencies, null);
      return donor === null
        ? Promise.reject(refuse('No node runs', `Start them: \`replab start -c ${cluster} all\`.`))
        : Promise.resolve(donor);
    },
    async release(node, removal) {
      const remaining = spec.nodes.filter((id) => id !== node);
      const mode = dependencies.kind.descriptor;
      const { options } = readConfiguration(dependencies);
      if (remaining.length === 0)
        throw refuse(`${node} is its last node`, `End the cluster: \`replab down -c ${cluster}\`.`);
      if (checkOptions(mode, options, remaining) !== null)
        throw refuse(
          `The topology ${options['topology']} needs ${node}`,
          `Change it first: \`replab topology -c ${cluster} all-to-all\`.`,
        );
      const doubt = removal.isForced ? null : await findUnsent(dependencies, node, remaining);
      if (doubt !== null)
        throw refuse(
          `${doubt}, so writes of ${node} could be lost`,
          `Wait for the nodes (\`replab wait -c ${cluster} caught-up\`), or give up those writes with --force.`,
        );
      removal.refuseIfEnded();
      removal.announce();
      const fits = checkOptions(mode, spec.options, remaining) === null;
      return { handedOver: [], options: fits ? spec.options : options };
    },
  };
}

/** Why another node may lack writes of `node`, as a clause; null if all have them. */
async function findUnsent(
  { sampler }: OperatorDependencies,
  node: NodeId,
  others: readonly NodeId[],
): Promise<string | null> {
  const { reports } = await sampler.fresh();
  const positions = [node, ...others].map((id) => {
    const status = reports.get(id)?.replicas[0] as MeshStatus | undefined;
    return { id, has: status === undefined ? null : (readPositions({ id, status })[node] ?? 0) };
  });
  const late = positions.find(({ has }) => has === null || has < positions[0]!.has!);
  if (late === undefined) return null;
  return late.has === null ? `${late.id} does not answer` : `${late.id} has not caught up`;
}
