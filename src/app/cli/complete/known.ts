import type { Known } from '../completes.ts';
import { onlyCluster } from '../../../cluster/state/attach.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir, stateRoot } from '../../../cluster/state/state-dir.ts';

/** Finds the cluster that a command line names. Reads only files. */
export function knownOf(
  words: readonly string[],
  env: Readonly<NodeJS.ProcessEnv>,
  root: string = stateRoot(env),
): Known {
  return {
    root,
    cluster() {
      try {
        const read = readRecord(
          clusterDir(root, findClusterOption(words) ?? (env['REPLAB_CLUSTER'] || onlyCluster(root))),
        );
        return read.type === 'record' ? read.record : null;
      } catch {
        // There is no cluster, or several, or the name is not valid: completion then offers nothing.
        return null;
      }
    },
  };
}

function findClusterOption(words: readonly string[]): string | null {
  for (const [i, word] of words.entries()) {
    if (word === '-c' || word === '--cluster') return words[i + 1] ?? null;
    const attached = /^(?:--cluster=|-c)([^-].*)$/.exec(word);
    if (attached !== null) return attached[1]!;
  }
  return null;
}
