/** The stores of a job, if replab runs them: one cluster, and with `--with` a second. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { readRecordedEvents } from '../../../cluster/recording/read-events.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { readerFailure } from '../../../model/commit.ts';
import { isReaderFailure } from '../../../model/trap-outcomes.ts';
import type { Context } from '../../cli/command.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import { ProgramCluster, type StoresRequest } from '../stores/program-cluster.ts';
import { DrilledCluster } from './drilled-cluster.ts';
import type { DrillStores, JobStores, ScenarioStores } from './job-stores.ts';
import type { DrillOptions } from './options.ts';
import type { DrillTask } from './plan.ts';
import { drillScenarios } from './scenarios.ts';

export async function startClusters(
  context: Context,
  program: TestedProgram,
  options: DrillOptions,
  request: StoresRequest,
): Promise<DrillStores> {
  const cluster = await ProgramCluster.start(context, 'drill', program, options, request);
  const open: DrillStores['open'] = (work, signal) =>
    cluster.useAll(async (connections) => {
      // A drill compares no data, and each pause between two probes would make the servers read all of theirs.
      // But `status` needs the digests of a cluster that stays up.
      if (!options['leave-up'])
        for (const connection of connections) await connection.request('end-digests', {});
      return await work(new OpenClusters(cluster, connections));
    }, signal);
  return Object.assign(cluster, { open });
}

export class OpenClusters implements JobStores {
  readonly dir: string;
  readonly #cluster: ProgramCluster;
  readonly #connections: readonly ClusterConnection[];
  /** A server has used the nodes. */
  #isWarm = false;

  constructor(cluster: ProgramCluster, connections: readonly ClusterConnection[]) {
    this.dir = connections[0]!.dir;
    this.#cluster = cluster;
    this.#connections = connections;
  }

  async reset(): Promise<void> {
    await this.liftGate();
    for (const connection of this.#connections) await connection.request('reset', {});
  }

  /** The store that the scenario leaves alone only needs to be healthy. */
  async prepare({ scenario, storeIndex }: DrillTask, canDropPackets: boolean): Promise<ScenarioStores> {
    const clusters = await awaitAll(
      this.#connections.map((connection, at) =>
        DrilledCluster.prepare(connection, {
          addresses: at === storeIndex ? drillScenarios[scenario].addresses : ['close', 'close'],
          isWarm: at === storeIndex && this.#isWarm,
          canDropPackets,
          findDrops: async (...args) =>
            (await import('../../commands/status/lost/drops.ts')).findDrops(...args),
        }),
      ),
    );
    this.#isWarm = true;

    const cluster = clusters[storeIndex]!;
    return { database: cluster, cluster, otherStore: clusters.find((other) => other !== cluster) };
  }

  buildEnv(): Promise<Variables> {
    return this.#cluster.buildEnv(this.#connections[0]!);
  }

  async liftGate(): Promise<void> {
    for (const connection of this.#connections) await connection.request('gate', { rule: null });
  }

  listDoubts(): readonly string[] {
    const hasFailed = this.#connections.some(({ dir }) => readRecordedEvents(dir, []).some(isReaderFailure));
    return hasFailed ? [`The drill may have disturbed a connection, because ${readerFailure}.`] : [];
  }
}
