import { firstLayout, type Configuration } from '../../../replication/layout.ts';
import { ReplabError } from '../../control/errors.ts';
import { announceConfiguration, readConfiguration } from '../configuration.ts';
import type { ClusterOperator, OperatorDependencies } from '../operator.ts';
import { refuseSettings } from '../spec.ts';
import { KeyMover } from './key-mover.ts';
import { repairNodes } from './repair.ts';

/** Without a log, the record of the cluster is the one place that has its settings and its layout. */
export function createLeaderlessOperator(dependencies: OperatorDependencies): ClusterOperator {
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
    finishEarlier: () => Promise.resolve(),
    promote() {
      const detail = `The mode ${spec.mode} has no leaders: there is nothing to promote`;
      return Promise.reject(new ReplabError('unsupported', { cluster: spec.name, detail }));
    },
    async set(settings) {
      const { options: before } = readConfiguration(dependencies);
      refuseSettings(spec, settings, before);
      const options = { ...before, ...settings };
      const told = announceConfiguration(dependencies, { options });
      const event = events.append(null, 'set', settings);
      await told;
      return { changed: true, event, settings: options, before, at: null, positions: [] };
    },
    repair: (nodes, call) => repairNodes(dependencies, nodes, call),
    members: new KeyMover(dependencies),
  };
}
