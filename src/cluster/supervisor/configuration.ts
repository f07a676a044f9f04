/**
 * The configuration of a cluster is its settings and its layout, the nodes that keep keys. Where no replicated log
 * carries it, as in the leaderless mode, the supervisor keeps it in `cluster.json` and tells every node.
 *
 * For example, `replab set sloppy=on` checks the value, writes it to that record, and sends it to all running nodes. A node that
 * is down gets it at its next start.
 */
import { firstLayout, type Configuration } from '../../replication/layout.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { OperatorCommand } from '../../replication/protocol.ts';
import type { OperatorDependencies, ClusterOperator } from './operator.ts';
import { refuseSettings } from './start/spec.ts';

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

/** Sends a command to a node. False: the node does not run, has refused, or did not answer. */
export async function orderReplica(
  { nodes }: OperatorDependencies,
  id: NodeId,
  command: OperatorCommand,
): Promise<boolean> {
  const node = nodes.find((other) => other.id === id && other.state === 'running');
  return (await node?.process?.operate(command, 0, answerMs))?.type === 'ok';
}

/**
 * `setUp` and `set` for modes without one log, whose settings and layout are only in the record of the cluster.
 * `numbersSettings`: a change of settings also gives the layout a higher number, for nodes that ignore it otherwise.
 */
export function keepConfiguration(
  dependencies: OperatorDependencies,
  { numbersSettings = false } = {},
): Pick<ClusterOperator, 'setUp' | 'set'> {
  const { spec, record, events } = dependencies;
  const asAfterUp = (number: number): Configuration => ({
    options: spec.options,
    layout: { ...firstLayout(spec.nodes, spec.regions?.of), number },
  });
  if (record.now.configuration === undefined) record.change({ configuration: asAfterUp(1) });

  return {
    async setUp(kept) {
      const isReset = !kept && record.now.phase === 'ready';
      if (isReset)
        await announceConfiguration(
          dependencies,
          asAfterUp(readConfiguration(dependencies).layout.number + 1),
        );
      return [];
    },
    async set(settings, expected = {}) {
      const { options: before, layout } = readConfiguration(dependencies);
      const unchanged = {
        changed: false,
        event: events.last,
        settings: before,
        before,
        at: null,
        positions: [],
      };
      // With `expected`, this is a compare-and-set.
      if (Object.entries(expected).some(([name, value]) => before[name] !== value)) return unchanged;
      refuseSettings(dependencies.kind.descriptor, spec, settings, before);

      const options = { ...before, ...settings };
      const announced = announceConfiguration(dependencies, {
        options,
        layout: numbersSettings ? { ...layout, number: layout.number + 1 } : layout,
      });
      const event = events.append(null, 'set', settings);
      await announced;
      return { ...unchanged, changed: true, event, settings: options };
    },
  };
}
