/**
 * The handlers of the requests that commands send to the supervisor over its control socket. For example, `replab kill n1`
 * sends `node` with `{ action: 'kill', nodes: ['n1'] }`, and gets back `{ changed: true, event: 12, … }`.
 *
 * `event` is the number of the event that the request has caused, or of the newest event if nothing has changed.
 * A handler can send items before its result, such as lines of progress.
 */
import { derivePassword } from '../servers/drivers/login.ts';
import { once, setMaxListeners } from 'node:events';
import type { Snapshot } from '../../model/snapshot.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { Methods, NodeAction } from '../control/message.ts';
import type { MethodCall, Handlers } from '../control/server.ts';
import { diskName, type NodeId } from '../../replication/node-id.ts';
import type { RunningCluster } from './cluster.ts';
import type { ManagedNode } from './nodes/node.ts';
import { refuseTooManyClients } from './start/machine-limits.ts';
import type { Acted } from './nodes/node-dependencies.ts';
import { addNode, changeCallOf, removeNode } from './nodes/node-changes.ts';
import { resetCluster } from './reset/reset.ts';
import { takeSnapshot, type StatusDependencies } from './status/status.ts';
import { watchCluster } from './status/watch.ts';
import { saveBaseline } from './reset/baseline.ts';
import { requireWire } from './faults/commits.ts';
import { createReadCheckHandlers } from './read-check.ts';

/** The part of the supervisor that the methods need. */
export interface Lifecycle {
  phase(): Snapshot['phase'];
  /** Resolves when the cluster is ready. Rejects when it could not get ready and is down again. */
  ready(progress: (line: string) => void): Promise<void>;
  /** Takes the cluster down. Later calls get the result of the first. */
  down(keep: boolean, progress: (line: string) => void): Promise<Methods['down']['result']>;
}

/** The socket has checked only the types of the parameters, so their values are checked here. */
export function createHandlers(cluster: RunningCluster, lifecycle: Lifecycle): Handlers {
  const { loads } = cluster;
  const world = { ...cluster, phase: () => lifecycle.phase() };
  const snapshot = (fresh: boolean): Promise<Snapshot> => snapshotOf(world, fresh);

  /** Handlers that change something call this first. It waits for the end of `up`, and throws once `down` has begun. */
  const whileUp = async (): Promise<void> => {
    await lifecycle.ready(() => {});
    if (lifecycle.phase() === 'stopping') throw new ReplabError('stopping', { cluster: cluster.spec.name });
    const lost = cluster.record.lost();
    if (lost !== null) throw lost;
  };
  const changeNodes = <T>(change: () => Promise<T>): Promise<T> =>
    whileUp().then(() => cluster.roster.changes.run(change));

  return {
    hello: () => Promise.resolve(greet(cluster)),
    async ready(_params, { item }) {
      await lifecycle.ready((progress) => item({ progress }));
      return await snapshot(true);
    },
    snapshot: ({ fresh, skipsDigests }) =>
      skipsDigests === true ? cluster.sampler.withoutDigests(() => snapshot(fresh)) : snapshot(fresh),
    // No later probe makes a server compute a digest of its data.
    'end-digests'() {
      cluster.sampler.holdDigests(1);
      return Promise.resolve({});
    },
    watch: ({ everyMs }, call) => watchCluster(world, everyMs, call),
    events: (params, call) => follow(cluster, params, call),
    fault: (params) => whileUp().then(() => cluster.faults.inject(params)),
    heal: ({ ids }) => whileUp().then(() => cluster.faults.heal(ids)),
    async node(params, { item }) {
      await whileUp();
      // After a wipe, nothing but the last probe tells of the writes that only this disk had.
      if (params.wipe === true) await cluster.sampler.fresh();
      const done = await actOn(cluster, params, (progress) => item({ progress }));
      // Clients choose nodes by the latest round, so it has to show the nodes that are back, or paused.
      if (['start', 'restart', 'resume', 'pause'].includes(params.action)) await cluster.sampler.fresh();
      return done;
    },
    ...createChangeHandlers(cluster, changeNodes),
    async disk({ action, node: id, name }) {
      await whileUp();
      const node = cluster.roster.requireNode(id);
      if (action === 'restore') cluster.operator.refuseOtherDisk?.(id, name);
      const { event, bytes, frozenMs } = await node[action](name, () => cluster.operator.afterRestore?.());
      return { changed: true, event, node: id, name, bytes, frozenMs, disk: diskName(node.disk) };
    },
    promote: (params, call) => whileUp().then(() => cluster.operator.promote(params, call)),
    sentinels: async () => (await cluster.operator.askSentinels?.()) ?? { stale: [], canLearn: false },
    skip: ({ node }) => whileUp().then(() => skipAt(cluster, node)),
    set: ({ settings, expected }) => whileUp().then(() => cluster.operator.set(settings, expected)),
    address: ({ behaviour, of }) =>
      whileUp().then(() =>
        cluster.addresses.setBehaviour(of === 'replicas' ? 'replica-address' : 'address', behaviour),
      ),
    async load({ plan, pid }, { item, signal }) {
      await whileUp();
      refuseTooManyClients(plan.clients, cluster.spec.nodes.length);
      return await loads.attend({ plan, pid, item }, signal);
    },
    'load-end': ({ id, figures }) => Promise.resolve(loads.end(id, figures)),
    async 'load-start'({ plan, withinMs }) {
      await whileUp();
      refuseTooManyClients(plan.clients, cluster.spec.nodes.length);
      return await loads.start(plan, withinMs);
    },
    'load-stop': ({ id }) => loads.stop(id),
    drops: async () => ({ unsaved: (await cluster.operator.settleDrops?.()) ?? [] }),
    ...createTrafficHandlers(cluster, whileUp),
    ...createReadCheckHandlers(cluster, whileUp),
    loads: () => Promise.resolve({ loads: loads.running() }),
    down: ({ keep }, { item }) => lifecycle.down(keep, (progress) => item({ progress })),
  };
}

