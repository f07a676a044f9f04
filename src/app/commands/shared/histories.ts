import { onlyCluster } from '../../../cluster/state/attach.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { clusterDir, manualHistory, paths, historiesOf } from '../../../cluster/state/state-dir.ts';
import { type Completes, wordFrom } from '../../cli/completes.ts';
import type { Context } from '../../cli/command.ts';

/** True for the id of a load, which is also the name of its history. */
export function isLoadId(name: string): boolean {
  return /^l\d{1,9}$/.test(name);
}

const isId = (given: string): boolean => isLoadId(given) || given === manualHistory;

/**
 * Returns the file of a history. `given` is a path, the id of a load, or `manual` for the history of single commands.
 * Null: the only history of the cluster. If there are histories of loads, `manual` does not count, because nearly every
 * cluster has it.
 */
export function historyFile(
  { root, cluster: named }: Pick<Context, 'root' | 'cluster'>,
  given: string | null,
): string {
  if (given !== null && !isId(given)) return given;
  const cluster = named ?? onlyCluster(root);
  const dir = clusterDir(root, cluster);
  const all = historiesOf(dir);
  const names = all.join(', ');
  if (given !== null) {
    if (all.includes(given)) return paths.history(dir, given);
    throw new ReplabError('no-such-history', { cluster, id: given, names });
  }
  const loads = all.filter(isLoadId);
  const [first, second] = loads.length > 0 ? loads : all;
  if (first === undefined) throw new ReplabError('no-such-history', { cluster, id: null, names });
  if (second !== undefined)
    throw new ReplabError('several-histories', { cluster, names, first: loads.at(-1) ?? first });
  return paths.history(dir, first);
}

/** Completion offers only the ids of histories, because the shell does not know them. */
export const historyWords: Completes = wordFrom(({ root, cluster }) => {
  const spec = cluster()?.spec;
  return spec === undefined
    ? []
    : historiesOf(clusterDir(root, spec.name)).map((word) => ({ word, means: 'a history' }));
});
