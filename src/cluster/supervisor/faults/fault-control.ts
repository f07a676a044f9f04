/**
 * Injects and ends the faults of a running cluster, such as a partition, a lagging replica or a skewed clock. It is a part of
 * the supervisor, the cluster's background process. The proxy between the nodes applies a fault on links, and gets it through
 * the `pacer`, which also produces replication lag. A node applies a fault on itself. "Hits" count what a fault has affected.
 *
 * `replab link n1:n2 --delay 50ms --for 10s` gets an id such as `f1`, goes into the cluster's record on disk, and then to the
 * proxy. After 10 s, or at `replab heal f1`, it is removed in the same order, and an event reports its hits.
 */
import type { FaultView, HitView } from '../../../model/snapshot.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { EndedFault, Methods } from '../../control/message.ts';
import type { ActiveFault, FaultParams } from '../../../faults/fault.ts';
import { sameConditions } from '../../../faults/conditions.ts';
import {
  addFault,
  conditionsOf,
  countsOf,
  faultKinds,
  formatFault,
  nodeOf,
  decodeFault,
} from '../../../faults/faults.ts';
import { fitFaultToNodes } from '../../../faults/fit-to-nodes.ts';
import { findEngineMisfit } from '../../../faults/on-engines.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Pacer } from '../lag/pacer.ts';
import type { FaultsSet } from '../../proxy/message.ts';
import { requireWire } from './commits.ts';
import { createExpiryTimers, type ExpiryTimers } from './expiry-timers.ts';
import type { ManagedNode } from '../nodes/node.ts';
import type { NodeHits } from '../nodes/node-hits.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import type { Engine } from '../../servers/kind.ts';
import type { RunningCluster } from '../cluster.ts';
import { connectivityUnder } from '../../../faults/connectivity.ts';
import { findLag } from '../../../faults/lag.ts';
import { majorityOf } from '../../../replication/quorum.ts';

export interface FaultDependencies extends Pick<
  RunningCluster,
  'record' | 'proxy' | 'events' | 'nowMs' | 'kind'
> {
  readonly cluster: string;
  readonly engine: Engine;
  readonly regions: readonly string[];
  readonly nodes: readonly Pick<ManagedNode, 'id' | 'condition'>[];
  /** The hits that nodes have reported for the faults on them. */
  readonly hits: NodeHits;
  readonly pacer: Pacer;
}

/**
 * Changes the record before it tells the proxy and the nodes, so that a node that starts meanwhile already gets the new
 * faults.
 */
export class FaultControl {
  readonly #world: FaultDependencies;
  /** When each fault began, in ms since `up`. */
  readonly #since = new Map<string, number>();
  readonly #endings: ExpiryTimers;
  /** Runs one change after the other, so that the faults in force stay the same while a command changes them. */
  readonly #queue: SerialQueue;
  /** The lag of `up --lag`, which begins again after each `reset`. */
  #standing: FaultParams | null = null;