/** The methods with which a drill and a sweep follow the requests of a program. */
function createTrafficHandlers(
  cluster: RunningCluster,
  whileUp: () => Promise<void>,
): Pick<Handlers, 'gate' | 'gate-view' | 'trace' | 'trace-next' | 'trace-view'> {
  return {
    async gate({ rule }) {
      await whileUp();
      await cluster.proxy.setGate(rule);
      return {};
    },
    'gate-view': () => whileUp().then(() => cluster.proxy.viewGate()),
    async trace({ isOn }) {
      await whileUp();
      requireWire(cluster.kind, cluster.spec.name);
      await cluster.proxy.switchTrace(isOn);
      return {};
    },
    'trace-view': () => whileUp().then(() => cluster.proxy.viewTrace()),
    // The read can wait until `down` ends the proxy. The second check then gives that as the error.
    'trace-next': () =>
      whileUp()
        .then(() => cluster.proxy.readTrace())
        .catch(async (error: unknown) => {
          await whileUp();
          throw error;
        }),
  };
}

/** `inTurn` runs these methods one after the other. */
function createChangeHandlers(
  cluster: RunningCluster,
  inTurn: <T>(change: () => Promise<T>) => Promise<T>,
): Pick<Handlers, 'node-add' | 'node-keys' | 'node-rm' | 'repair' | 'reset' | 'baseline'> {
  const { operator, spec } = cluster;
  return {
    reset: (params, { item }) =>
      inTurn(() =>
        cluster.addresses.duringReset(() => resetCluster(cluster, params, (progress) => item({ progress }))),
      ),
    baseline: (params, { item }) =>
      inTurn(() => saveBaseline(cluster, params, (progress) => item({ progress }))),
    'node-add': (params, call) => inTurn(() => addNode(cluster, params, call)),
    'node-keys': async ({ node }, call) => ({
      moved: (await operator.members.awaitKeys?.(node, changeCallOf(cluster, call))) ?? null,
    }),
    'node-rm': ({ node, force = false }, call) =>
      inTurn(() => removeNode(cluster, cluster.roster.requireNode(node), force, call)),
    repair: ({ nodes }, call) =>
      inTurn(() => {
        const named = nodes.map((id) => cluster.roster.requireNode(id).id);
        if (operator.repair !== undefined) return operator.repair(named, changeCallOf(cluster, call));
        const detail = `The mode ${spec.mode} needs no repair: its nodes catch up by themselves`;
        const advice = `Wait until they have: \`replab wait -c ${spec.name} caught-up\`.`;
        throw new ReplabError('unsupported', { cluster: spec.name, detail, advice });
      }),
  };
}

async function snapshotOf(world: StatusDependencies, fresh: boolean): Promise<Snapshot> {
  try {
    return await takeSnapshot(world, fresh);
  } catch (error) {
    // When the cluster goes down, the proxy ends before the control connections do.
    throw world.phase() === 'stopping' ? new ReplabError('stopping', { cluster: world.spec.name }) : error;
  }
}

async function follow(
  { events }: RunningCluster,
  { after, follow: following }: Methods['events']['params'],
  { item, signal }: MethodCall<'events'>,
): Promise<Methods['events']['result']> {
  for (const event of events.after(after)) item(event);
  if (following && !signal.aborted) {
    setMaxListeners(0, signal);
    const unsubscribe = events.subscribe(item);
    await once(signal, 'abort');
    unsubscribe();
  }
  return { last: events.last };
}

function skipAt({ operator }: RunningCluster, node: NodeId): Promise<Methods['skip']['result']> {
  if (operator.skip === undefined)
    throw new ReplabError('unsupported', {
      detail: 'These nodes cannot skip an entry',
      advice: 'A node with an empty disk copies all data again: see `replab help kill`.',
    });
  return operator.skip(node);
}

type ActionParams = Methods['node']['params'];

const actions: Readonly<Record<NodeAction, (node: ManagedNode, params: ActionParams) => Promise<Acted>>> = {
  kill: (node, { process = false, wipe = false }) => node.kill({ process, wipe }),
  stop: (node) => node.stop(),
  start: (node) => node.start(),
  restart: (node) => node.restart(),
  pause: (node, { forMs = null }) => node.pause(forMs),
  resume: (node) => node.resume(),
};

/**
 * Runs an action on all named nodes at once. If it fails on some, it still runs on the others. Then the first error is
 * thrown.
 */
async function actOn(
  cluster: RunningCluster,
  params: ActionParams,
  progress: (line: string) => void,
): Promise<Methods['node']['result']> {
  const { action } = params;
  const chosen = [...new Set(params.nodes)].map((id) => cluster.roster.requireNode(id));
  progress(`${action} ${chosen.map(({ id }) => id).join(', ')}`);
  const done = await Promise.allSettled(chosen.map((node) => actions[action](node, params)));
  const acted = done.map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
  const caused = acted.flatMap(({ event }) => event ?? []);
  return {
    changed: acted.some(({ changed }) => changed),
    event: caused.length === 0 ? cluster.events.last : Math.min(...caused),
    nodes: acted.map(({ changed, lostInFlight, lostUnsynced }, i) => {
      const { id, disk } = chosen[i]!;
      return { id, changed, lostInFlight, lostUnsynced, disk: diskName(disk) };
    }),
  };
}

function greet({ spec, record }: RunningCluster): Methods['hello']['result'] {
  return { spec, pid: process.pid, password: derivePassword(record.now.token) };
}
