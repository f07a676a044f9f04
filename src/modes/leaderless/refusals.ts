import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { OperatorDependencies } from '../../cluster/supervisor/operator.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { NodeId } from '../../replication/node-id.ts';

export function refusePromotion({ name, mode }: ClusterSpec): Promise<never> {
  const detail = `The mode ${mode} has no leader, so there is none to replace`;
  const advice = `Every node takes writes, also while others are down. \`replab status -c ${name}\` shows whether enough of them answer.`;
  return Promise.reject(new ReplabError('unsupported', { cluster: name, detail, advice }));
}

/** Divides the nodes for a repair. Throws `not-repaired` if a named node does not run, or if too few do. */
export function requireRepairable(
  { spec, nodes }: OperatorDependencies,
  named: readonly NodeId[],
): { readonly running: readonly NodeId[]; readonly skipped: readonly NodeId[] } {
  const skipped = nodes.filter(({ state }) => state !== 'running').map(({ id }) => id);
  const running = spec.nodes.filter((id) => !skipped.includes(id));
  const needed = skipped.find((id) => named.includes(id) || running.length < 2);
  if (needed === undefined) return { running, skipped };
  throw new ReplabError('not-repaired', {
    cluster: spec.name,
    awaited: needed,
    detail: `A repair needs ${needed}`,
  });
}
