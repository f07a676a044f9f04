/**
 * Tells whether a program under `replab run` has called replab, as in `replab kill @leader`. Such a test uses its cluster, even
 * without a connection through the proxy. The call writes a byte into a file in the cluster's directory.
 */
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOr } from '../../lib/try-or.ts';
import { clusterDir } from './state-dir.ts';

/** It is beside the logs, so that it goes with the cluster. */
const fileName = 'logs/called-by-program';

/** Call this before the program starts. The returned function ends the watch, and says whether there was a call. */
export function watchProgramCalls(dir: string): () => boolean {
  const path = join(dir, fileName);
  writeFileSync(path, '');
  return () => {
    const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    rmSync(path, { force: true });
    return size > 0;
  };
}

/** Does nothing unless this process belongs to a program, and `cluster` is one of its stores. The file is in the main store. */
export function noteProgramCall(root: string, cluster: string): void {
  const { REPLAB_PROGRAM: mark, REPLAB_CLUSTER: main, REPLAB_REDIS_CLUSTER: second } = process.env;
  if (mark === undefined || main === undefined || (cluster !== main && cluster !== second)) return;
  // Without a watch there is no file. A new one could hinder the removal of the cluster.
  tryOr(() => writeFileSync(join(clusterDir(root, main), fileName), '1', { flag: 'r+' }), undefined);
}
