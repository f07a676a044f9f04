/**
 * Collects what a load's history must say about the cluster, so that a checker knows which guarantees were promised. They
 * depend on the settings at the start, such as the quorum sizes, and on events during the load that can end them, such as a
 * failover.
 */
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { parseGuarantees } from '../client/session/guarantees.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { endsPromises } from '../../verify/checkers/promises/promises.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import { builtInEngine } from '../../model/spec.ts';
import type { Happening, ClusterSetup } from '../../verify/history/setup.ts';
import type { ClusterEvent } from '../../model/event.ts';

export function setupOf(
  { mode, engine, options, health, nodes }: Snapshot,
  shards: number,
  { read, guarantee, levels }: LoadPlan,
): ClusterSetup {
  const troubles = nodes.flatMap(({ replicas }) => replicas.flatMap((replica) => replica.troubles ?? []));
  const filledRoles = health.shards.flatMap(({ roles }) =>
    Object.keys(roles).filter((role) => roles[role]!.length > 0),
  );
  return {
    mode,
    ...(engine !== builtInEngine && { engine }),
    shards,
    options: { ...options, ...levels },
    writers: health.shards.map(({ writers }) => writers),
    roles: [...new Set(filledRoles)],
    down: nodes.filter(({ state }) => state !== 'running').map(({ id }) => id),
    troubles: [...new Set(troubles)],
    read,
    guarantees: guarantee === '' ? [] : parseGuarantees(guarantee),
  };
}

/** Those of the events during a load that can end a guarantee. */
export async function pickHappenings(
  cluster: ClusterConnection,
  events: readonly ClusterEvent[],
  { levels }: LoadPlan,
): Promise<readonly Happening[]> {
  const { endingEvents = [] } = (await cluster.kind.rules.importLoadRules?.()) ?? {};
  return events.flatMap(({ name, node, fields }) => {
    if (!endingEvents.includes(name) && !endsPromises(cluster.spec.mode, { name, fields })) return [];
    // The load's own `--w` and `--r` stay in force, whatever `replab set` changes.
    return [{ name, node, fields: name === 'set' ? { ...fields, ...levels } : fields }];
  });
}
