/**
 * Connects the supervisor to the servers of a real engine, such as PostgreSQL. It builds the runner that starts them, and
 * answers their questions about the cluster. For example, a server that starts asks `planStart` whom to follow.
 *
 * `life` in the cluster's record is the incarnation of the data, which each `reset` renews. `servedLife` is the last one in
 * which the nodes have served. While the two differ, the servers start for the first time on these data.
 */
import { assert } from '../../../lib/assert.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { NodeRunner } from '../../servers/node-runner.ts';
import { buildEndpoint } from '../../servers/drivers/login.ts';
import type { Installation } from '../../servers/kind.ts';
import type { ClusterRecord } from '../../state/cluster-record.ts';
import { formatChoice, nameMajorVersion } from '../../servers/server-choice.ts';
import { requireFit } from '../../installations/require-engine.ts';
import { createServerRunner } from '../../servers/process/server-runner.ts';
import { chooseServerUser } from '../../servers/process/server-user.ts';
import type { RunningCluster } from '../cluster.ts';
import type { RecordFile } from '../record-file.ts';
import { createAttachedRunner } from './attached.ts';
import type { EngineHosting } from '../supervisor-kind.ts';
import type { ServerEngine } from '../../servers/server-engine.ts';
import type { ModeName } from '../../../replication/modes.ts';
import { pollUntil } from '../../os/poll.ts';

/** Hosts the servers of a database, or watches those of an attached cluster. */
export function createServerHosting(engine: ServerEngine): EngineHosting {
  return {
    loadRunner: async (record, installation, cluster) => ({
      ...(await loadRunner(engine, record, installation, cluster)),
      onServing: () =>
        record.change({
          servedLife: record.now.life,
          ...(installation && describeServer(engine, installation)),
        }),
    }),
    async cleanUp(spec, dir) {
      const recipe = await engine.modes[spec.mode as ModeName]!.loadRecipe(spec.options);
      await recipe.cleanUp?.(dir);
    },
  };
}

function describeServer(
  engine: ServerEngine,
  installation: Installation,
): Pick<ClusterRecord, 'serverProgram' | 'serverMajor'> {
  return {
    serverProgram: installation.server,
    serverMajor: formatChoice(nameMajorVersion(engine, installation)),
  };
}

async function loadRunner(
  engine: ServerEngine,
  record: RecordFile,
  installation: Installation | undefined,
  cluster: () => RunningCluster,
): Promise<NodeRunner> {
  const { spec, attached } = record.now;
  const mode = engine.modes[spec.mode as ModeName]!;
  const recipe = await mode.loadRecipe(spec.options);
  if (attached !== undefined) return createAttachedRunner(recipe, spec, attached);
  assert(installation !== undefined, 'the launcher has found the programs of a real engine');
  requireFit(engine, mode, installation, spec);

  // A new cluster records the server's version at once. With data from an earlier start, `onServing` does that later,
  // because this version may yet fail to open them.
  if (record.now.serverProgram === undefined && record.now.servedLife === undefined)
    record.tryChange(describeServer(engine, installation));
  return createServerRunner({
    recipe,
    installation,
    user: await chooseServerUser(recipe),
    buildEndpoint: (port) => buildEndpoint(engine, record.now, `127.0.0.1:${port}`),
    readSetting(node) {
      const { roster } = cluster();
      const { members, peers, configuration } = roster.addressesFor(node);
      return {
        members,
        peers,
        hubs: roster.hubs,
        incarnation: record.now.life,
        config: spec.config,
        ...cluster().faults.pacer.paceOf(node),
        options: configuration?.options ?? spec.options,
      };
    },
    findNode: (_host, port) => cluster().roster.findNodeAt(port),
    linkPortOf: (node) => cluster().roster.addressesFor(node).clientPorts[node]!,
    reaches: (a, b) => isRunning(cluster(), b) && cluster().faults.linksPass(a, b),
    awaitNode: (id) => awaitNode(cluster(), id),
    beforeFollowing: async (node) => void (await cluster().operator.settleDrops?.(node)),
    planStart: (node, control) => ({
      ...(cluster().operator.planStart?.(node, control) ?? { source: null, leads: false }),
      isFirstStart: record.now.servedLife !== record.now.life,
    }),
  });
}

function isRunning({ nodes }: RunningCluster, id: NodeId): boolean {
  return nodes.some((node) => node.id === id && ['running', 'starting'].includes(node.state));
}

/** Nodes that start together get their processes one after the other, so a missing one may come within this time. */
const spawnMs = 2000;

async function awaitNode({ nodes }: RunningCluster, id: NodeId): Promise<void> {
  const readState = () => nodes.find((node) => node.id === id)?.state ?? 'removed';
  let lastStartingMs = performance.now();
  const isDone = (state: string): boolean => {
    if (state === 'starting') lastStartingMs = performance.now();
    return state === 'running' || performance.now() - lastStartingMs > spawnMs;
  };
  const state = await pollUntil(readState, { pauseMs: 10, isDone });
  if (state !== 'running') throw new Error(`it needs the data of ${id}, which is ${state}`);
}
