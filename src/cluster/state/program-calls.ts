/**
 * Tells whether a program under `replab run` has called replab, as in `replab kill @leader`. Such a test uses its cluster, even
 * without a connection through the proxy. The call leaves an empty file in the cluster's directory.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOr } from '../../lib/try-or.ts';

const fileName = 'called-by-program';

/** Does nothing unless this process belongs to a program that replab has started for this cluster. */
export function noteProgramCall(dir: string, cluster: string): void {
  if (process.env['REPLAB_PROGRAM'] === undefined || process.env['REPLAB_CLUSTER'] !== cluster) return;
  // The disk may be full.
  tryOr(() => writeFileSync(join(dir, fileName), ''), undefined);
}

/** Whether a program has called replab since the last time that this was asked. */
export function takeProgramCall(dir: string): boolean {
  const path = join(dir, fileName);
  const hasCalled = existsSync(path);
  rmSync(path, { force: true });
  return hasCalled;
}
