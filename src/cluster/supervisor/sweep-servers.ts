import { readRecord } from '../control/cluster-record.ts';
import { endProcesses } from '../control/leftovers.ts';
import { paths } from '../control/state-dir.ts';
import { findRealMode } from '../../engines/engines.ts';

/** Ends the processes of a cluster whose supervisor has died, and removes what its servers left, such as shared memory. */
export async function sweepServers(dir: string): Promise<void> {
  const read = readRecord(dir);
  if (read.type !== 'record') return;
  const { token, spec, nodes } = read.record;
  await endProcesses(spec.name, { token, nodes });
  const recipe = await findRealMode(spec)?.loadRecipe(spec.options);
  await Promise.allSettled(
    nodes.map(async ({ id, disk }) => await recipe?.sweep?.(paths.nodeData(dir, id, disk))),
  );
}
