import { keepConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ClusterOperator, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import { refusePromotion } from '../refusals.ts';
import { KeyMover } from './key-mover.ts';
import { repairNodes } from './repair.ts';
import { dealSavedDisks } from './saved-disks.ts';

export function createLeaderlessOperator(dependencies: OperatorDependencies): ClusterOperator {
  const { spec } = dependencies;
  return {
    ...keepConfiguration(dependencies),
    ...dealSavedDisks(dependencies),
    promote: () => refusePromotion(spec),
    repair: (nodes, call) => repairNodes(dependencies, nodes, call),
    members: new KeyMover(dependencies),
  };
}
