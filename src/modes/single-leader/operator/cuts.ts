import { connectivityAmong } from '../../../faults/connectivity.ts';
import { regionNames } from '../../../model/regions.ts';
import type { Reaches } from '../../../replication/single-leader/operator/electorate.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';

/** Which nodes reach each other under the faults in force. The nodes themselves notice a cut only after a timeout. */
export function readCuts({ spec, faults }: OperatorDependencies): Reaches {
  const wires = connectivityAmong(spec.nodes, regionNames(spec.regions), faults.views({}), spec.engine);
  return (a, b) => wires.cutBy(a, b).length + wires.cutBy(b, a).length === 0;
}
