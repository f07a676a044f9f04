import type { ClusterRecord } from '../../state/cluster-record.ts';
import { endProcesses } from '../../state/leftovers.ts';
import { paths } from '../../state/state-dir.ts';
import type { EngineHosting } from '../supervisor-kind.ts';

/** Ends the processes of a cluster whose supervisor has died, and removes what its servers left, such as shared memory. */
export async function cleanUpServers(
  dir: string,
  { token, mark, spec, nodes }: ClusterRecord,
  hosting: EngineHosting,
): Promise<void> {
  await endProcesses(spec.name, { token, nodes, ...(mark !== undefined && { mark }) });
  await Promise.allSettled(
    nodes.map(async ({ id, disk }) => await hosting.cleanUp?.(spec, paths.nodeData(dir, id, disk))),
  );
}
