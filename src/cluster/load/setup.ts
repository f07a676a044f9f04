import type { ClusterConnection } from '../client/cluster-connection.ts';
import { parseGuarantees } from '../client/session/guarantees.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { endsPromises } from '../../verify/checkers/promises/promises.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import { builtInEngine } from '../../model/spec.ts';
import type { Happening, ClusterSetup } from '../../verify/history/setup.ts';
import { requestEvents } from '../control/client.ts';

/** Reads the settings that a load's promises depend on, as they are when the load begins. */
export function setupOf(
  { mode, engine, options, health, nodes }: Snapshot,
  shards: number,
  { read, guarantee, levels }: LoadPlan,
): ClusterSetup {
  const troubles = nodes.flatMap(({ replicas }) => replicas.flatMap((one) => one.troubles ?? []));
  const taken = health.shards.flatMap(({ roles }) =>
    Object.keys(roles).filter((role) => roles[role]!.length > 0),
  );
  return {
    mode,
    ...(engine !== builtInEngine && { engine }),
    shards,
    options: { ...options, ...levels },
    writers: health.shards.map(({ writers }) => writers),
    roles: [...new Set(taken)],
    down: nodes.filter(({ state }) => state !== 'running').map(({ id }) => id),
    troubles: [...new Set(troubles)],
    read,
    guarantees: guarantee === '' ? [] : parseGuarantees(guarantee),
  };
}

/** Selects the events since `after` that promises depend on. */
export async function happenedSince(
  cluster: ClusterConnection,
  after: number,
  { levels }: LoadPlan,
): Promise<readonly Happening[]> {
  const { endingEvents = [] } = (await cluster.kind.rules.importLoadRules?.()) ?? {};
  return (await requestEvents(cluster, after)).flatMap(({ name, node, fields }) => {
    if (!endingEvents.includes(name) && !endsPromises(cluster.spec.mode, { name, fields })) return [];
    // The levels of the load count, whatever the settings become.
    return [{ name, node, fields: name === 'set' ? { ...fields, ...levels } : fields }];
  });
}
