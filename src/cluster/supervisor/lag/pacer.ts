import { connectivityUnder, type Connectivity } from '../../../faults/connectivity.ts';
import type { ActiveFault } from '../../../faults/fault.ts';
import { findLag, isLag } from '../../../faults/lag.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import type { FaultView } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { pollUntil } from '../../os/poll.ts';
import type { FaultsSet } from '../../proxy/message.ts';
import { delaysHeartbeats, endlessMs, type Lagging, type ServerPace } from '../../servers/lagging.ts';
import type { RunningCluster } from '../cluster.ts';
import { awaitsFollowers, readLagRole } from './lag-roles.ts';
import type { NodeHits } from '../nodes/node-hits.ts';
import { NodeLag } from './node-lag.ts';
import type { ManagedNode } from '../nodes/node.ts';
import { judgeRound } from '../status/status.ts';
import { GrowingLinks } from './growing-delay.ts';

interface PacerWorld extends Pick<
  RunningCluster,
  'kind' | 'nodes' | 'sampler' | 'observer' | 'events' | 'record' | 'proxy'
> {
  readonly hits: NodeHits;
}

/** The usual timeouts of the servers bear a shorter round trip. */
const slowRoundTripMs = 500;
/** A server has this long to confirm its pace. After that, its probes try again. */
const confirmMs = 10_000;
/** A command that has made nodes catch up waits this long for their lag to return. */
const returnMs = 4000;
const growEveryMs = 100;

/**
 * Gives the faults on links to the proxy, and keeps up the effects that depend on who leads and who runs: the lag of each
 * node, and the timeouts of servers behind a slow link.
 */
export class Pacer {
  readonly lagging: Lagging;
  readonly #world: PacerWorld;
  readonly #turns = new SerialQueue();
  readonly #lags = new Map<NodeId, NodeLag>();
  readonly #told = new Map<NodeId, { pace: ServerPace; process: unknown; done: Promise<unknown> }>();
  readonly #links = new GrowingLinks();
  readonly #pids = new Map<NodeId, number>();
  #faults: readonly ActiveFault[] = [];
  /** The faults that the proxy has, as JSON. */
  #placed = '[]';
  #exemptions = 0;
  #roundAtMs = 0;
  #growing: NodeJS.Timeout | undefined;

