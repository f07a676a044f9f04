import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { keepConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ClusterOperator, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { KeyMover } from './key-mover.ts';
import { repairNodes } from './repair.ts';
import { dealSavedDisks } from './saved-disks.ts';

export function createLeaderlessOperator(dependencies: OperatorDependencies): ClusterOperator {
  const { spec } = dependencies;
  return {
    ...keepConfiguration(dependencies),
    ...dealSavedDisks(dependencies),
    promote() {
      const detail = `The mode ${spec.mode} has no leader, so there is none to replace`;
      const advice = `Every node takes writes, also while others are down. \`replab status -c ${spec.name}\` shows whether enough of them answer.`;
      return Promise.reject(new ReplabError('unsupported', { cluster: spec.name, detail, advice }));
    },
    repair: (nodes, call) => repairNodes(dependencies, nodes, call),
    members: new KeyMover(dependencies),
  };
}
