import { regionOfClient } from '../../model/place.ts';
import { clientPlaces, latencyMs } from '../../model/regions.ts';
import type { AddressView } from '../../model/snapshot.ts';
import { shardsOf } from '../../replication/shard.ts';
import type { Proxy } from '../proxy/host.ts';
import { judgeRound, type StatusDependencies } from './status.ts';

type Dependencies = Pick<StatusDependencies, 'spec' | 'kind' | 'nodes' | 'sampler' | 'observer' | 'events'>;

/** A new connection waits this long for a node that takes writes: several failovers at the default timeout. */
const waitMs = 10_000;

/** After these events writes go elsewhere, and clients should not wait for the next regular round. */
const urgentEvents: readonly string[] = ['promoted', 'stepped-down', 'paused'];

/**
 * Opens a cluster address for each shard and each place of clients. After every round of probes, each address leads to
 * the nearest of the nodes that take writes according to the mode.
 */
export async function openClusterAddresses(
  proxy: Proxy,
  world: Dependencies,
): Promise<readonly AddressView[]> {
  const { spec, sampler, events } = world;
  const entrances = clientPlaces(spec.regions).flatMap((from) =>
    shardsOf(spec.shards).map((shard) => ({ from, shard })),
  );
  const ports = await proxy.openEntrances(
    entrances.map(({ from }) => from),
    waitMs,
    world.kind.engine.speaksResp === true,
  );
  sampler.onRound((round) => {
    const { shards } = judgeRound(world, round);
    const routes = entrances.map(({ from, shard }) =>
      shards[shard]!.writers.toSorted(
        (a, b) => latencyMs(spec.regions, from, a) - latencyMs(spec.regions, from, b),
      ),
    );
    // This fails only if the proxy has ended, which `proxy.ended` reports.
    proxy.route(routes).catch(() => {});
  });
  events.subscribe(({ name }) => {
    if (urgentEvents.includes(name)) void sampler.fresh();
  });
  return entrances.map(({ from, shard }, i) => ({
    shard,
    region: regionOfClient(from),
    address: `127.0.0.1:${ports[i]}`,
  }));
}
