import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { errorOfFailure, resultAs } from '../node-connection.ts';
import { findOptionsInForce } from './driver-connection.ts';
import { askDirectly, type EngineCluster } from './drivers.ts';

const pageKeys = 5000;

/** Reads the keys that begin with `prefix` and are longer, from the server's own state and past the proxy. */
export function readServerKeys(
  cluster: EngineCluster,
  snapshot: Snapshot,
  view: NodeView,
  prefix: string,
): Promise<ReadonlyMap<string, string>> {
  const options = findOptionsInForce(snapshot, cluster.spec.options);
  const context = { options, members: snapshot.nodes.map(({ id }) => id), isLocal: true };
  return askDirectly(cluster, view, async (driver) => {
    const found = new Map<string, string>();
    for (let after = prefix; ;) {
      const outcome = await driver.run({ kind: 'scan', after, limit: pageKeys }, context);
      if (outcome.type !== 'ok') throw errorOfFailure(outcome, { cluster: cluster.name, node: view.id });
      const { pairs, more } = resultAs('page', outcome);
      for (const [key, value] of pairs) if (key.startsWith(prefix)) found.set(key, value);
      const last = pairs.at(-1)?.[0];
      if (!more || last?.startsWith(prefix) !== true) return found;
      after = last;
    }
  });
}
