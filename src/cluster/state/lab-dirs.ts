import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { labRunsDir, stateOfRun } from './lab-cluster.ts';
import { isAlive, type ProcessIdentity } from '../os/process-identity.ts';
import { listClusters, removeTree } from './state-dir.ts';
import { takeDownCluster } from './take-down.ts';
import { tryOr } from '../../lib/try-or.ts';

/** The file in which a run records its process. */
export const labRunRecord = 'run.json';

/** The folder of one run of a lab. It contains the cluster of that run. */
export interface LabDir {
  readonly dir: string;
  /** `kept`: the run is over, and its files were kept on request. `left`: its process died without cleaning up. */
  readonly state: 'running' | 'kept' | 'left';
}

export function listLabDirs(root: string): readonly LabDir[] {
  const base = labRunsDir(root);
  const names = tryOr(() => readdirSync(base).toSorted(), null);
  if (names === null) return [];
  return names.flatMap((name) => {
    const dir = join(base, name);
    const state = stateOf(dir);
    return state === null ? [] : [{ dir, state }];
  });
}

/** Null for a new run that has not written its record yet. Until then, the name of its folder begins with a dot. */
function stateOf(dir: string): LabDir['state'] | null {
  try {
    const { runner } = JSON.parse(readFileSync(join(dir, labRunRecord), 'utf8')) as {
      readonly runner: ProcessIdentity | null;
    };
    if (runner === null) return 'kept';
    return isAlive(runner) ? 'running' : 'left';
  } catch {
    return basename(dir).startsWith('.') ? null : 'left';
  }
}

/** Takes down the clusters of a run whose process has died, and removes its folder. */
export async function removeLabDir(dir: string): Promise<void> {
  const root = stateOfRun(dir);
  for (const { name } of listClusters(root)) await takeDownCluster(root, name, { keep: false });
  removeTree(dir);
}

/** Removes the folders of runs that were killed. Their clusters ended with them. */
export async function removeAbandonedRuns(root: string): Promise<void> {
  for (const { dir, state } of listLabDirs(root)) if (state === 'left') await removeLabDir(dir);
}
