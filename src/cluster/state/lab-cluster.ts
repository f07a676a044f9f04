/**
 * Each run of a lab has a state directory of its own, so that its cluster stays apart from the user's clusters:
 *
 *     ROOT/.labs/RUN/                          the folder of the run
 *     ROOT/.labs/RUN/replab/lab-NAME-ID/       the directory of its cluster
 */
import { tryOr } from '../../lib/try-or.ts';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The folder for lab runs. Its name begins with a dot, so no cluster can have it. */
export function labRunsDir(root: string): string {
  return join(root, '.labs');
}

/** The state directory for the cluster of a lab run, inside the folder of the run. */
export function stateOfRun(dir: string): string {
  return join(dir, 'replab');
}

export function labClusterName(lab: string, id: string): string {
  return `lab-${lab}-${id}`;
}

/** The state directory that contains a cluster. The cluster of a lab is in the folder of its run. */
export function rootOfCluster(root: string, cluster: string | undefined): string {
  if (cluster?.startsWith('lab-') !== true || existsSync(join(root, cluster))) return root;
  return labRoots(root).find((labRoot) => existsSync(join(labRoot, cluster))) ?? root;
}

/** The state directories of the clusters of labs. */
export function labRoots(root: string): readonly string[] {
  return tryOr(
    () => readdirSync(labRunsDir(root)).map((name) => stateOfRun(join(labRunsDir(root), name))),
    [],
  );
}
