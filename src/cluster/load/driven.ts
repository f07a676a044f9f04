/**
 * Binds a workload to a cluster: it creates the generator of operations, the clients, and the final reads that end the load.
 * There are two families. Workloads of keys, such as `register`, send `get` and `put` through a session. Workloads of
 * messages, such as `broadcast`, send the JSON requests of the Maelstrom test bench to a user's own nodes. The caller sees no
 * difference.
 */
import { existsSync } from 'node:fs';
import { assert } from '../../lib/assert.ts';
import { createRng } from '../../lib/rng.ts';
import { decodeText } from '../../model/message-body.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { SubjectKind } from '../../verify/checkers/subject.ts';
import type { Value } from '../../verify/history/value.ts';
import {
  planChange,
  type MessageWorkload,
  type PlannedMessage,
} from '../../verify/workloads/messages/message-workload.ts';
import { findMessageWorkload } from '../../verify/workloads/messages/message-workloads.ts';
import { listNeighbours, type TopologyName } from '../../verify/workloads/messages/topologies.ts';
import type { Answer, Generator, Workload } from '../../verify/workloads/workload.ts';
import { workloads, type WorkloadName } from '../../verify/workloads/workloads.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { keyRulesOf } from '../client/mode-rules.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import { manualHistory, paths } from '../state/state-dir.ts';
import { ownKeyPrefix } from '../servers/attached/attachment.ts';
import { createActor, type Actor, type ActorOptions } from './actor.ts';
import { FinalAsker, type Ending } from './asked-finals.ts';
import { claimsOf } from './claims.ts';
import { finalReads, type Finals } from './finals.ts';
import { createMessageActor } from './message-actor.ts';

/** A workload on one cluster. */
export interface DrivenWorkload {
  /** The type of the keys in this cluster; null if the requests store nothing. */
  readonly model: SubjectKind | null;
  /** The properties that the history is checked for. */
  readonly claims: readonly string[];
  readonly generator: Generator;
  /** For an open loop: the number of groups of clients that take turns. */
  readonly groups: number | null;
  readonly findLosses?: Workload['findLosses'];
  /** Its clients choose their nodes by the latest snapshot. */
  readonly choosesNodes: boolean;
  /** Converts the result of a read into the value for the history. */
  shown(answer: Value): Value;
  createActor(connection: ClusterConnection, options: ActorOptions): Actor;
  /** True at once unless the nodes run the user's program, and have to converge. */
  awaitAgreement(ending: Pick<Ending, 'interrupted' | 'done'>): Promise<boolean>;
  readFinals(ending: Ending): Promise<Finals>;
}

/** The keys of messages are numbers. Each load gets its own range of this size, so it does not meet earlier data. */
const keysPerLoad = 1_000_000;

/** Throws the error of a node that does not take its `topology`. */
export async function driveWorkload(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  plan: LoadPlan,
  id: string,
  given?: Generator,
): Promise<DrivenWorkload> {
  const workload = findMessageWorkload(plan.workload);
  if (workload === null) return driveKeys(cluster, plan, id);
  if (workload.needsTopology) await sendTopology(cluster, snapshot, plan);

  // The load `l1` gets the keys from 0 on, `l2` the next range. If the user has used keys by hand, all move up by one.
  const rangeIndex = Number(id.slice(1)) - (existsSync(paths.history(cluster.dir, manualHistory)) ? 0 : 1);
  const nodes = cluster.spec.nodes.length;
  const generator =
    given ??
    workload.create({ ...plan, nodes, firstKey: rangeIndex * keysPerLoad, rng: createRng(plan.seed) });
  const reader = new FinalAsker({ cluster, workload, generator, plan });
  return {
    model: workload.model,
    claims: workload.claims,
    generator,
    groups: null,
    choosesNodes: false,
    shown: (answer) => answer,
    createActor: (_connection, { as, client }) =>
      createMessageActor(cluster, snapshot, { as: `${id}/${as}`, client, plan }),
    awaitAgreement: (ending) => reader.awaitAgreement(ending),
    readFinals: (ending) => reader.readFinals(ending),
  };
}

function driveKeys(cluster: ClusterConnection, plan: LoadPlan, id: string): DrivenWorkload {
  const workload: Workload = workloads[plan.workload as WorkloadName];
  assert(workload !== undefined, 'a plan names a workload there is', { workload: plan.workload });
  // An attached cluster still has the keys of earlier attachments, whose loads had the same ids.
  const prefix = cluster.attached === undefined ? id : `${ownKeyPrefix}${cluster.incarnation()}/${id}`;
  // Without regions there is a group for each node, because each client prefers another one of the nodes that take writes.
  const groups = Math.min(plan.clients, plan.regions?.length ?? cluster.spec.nodes.length);
  const generator = workload.create({ ...plan, prefix, groups, rng: createRng(plan.seed) });
  const model =
    workload.model === 'register' && keyRulesOf(cluster).hasSiblings
      ? 'multi-value-register'
      : workload.model;
  const parts = { cluster, generator, plan };
  return {
    model,
    claims: claimsOf(workload, model),
    generator,
    groups: workload.isOpenLoop ? groups : null,
    findLosses: workload.findLosses,
    choosesNodes: true,
    shown: (answer) => workload.shown(answer as Answer),
    createActor,
    awaitAgreement: () => Promise.resolve(true),
    readFinals: (ending) =>
      cluster.kind.access.openMessenger === undefined
        ? finalReads({ ...ending, ...parts, workload, prefix })
        : new FinalAsker({ ...parts, workload: readingTexts }).readFinals(ending),
  };
}

/** How to make the final reads of a workload of keys if the nodes run the user's program: by `read` messages. */
const readingTexts: Pick<MessageWorkload, 'converges' | 'planFinalRead'> = {
  converges: true,
  planFinalRead: (key): PlannedMessage => ({
    f: 'read',
    key,
    value: null,
    call: {
      kind: 'message',
      body: { type: 'read', key },
      expected: '"value" must be there',
      take: ({ value }) => (value === undefined || value === null ? value : decodeText(value)),
      mayMissKey: true,
    },
  }),
};

async function sendTopology(cluster: ClusterConnection, snapshot: Snapshot, plan: LoadPlan): Promise<void> {
  const { nodes } = cluster.spec;
  const topology = listNeighbours((plan.topology ?? 'grid') as TopologyName, nodes);
  const actor = createMessageActor(cluster, snapshot, { client: 0, plan });
  await Promise.all(
    nodes.map((_, i) => actor.call(planChange({ type: 'topology', topology }, null, i))),
  ).finally(() => actor.close());
}
