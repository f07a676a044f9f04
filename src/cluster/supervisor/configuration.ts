import type { Configuration } from '../../replication/layout.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { OperatorCommand } from '../../replication/protocol.ts';
import type { OperatorDependencies } from './operator.ts';

const answerMs = 5000;

export function readConfiguration({ record }: OperatorDependencies): Configuration {
  return record.now.configuration!;
}

/**
 * Records a change, or throws at once. Only then does it tell the nodes, so no node ever starts with an older
 * configuration than another one has. Settles when the running nodes use it.
 */
export function announceConfiguration(
  dependencies: OperatorDependencies,
  changes: Partial<Configuration>,
): Promise<unknown> {
  const configuration = { ...readConfiguration(dependencies), ...changes };
  dependencies.record.change({ configuration });
  dependencies.roster.announce(null);
  // An announcement has no answer, so the same change follows as a command.
  return Promise.all(
    dependencies.nodes.map(({ id }) =>
      orderReplica(dependencies, id, { kind: 'configure', ...configuration }),
    ),
  );
}

/** False: the node does not run, or did not answer. */
export async function orderReplica(
  { nodes }: OperatorDependencies,
  id: NodeId,
  command: OperatorCommand,
): Promise<boolean> {
  const node = nodes.find((one) => one.id === id && one.state === 'running');
  return (await node?.process?.operate(command, 0, answerMs))?.type === 'ok';
}
