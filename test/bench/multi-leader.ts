import { withRegions } from '../../src/modes/multi-leader/client/view.ts';
import { valueIn } from '../../src/cluster/client/node-connection.ts';
import { topologyKinds } from '../../src/replication/multi-leader/topology.ts';
import { isNodeId } from '../../src/replication/node-id.ts';
import { runClients } from './clients.ts';
import type { Bench } from './cluster.ts';
import { repeat, timed, type Figure } from './measure.ts';

const value = 'v'.repeat(100);
const clients = 45;
const mode = ['--mode', 'multi-leader'];

async function awaitChanges(bench: Bench, name: string): Promise<void> {
  await bench.replab('wait', '-c', name, 'caught-up', '--timeout', '5m');
}

async function readTraffic(bench: Bench, name: string) {
  const { traffic, links } = withRegions(await bench.snapshot(name));
  return {
    ...traffic,
    bytes: links.filter(({ from }) => isNodeId(from)).reduce((sum, { bytes }) => sum + bytes, 0),
  };
}

/** All leaders take writes for a second. Then the time counts until each shows the last write of every client. */
async function measureWrites(bench: Bench, name: string, leaders: number) {
  const before = await readTraffic(bench, name);
  const lastKeys: string[] = [];
  const written = Promise.withResolvers<number>();
  let beganMs: number | null = null;
  let writes = 0;
  await runClients(bench, name, clients, async (ask, client) => {
    beganMs ??= performance.now();
    let key: string;
    do {
      key = `${before.sent}-${(writes += 1)}`;
      await ask({ kind: 'put', key, value });
    } while (performance.now() < beganMs + 1000);
    if (lastKeys.push(key) === clients) written.resolve(performance.now());
    await written.promise;
    if (client >= leaders) return;
    await Promise.all(
      lastKeys.map(async (last) => {
        while (valueIn(await ask({ kind: 'get', key: last })) === null);
      }),
    );
  });
  const [endMs, writtenMs] = [performance.now(), await written.promise];
  const after = await readTraffic(bench, name);
  const perWrite = (field: keyof typeof after): number => (after[field] - before[field]) / writes;
  return [
    ['writes', 'ops/s', (1000 * writes) / (writtenMs - beganMs!)],
    ['time to convergence', 'ms', endMs - writtenMs],
    ['changes sent per write', 'x', perWrite('sent')],
    ['messages with changes per write', 'x', perWrite('messages')],
    ['bytes between nodes per write', 'kB', perWrite('bytes') / 1000],
  ] as const;
}

/** The topologies take turns on one cluster, so that a noisy machine hits all of them. */
export async function topologyCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures = new Map<string, Figure>();
  for (const leaders of [3, 5, 9]) {
    const measureRound = async (cluster: string): Promise<void> => {
      for (const topology of Object.keys(topologyKinds)) {
        await bench.replab('topology', '-c', cluster, topology);
        for (const [what, unit, measured] of await measureWrites(bench, cluster, leaders)) {
          const name = `${leaders} leaders, ${topology}: ${what}`;
          figures.set(name, { name, unit, values: [...(figures.get(name)?.values ?? []), measured] });
        }
      }
    };
    await bench.withCluster(
      leaders,
      async (name) => {
        await repeat(leaders, () => measureWrites(bench, name, leaders));
        await repeat(runs, () => measureRound(name));
      },
      ...mode,
    );
  }
  return [...figures.values()];
}

/** Two leaders take half of the writes each. The time includes the start of two commands. */
export async function offlineCatchUp(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const writes of [1000, 20_000]) {
    const measure = async (name: string): Promise<number> => {
      await runClients(bench, name, 20, async (ask, client) => {
        for (let i = 0; i < writes / 20; i += 1) await ask({ kind: 'put', key: `${client}-${i}`, value });
      });
      return (
        await timed(() => bench.replab('online', '-c', name, 'n2').then(() => awaitChanges(bench, name)))
      ).ms;
    };
    for (const [way, keep] of [
      ['from the log', '256MB'],
      ['by a merge of states', '1KB'],
    ] as const) {
      const values = await repeat(runs, () =>
        bench.withCluster(2, measure, ...mode, '--offline', 'n2', '--log-keep', keep),
      );
      figures.push({ name: `catch-up after ${writes} offline writes, ${way}`, unit: 'ms', values });
    }
  }
  return figures;
}