  constructor(world: PacerWorld) {
    this.#world = world;
    this.lagging = world.kind.lagging(world.record.now.spec.options);
    world.sampler.onRound(() => {
      this.#countHits();
      void this.#refresh();
    });
    world.events.subscribe(({ node }) => void (node !== null && this.#refresh()));
  }

  /** Replaces the faults on links, to which lags belong. */
  async setFaults(faults: readonly ActiveFault[]): Promise<FaultsSet> {
    const added = faults.filter(({ id }) => !this.#faults.some((old) => old.id === id));
    const endsLag = this.#faults.some((fault) => isLag(fault) && !faults.includes(fault));
    if (added.some(isLag)) await this.#world.sampler.fresh();
    const set = await this.#turns.run(() => {
      this.#faults = faults;
      return this.#carryOut(added);
    });
    if (endsLag || added.some(isLag)) await this.#awaitServers();
    return set!;
  }

  /** A server that starts has to catch up, so it does not get the delay of the process before it. */
  paceOf(id: NodeId): ServerPace {
    const { pace = {}, process } = this.#told.get(id) ?? {};
    const { applyDelay: _, ...atStart } = pace;
    return process === this.#findNode(id)?.process ? pace : atStart;
  }

  viewLag(fault: string): NonNullable<FaultView['lag']> {
    return { by: this.lagging.by, nodes: this.#listLate(fault).map(([id]) => id) };
  }

  /** Runs a change that needs followers without a lag. */
  async withoutLag<T>(change: () => Promise<T>): Promise<T> {
    this.#exemptions += 1;
    try {
      await this.#refresh();
      await this.#awaitServers();
      return await change();
    } finally {
      this.#exemptions -= 1;
      await this.awaitLags();
    }
  }

  /** Waits until the next write is late at all nodes that can lag now. A delay that grows gets `growMs` more. */
  async awaitLags(growMs = 0): Promise<void> {
    const beganMs = performance.now();
    const isAwaited = ([id, { isInForce, isGrowing, seen }]: [NodeId, NodeLag]): boolean =>
      !isInForce &&
      seen.reachesSource &&
      this.#findNode(id)?.state === 'running' &&
      performance.now() - beganMs < returnMs + (isGrowing ? growMs : 0);
    const isSettled = async (): Promise<boolean> => {
      if (!this.#isActive || !this.#faults.some(isLag) || this.#exemptions > 0) return true;
      await this.#world.sampler.fresh();
      await this.#refresh();
      if ([...this.#lags].some(isAwaited)) return false;
      await this.#awaitServers();
      return true;
    };
    await pollUntil(isSettled, { pauseMs: 50 });
  }

  /** Waits until the next message gets the whole delay of a fault on links. */
  async awaitDelay(fault: string): Promise<void> {
    await pollUntil(() => !this.#isActive || this.#links.isInForce(fault), { pauseMs: growEveryMs });
  }

  get #isActive(): boolean {
    const { record, kind } = this.#world;
    const matters = (fault: ActiveFault): boolean =>
      isLag(fault) || (fault.params.kind === 'link' && kind.engine.needsPacing === true);
    return record.now.phase !== 'stopping' && this.#faults.some(matters);
  }

  async #refresh(): Promise<void> {
    if (this.#isActive) await this.#turns.run(() => this.#carryOut(null)).catch(console.error);
  }

  async #awaitServers(): Promise<void> {
    await Promise.all([...this.#told.values()].map(({ done }) => done));
  }

  /** Timeouts rise before a delay begins, and fall after it has ended. `added` is null if the faults are the same. */
  async #carryOut(added: readonly ActiveFault[] | null): Promise<FaultsSet | null> {
    const { nodes, kind, proxy } = this.#world;
    const ids = nodes.map(({ id }) => id);
    const wires = connectivityUnder(ids, this.#isActive ? this.#faults : [], kind.engine.name);
    for (const id of this.#lags.keys()) if (!this.#isActive || !ids.includes(id)) this.#lags.delete(id);
    if (this.#isActive) this.#updateLags(wires, added ?? []);
    const paces = nodes.map((node) => [node, this.#choosePace(node.id, wires)] as const);
    await Promise.all(paces.flatMap(([node, pace]) => (pace.isPatient ? [this.#tell(node, pace)] : [])));
    const grown = this.lagging.growsSlowly ? this.#links.step(this.#faults, performance.now()) : this.#faults;
    const placed = grown.flatMap((fault) => this.#place(fault));
    const text = JSON.stringify(placed);
    const set = added === null && text === this.#placed ? null : await proxy.setFaults(placed);
    this.#placed = text;
    for (const [node, pace] of paces) void this.#tell(node, pace);
    clearTimeout(this.#growing);
    if ([this.#links, ...this.#lags.values()].some(({ isGrowing }) => isGrowing))
      this.#growing = setTimeout(() => void this.#refresh(), growEveryMs).unref();
    return set;
  }

  #updateLags(wires: Connectivity, added: readonly ActiveFault[]): void {
    const { nodes, sampler, kind } = this.#world;
    const { shards } = judgeRound(this.#world, sampler.latest);
    const ids = nodes.map(({ id }) => id);
    const isChanging = this.#exemptions > 0 || awaitsFollowers(shards);
    const rejoinsSources = 'leader' in kind.descriptor.roles || delaysHeartbeats(this.lagging);
    for (const { id, state } of nodes) {
      const before = this.#lags.get(id);
      const read = readLagRole(id, ids, shards, kind.descriptor.leaderPer !== null);
      // A node that misses a probe keeps its role.
      const follows = read.follows || (read.isConnected === null && before?.seen.follows === true);
      const fault = read.sources.length === 0 ? null : findLag(this.#faults, id, follows);
      const situation = {
        ...read,
        follows,
        fault,
        ends: [id, ...(rejoinsSources ? read.sources : [])].map((one) => this.#nameProcess(one)).join(),
        reachesSource: read.sources.some((source) => this.#reaches(id, source, wires)),
        isExempt: isChanging || (state !== 'running' && state !== 'paused'),
        isAsked: fault !== null && added.includes(fault),
      };
      const lag = before ?? new NodeLag(this.lagging, situation, performance.now());
      lag.update(situation, performance.now());
      this.#lags.set(id, lag);
    }
  }

  /** A node that is down keeps the name of its last process, so that its followers stay late until another one leads. */
  #nameProcess(id: NodeId): string {
    const pid = this.#findNode(id)?.process?.identity?.pid;
    if (pid !== undefined) this.#pids.set(id, pid);
    return `${id} ${this.#pids.get(id)}`;
  }

  #choosePace(id: NodeId, wires: Connectivity): ServerPace {
    const { delayMs = 0 } = this.#lags.get(id) ?? {};
    const isByLink = this.lagging.by === 'link';
    const isSlow = (from: NodeId, to: NodeId): boolean => {
      const lag = this.#lags.get(to);
      if (lag === undefined || !lag.seen.sources.includes(from)) return false;
      const parts = [...wires.shapeOf(from, to), ...wires.shapeOf(to, from)];
      const roundTripMs = parts.reduce((sum, part) => sum + part.delayMs + part.jitterMs, 0);
      return roundTripMs >= slowRoundTripMs || (isByLink && lag.delayMs > 0);
    };
    const isPatient = [...this.#lags.keys()].some(
      (peer) => (isSlow(peer, id) || isSlow(id, peer)) && this.#reaches(id, peer, wires),
    );
    return {
      ...(!isByLink && delayMs > 0 && { applyDelay: delayMs === endlessMs ? 'paused' : delayMs }),
      ...(isPatient && { isPatient }),
    };
  }

  async #tell(node: ManagedNode, pace: ServerPace): Promise<void> {
    const { id, process } = node;
    if (JSON.stringify(pace) === JSON.stringify(this.paceOf(id))) return;
    const told = { pace, process, done: Promise.resolve() };
    this.#told.set(id, told);
    // A paused server takes the pace when it runs again.
    told.done = process?.changePace?.(node.state === 'paused' ? 0 : confirmMs) ?? told.done;
    await told.done;
  }

  #place(fault: ActiveFault): readonly ActiveFault[] {
    if (!isLag(fault)) return [fault];
    const { by, only = null } = this.lagging;
    const links = this.#listLate(fault.id).map(([to, { seen, delayMs }]) => ({
      from: seen.sources,
      to,
      delayMs,
      only,
    }));
    return by === 'link' ? [{ ...fault, params: { ...fault.params, links } }] : [];
  }

  /** The proxy does not see an apply delay. Its effect is the time in which a node lacked writes. */
  #countHits(): void {
    const { hits, sampler } = this.#world;
    const passedMs = performance.now() - this.#roundAtMs;
    this.#roundAtMs += passedMs;
    for (const { id } of this.lagging.by === 'apply' ? this.#faults.filter(isLag) : []) {
      const { replicas } = judgeRound(this.#world, sampler.latest).shards[0]!;
      const behind = this.#listLate(id).filter(([node]) => (replicas[node]?.behind ?? 0) > 0);
      const wasBehind = behind.some(([, { seen }]) => seen.isBehind);
      if (behind.length > 0) hits.count(id, { behindMs: wasBehind ? Math.round(passedMs) : 1 });
    }
  }

  #listLate(fault: string): readonly (readonly [NodeId, NodeLag])[] {
    return [...this.#lags].filter(([, { seen, delayMs }]) => seen.fault?.id === fault && delayMs > 0);
  }

  #reaches(id: NodeId, peer: NodeId, { cutBy }: Connectivity): boolean {
    return cutBy(id, peer).length + cutBy(peer, id).length === 0 && this.#findNode(peer)?.state === 'running';
  }

  #findNode(id: NodeId): ManagedNode | undefined {
    return this.#world.nodes.find((node) => node.id === id);
  }
}
