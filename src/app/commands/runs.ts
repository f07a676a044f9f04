import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { onlyCluster } from '../../cluster/control/attach.ts';
import { labPlaces } from '../../cluster/control/lab-cluster.ts';
import { clusterDir } from '../../cluster/control/state-dir.ts';
import type { Context } from './command.ts';

/**
 * Returns the folder that has the recording of a run. `given` is the folder that a lab has kept, the name of that
 * folder, or the name of a cluster. Null: the cluster of `-c`, or the only one.
 */
export function findRun({ root, cluster }: Pick<Context, 'root' | 'cluster'>, given: string | null): string {
  if (given === null) return clusterDir(root, cluster ?? onlyCluster(root));
  return [given, join(labPlaces(root), given)].find((dir) => existsSync(dir)) ?? clusterDir(root, given);
}