  constructor(world: FaultDependencies) {
    this.#world = world;
    this.#queue = new SerialQueue(() => new ReplabError('stopping', { cluster: world.cluster }));
    this.#endings = createExpiryTimers(world.nowMs, () => {
      // If the record cannot be written, the fault stays in force, as with `heal`.
      void this.#queue
        .run(() => this.#end(this.#endings.takeDue(), 'expired'))
        .catch((error: unknown) => console.error(error));
    });
  }

  get pacer(): Pacer {
    return this.#world.pacer;
  }

  async inject(request: Methods['fault']['params']): Promise<Methods['fault']['result']> {
    const { fault, isStanding } = request;
    const answer = await this.#queue.run(() => this.#inject(request));
    if (isStanding === true) this.#standing = fault;

    // The reply waits until a delay or a lag has built up. A pause of replication (`delayMs: null`) needs no such time.
    await this.pacer.awaitDelay(answer.id);
    if (fault.kind !== 'lag') return answer;
    await this.pacer.awaitLags(fault.delayMs ?? 0);
    return { ...answer, nodes: this.pacer.viewLag(answer.id).nodes };
  }

  /** Injects the lag of `up --lag` again, after a `reset` has healed it. */
  async restoreStanding(): Promise<void> {
    if (this.#standing !== null) await this.inject({ fault: this.#standing });
  }

  /** Ends the faults with these ids, or all faults if `ids` is null. */
  heal(ids: readonly string[] | null): Promise<Methods['heal']['result']> {
    return this.#queue.run(() => this.#heal(ids));
  }

  /** Adapts the faults to added or removed nodes, and returns those that end. A new node joins the partition of `beside`. */
  fitToNodes(beside: NodeId | null): Promise<readonly EndedFault[]> {
    return this.#queue.run(async () => {
      const { record, regions } = this.#world;
      const fit = ({ params }: Pick<ActiveFault, 'params'>) =>
        fitFaultToNodes(params, { nodes: this.#ids, regions }, beside);
      this.#standing &&= fit({ params: this.#standing });
      const over = record.now.faults.filter((fault) => fit(fault) === null).map(({ id }) => id);
      const { healed } = await this.#end(over, 'healed');
      const { faults } = record.now;
      record.change({ faults: faults.map((fault) => ({ ...fault, params: fit(fault)! })) });
      await carryOut(this.#world, faults, record.now.faults);
      return healed;
    });
  }

  /** Refuses all further changes, because the cluster goes down. Settles when the current change is complete. */
  stop(): Promise<void> {
    this.#endings.stop();
    return this.#queue.close();
  }

  views(counted: Counted): readonly FaultView[] {
    return this.#world.record.now.faults.map((fault) => ({
      id: fault.id,
      kind: fault.params.kind,
      text: formatFault(fault.params),
      params: fault.params,
      sinceMs: Math.round(this.#since.get(fault.id) ?? 0),
      untilMs: this.#endings.of(fault.id),
      ...viewEffects(fault, counted, this.#world.hits),
      ...(fault.params.kind === 'lag' && { lag: this.pacer.viewLag(fault.id) }),
    }));
  }

  /** Which nodes reach each other, in both directions, under the faults in force. Nodes notice a cut only after a timeout. */
  readCuts(): (a: NodeId, b: NodeId) => boolean {
    const { record, engine } = this.#world;
    return connectivityUnder(this.#ids, record.now.faults, engine.name).reaches;
  }

  linksPass(a: NodeId, b: NodeId): boolean {
    return this.readCuts()(a, b);
  }

  get #ids(): readonly NodeId[] {
    return this.#world.nodes.map(({ id }) => id);
  }

  async #inject({ fault, add, forMs }: Methods['fault']['params']): Promise<Methods['fault']['result']> {
    const { record, events, nowMs, regions } = this.#world;
    const params = fitLag(this.#world, validateFault(fault, this.#ids, regions));
    refuseEngineMisfit(this.#world, params);
    const fired = params.kind === 'trap' ? await listFiredTraps(this.#world) : [];
    const { faults, nextFault } = record.now;
    const since = Date.now();
    const until = forMs === undefined ? {} : { until: since + forMs };
    const added = addFault(faults, { id: `f${nextFault}`, since, ...until, params }, add, fired);
    const { id } = added.fault;
    const text = formatFault(params);
    if (!added.changed) {
      return { changed: false, event: events.last, id, text, ...noReach, nodes: [], replaced: [] };
    }
    record.change({ faults: added.faults, nextFault: id === `f${nextFault}` ? nextFault + 1 : nextFault });
    const atMs = nowMs();
    this.#since.getOrInsert(id, atMs);
    this.#endings.set(id, forMs === undefined ? null : atMs + forMs);
    const { reach, nodes, ...counted } = await carryOut(this.#world, faults, added.faults);
    const replaced = this.#retire(added.replaced, counted);
    const { links, connections } = reach[id] ?? noReach;
    const event = events.append(null, params.kind, {
      id,
      text,
      ...(faultKinds[params.kind].on === 'flow' ? { links, connections } : {}),
      ...(forMs === undefined ? {} : { forMs }),
      ...(replaced.length === 0
        ? {}
        : { replaced: replaced.map((ended) => ended.id).join(' '), ...sum(replaced.map(({ hit }) => hit)) }),
    });
    return { changed: true, event, id, text, links, connections, nodes, replaced };
  }

  async #heal(asked: readonly string[] | null): Promise<Methods['heal']['result']> {
    const { cluster, record } = this.#world;
    const { faults, nextFault } = record.now;
    const ids = faults.map(({ id }) => id);
    const unknown = asked?.find((id) => !wasIssued(id, nextFault));
    if (unknown !== undefined) {
      throw new ReplabError('no-such-fault', { cluster, id: unknown, ids: ids.join(', ') });
    }
    return await this.#end(asked ?? ids, 'healed');
  }

  async #end(ids: readonly string[], name: 'healed' | 'expired'): Promise<Methods['heal']['result']> {
    const { record, events } = this.#world;
    const { faults } = record.now;
    const ending = faults.filter(({ id }) => ids.includes(id));
    if (ending.length === 0) return { changed: false, event: events.last, healed: [] };
    const left = faults.filter((fault) => !ending.includes(fault));
    record.change({ faults: left });
    const counted = await carryOut(this.#world, faults, left);
    const healed = this.#retire(ending, counted);
    const event = events.append(null, name, {
      ids: ending.map(({ id }) => id).join(' '),
      ...sum(healed.map(({ hit }) => hit)),
      ...unhit(healed),
    });
    return { changed: true, event, healed };
  }

  /** Returns the final hits of faults that have ended, and deletes what is stored about these faults. */
  #retire(over: readonly ActiveFault[], counted: Counted): readonly EndedFault[] {
    const { hits: nodeHits } = this.#world;
    return over.map((fault) => {
      const { id, params } = fault;
      const ended = { id, text: formatFault(params), ...viewEffects(fault, counted, nodeHits) };
      nodeHits.forget(id);
      this.#endings.set(id, null);
      this.#since.delete(id);
      return ended;
    });
  }
}

const noReach = { links: 0, connections: 0 } as const;
/** A node has this long to confirm its new conditions, the effects of the faults on it. The command does not wait for a paused node. */
const conditionMs = 1000;
const isOnLinks = ({ params }: ActiveFault): boolean => nodeOf(params) === null;

/** The counts of the proxy, by fault. */
type Counted = Pick<FaultsSet, 'hits' | 'traps'>;
const nothingCounted: Counted = { hits: {}, traps: {} };

/** All but `nodes` is empty if no fault of the proxy changed. */
interface CarriedOut extends Counted {
  /** The number of links and connections that each fault affects. */
  readonly reach: FaultsSet['reach'];
  readonly nodes: readonly NodeId[];
}

/** Applies new faults. The proxy and each node get a message only if something changes for them. */
async function carryOut(
  { pacer, nodes, hits: nodeHits }: FaultDependencies,
  before: readonly ActiveFault[],
  after: readonly ActiveFault[],
): Promise<CarriedOut> {
  const touched = nodes.filter(
    ({ id }) => !sameConditions(conditionsOf(before, id), conditionsOf(after, id)),
  );
  const nodeUpdates = touched.map(async (node) => {
    // A node that is down, paused or too slow gives no reply.
    const reply = await node.condition(conditionsOf(after, node.id), conditionMs);
    if (reply !== null) nodeHits.note(reply.process, reply.hits);
  });

  const onLinks = after.filter(isOnLinks);
  const isSame =
    onLinks.length === before.filter(isOnLinks).length && onLinks.every((fault) => before.includes(fault));
  const [{ reach, hits, traps }] = await Promise.all([
    isSame ? { reach: {}, ...nothingCounted } : pacer.setFaults(onLinks),
    ...nodeUpdates,
  ]);
  return { reach, hits, traps, nodes: touched.map(({ id }) => id) };
}

function viewEffects(
  { id, params }: ActiveFault,
  { hits, traps }: Counted,
  nodes: NodeHits,
): Pick<FaultView, 'hit' | 'trap'> {
  const hit = (nodeOf(params) === null ? hits[id] : undefined) ?? nodes.of(id, countsOf(params));
  if (params.kind !== 'trap') return { hit };
  const trap = traps[id] ?? { passed: 0, fired: null, unread: [] };
  const fired = trap.fired === null ? 0 : 1;
  return { hit: { ...hit, connections: fired, counts: { fired } }, trap };
}

/**
 * The ids of the traps, faults that fire once at a commit, that are spent. An equal trap then counts as a new fault.
 * This asks the proxy, because a client may arm the next trap before the supervisor has heard that the last one fired.
 */
async function listFiredTraps({ proxy }: FaultDependencies): Promise<readonly string[]> {
  const { traps } = await proxy.counters();
  return Object.keys(traps).filter((id) => traps[id]!.fired !== null);
}

/**
 * Checks parameters from the socket. They are formatted and parsed again, so that the proxy gets only what the parser
 * accepts.
 */
function validateFault(
  given: FaultParams,
  nodes: readonly NodeId[],
  regions: readonly string[],
): FaultParams {
  const bad = (text: string, detail: string): ReplabError => new ReplabError('bad-fault', { text, detail });
  const kind: string = given.kind;
  if (!Object.hasOwn(faultKinds, kind)) throw bad(kind, 'There is no such kind');
  let text: string;
  try {
    text = formatFault(given);
  } catch {
    throw bad(JSON.stringify(given), 'Its parameters are not those of its kind');
  }
  const parsed = decodeFault(text, nodes, regions);
  if (typeof parsed === 'string') throw bad(text, parsed);
  return parsed;
}

function refuseEngineMisfit({ cluster, engine, kind }: FaultDependencies, params: FaultParams): void {
  if (params.kind === 'trap') requireWire(kind, cluster);
  const misfit = findEngineMisfit(params);
  if (misfit === null || !(misfit.name in engine.faultMisfits)) return;
  const { why } = engine.faultMisfits[misfit.name as keyof typeof engine.faultMisfits]!;
  throw new ReplabError('unsupported', {
    detail: `\`${misfit.name}\` does not work on ${engine.refusalName ?? engine.name}: ${why}`,
    advice: `Use the built-in nodes for it, or try \`replab ${misfit.instead} -c ${cluster}\`.`,
  });
}

/** Rounds a lag up to a time that the servers take, and refuses a pause that would leave no leader. */
function fitLag(
  { cluster, engine, pacer, nodes, record }: FaultDependencies,
  params: FaultParams,
): FaultParams {
  if (params.kind !== 'lag') return params;
  const { stepMs = 1, needsMajority = false } = pacer.lagging;
  if (params.delayMs !== null) return { ...params, delayMs: Math.ceil(params.delayMs / stepMs) * stepMs };

  // A lag with `delayMs: null` pauses replication. Count the nodes that would go on, taking each for a follower.
  const withPause = [...record.now.faults, { id: '', since: 0, params }];
  const isPaused = (id: NodeId): boolean => findLag(withPause, id, true)?.params.delayMs === null;
  const unpaused = nodes.filter(({ id }) => !isPaused(id));
  if (!needsMajority || unpaused.length >= majorityOf(nodes.length)) return params;
  throw new ReplabError('unsupported', {
    detail: `The leader of ${engine.title} steps down unless a majority of the nodes goes on`,
    advice: `Pause fewer nodes, or give a time: \`replab lag -c ${cluster} ${String(params.target)} 1s\`.`,
  });
}

function wasIssued(id: string, nextFault: number): boolean {
  const match = /^f([1-9]\d{0,8})$/.exec(id);
  return match !== null && Number(match[1]) < nextFault;
}

/** The ids of faults that had no effect on frames with data or on their node. */
function unhit(healed: Methods['heal']['result']['healed']): { readonly unhit?: string } {
  const ids = healed
    .filter(({ hit }) => hit.payload === 0 && Object.values(hit.counts).every((count) => count === 0))
    .map(({ id }) => id);
  return ids.length === 0 ? {} : { unhit: ids.join(' ') };
}

function sum(hits: readonly HitView[]): { readonly heldFrames: number; readonly heldBytes: number } {
  return {
    heldFrames: hits.reduce((all, { payload }) => all + payload, 0),
    heldBytes: hits.reduce((all, { bytes }) => all + bytes, 0),
  };
}
