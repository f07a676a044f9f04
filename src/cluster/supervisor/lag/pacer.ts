/**
 * Gives all faults on links to the proxy, and produces replication lag. A lag depends on who leads and who runs, so the pacer
 * decides again after each round of probes and each event of a node. The engine's `Lagging` says how to carry out `lag n2 5s`:
 *
 *     by: 'link'     the proxy delays the link from the leader to n2
 *     by: 'apply'    the server n2 gets an apply delay, such as PostgreSQL's `recovery_min_apply_delay`
 *
 * A server's *pace* is its apply delay, and whether it is *patient*: its timeouts are off, because a slow link would trip them.
 */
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

/** From this round trip on, a link could trip the usual timeouts of the servers. */
const slowRoundTripMs = 500;
/** A server has this long to confirm its pace. After that, its probes try again. */
const confirmMs = 10_000;
/** A command that has made nodes catch up waits this long for their lag to return. */
const returnMs = 4000;
const growEveryMs = 100;

export class Pacer {
  readonly lagging: Lagging;
  readonly #world: PacerWorld;
  readonly #queue = new SerialQueue();
  readonly #lags = new Map<NodeId, NodeLag>();
  readonly #sentPaces = new Map<NodeId, { pace: ServerPace; process: unknown; done: Promise<unknown> }>();
  readonly #growingLinks = new GrowingLinks();
  readonly #pids = new Map<NodeId, number>();
  #faults: readonly ActiveFault[] = [];
  /** The faults that the proxy has, as JSON. */
  #faultsAtProxy = '[]';
  /** The number of running calls of `withoutLag`. */
  #exemptions = 0;
  #roundAtMs = 0;
  #growthTimer: NodeJS.Timeout | undefined;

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
    const set = await this.#queue.run(() => {
      this.#faults = faults;
      return this.#carryOut(added);
    });
    if (endsLag || added.some(isLag)) await this.#awaitServers();
    return set!;
  }

  /** The pace that a server should have. A new process has to catch up, so it does not inherit the apply delay. */
  paceOf(id: NodeId): ServerPace {
    const { pace = {}, process } = this.#sentPaces.get(id) ?? {};
    const { applyDelay: _, ...atStart } = pace;
    return process === this.#findNode(id)?.process ? pace : atStart;
  }

  viewLag(fault: string): NonNullable<FaultView['lag']> {
    return { by: this.lagging.by, nodes: this.#listLagging(fault).map(([id]) => id) };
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

  /** Waits until all nodes that can lag now do, but at most `returnMs`, plus `growMs` for a delay that still grows. */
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
    await pollUntil(() => !this.#isActive || this.#growingLinks.isInForce(fault), { pauseMs: growEveryMs });
  }

  get #isActive(): boolean {
    const { record, kind } = this.#world;
    const matters = (fault: ActiveFault): boolean =>
      isLag(fault) || (fault.params.kind === 'link' && kind.engine.needsPacing === true);
    return record.now.phase !== 'stopping' && this.#faults.some(matters);
  }

  async #refresh(): Promise<void> {
    if (this.#isActive) await this.#queue.run(() => this.#carryOut(null)).catch(console.error);
  }

  async #awaitServers(): Promise<void> {
    await Promise.all([...this.#sentPaces.values()].map(({ done }) => done));
  }

  /** Brings the proxy and the servers up to date. `added` is null if the faults are the same as at the last call. */
  async #carryOut(added: readonly ActiveFault[] | null): Promise<FaultsSet | null> {
    const { nodes, kind, proxy } = this.#world;
    const ids = nodes.map(({ id }) => id);
    const connectivity = connectivityUnder(ids, this.#isActive ? this.#faults : [], kind.engine.name);
    for (const id of this.#lags.keys()) if (!this.#isActive || !ids.includes(id)) this.#lags.delete(id);
    if (this.#isActive) this.#updateLags(connectivity, added ?? []);

    // Timeouts have to be off before a delay begins.
    const paces = nodes.map((node) => ({ node, pace: this.#choosePace(node.id, connectivity) }));
    const patient = paces.filter(({ pace }) => pace.isPatient);
    await Promise.all(patient.map(({ node, pace }) => this.#sendPace(node, pace)));

    const grown = this.lagging.growsSlowly
      ? this.#growingLinks.step(this.#faults, performance.now())
      : this.#faults;
    const proxyFaults = grown.flatMap((fault) => this.#toProxyFaults(fault));
    const text = JSON.stringify(proxyFaults);
    const isUnchanged = added === null && text === this.#faultsAtProxy;
    const set = isUnchanged ? null : await proxy.setFaults(proxyFaults);
    this.#faultsAtProxy = text;

    // Timeouts may return only after the delay has ended.
    for (const { node, pace } of paces) void this.#sendPace(node, pace);

    clearTimeout(this.#growthTimer);
    if ([this.#growingLinks, ...this.#lags.values()].some(({ isGrowing }) => isGrowing))
      this.#growthTimer = setTimeout(() => void this.#refresh(), growEveryMs).unref();
    return set;
  }

  #updateLags(connectivity: Connectivity, added: readonly ActiveFault[]): void {
    const { nodes, sampler, kind } = this.#world;
    const { shards } = judgeRound(this.#world, sampler.latest);
    const ids = nodes.map(({ id }) => id);
    const isChanging = this.#exemptions > 0 || awaitsFollowers(shards);
    // Whether a node has to connect again without a lag when the process of a source changes.
    const rejoinsSources = 'leader' in kind.descriptor.roles || delaysHeartbeats(this.lagging);
    for (const { id, state } of nodes) {
      const before = this.#lags.get(id);
      const role = readLagRole(id, ids, shards, kind.descriptor.leaderPer !== null);
      // A node that misses a probe keeps its role.
      const follows = role.follows || (role.isConnected === null && before?.seen.follows === true);
      const fault = role.sources.length === 0 ? null : findLag(this.#faults, id, follows);
      const situation = {
        ...role,
        follows,
        fault,
        ends: [id, ...(rejoinsSources ? role.sources : [])].map((end) => this.#nameProcess(end)).join(),
        reachesSource: role.sources.some((source) => this.#reaches(id, source, connectivity)),
        isExempt: isChanging || (state !== 'running' && state !== 'paused'),
        isAsked: fault !== null && added.includes(fault),
      };
      const lag = before ?? new NodeLag(this.lagging, situation, performance.now());
      lag.update(situation, performance.now());
      this.#lags.set(id, lag);
    }
  }

  /**
   * A text that changes when the node gets a new process, which lifts a lag (see `LagSituation.ends`). A node that is
   * down keeps the text of its last process, so that its followers go on lagging until another node leads.
   */
  #nameProcess(id: NodeId): string {
    const pid = this.#findNode(id)?.process?.identity?.pid;
    if (pid !== undefined) this.#pids.set(id, pid);
    return `${id} ${this.#pids.get(id)}`;
  }

  #choosePace(id: NodeId, connectivity: Connectivity): ServerPace {
    const { delayMs = 0 } = this.#lags.get(id) ?? {};
    const isByLink = this.lagging.by === 'link';
    const isSlow = (from: NodeId, to: NodeId): boolean => {
      const lag = this.#lags.get(to);
      if (lag === undefined || !lag.seen.sources.includes(from)) return false;
      const parts = [...connectivity.shapeOf(from, to), ...connectivity.shapeOf(to, from)];
      const roundTripMs = parts.reduce((sum, part) => sum + part.delayMs + part.jitterMs, 0);
      return roundTripMs >= slowRoundTripMs || (isByLink && lag.delayMs > 0);
    };
    // Timeouts return when the link is cut or the peer stops, so that the server notices that.
    const isPatient = [...this.#lags.keys()].some(
      (peer) => (isSlow(peer, id) || isSlow(id, peer)) && this.#reaches(id, peer, connectivity),
    );
    return {
      ...(!isByLink && delayMs > 0 && { applyDelay: delayMs === endlessMs ? 'paused' : delayMs }),
      ...(isPatient && { isPatient }),
    };
  }

  async #sendPace(node: ManagedNode, pace: ServerPace): Promise<void> {
    const { id, process } = node;
    if (JSON.stringify(pace) === JSON.stringify(this.paceOf(id))) return;
    const sent = { pace, process, done: Promise.resolve() };
    this.#sentPaces.set(id, sent);
    // A paused server takes the pace when it runs again.
    sent.done = process?.changePace?.(node.state === 'paused' ? 0 : confirmMs) ?? sent.done;
    await sent.done;
  }

  /** A lag by link gets the links that it delays now. A lag by apply delay does not concern the proxy. */
  #toProxyFaults(fault: ActiveFault): readonly ActiveFault[] {
    if (!isLag(fault)) return [fault];
    const { by, only = null } = this.lagging;
    const links = this.#listLagging(fault.id).map(([to, { seen, delayMs }]) => ({
      from: seen.sources,
      to,
      delayMs,
      only,
    }));
    return by === 'link' ? [{ ...fault, params: { ...fault.params, links } }] : [];
  }

  /** Counts the effect of each apply delay, which the proxy cannot see: the time in which a node lacked writes. */
  #countHits(): void {
    const { hits, sampler } = this.#world;
    const passedMs = performance.now() - this.#roundAtMs;
    this.#roundAtMs += passedMs;
    if (this.lagging.by !== 'apply') return;
    for (const { id } of this.#faults.filter(isLag)) {
      const { replicas } = judgeRound(this.#world, sampler.latest).shards[0]!;
      const behind = this.#listLagging(id).filter(([node]) => (replicas[node]?.behind ?? 0) > 0);
      const wasBehind = behind.some(([, { seen }]) => seen.isBehind);
      if (behind.length > 0) hits.count(id, { behindMs: wasBehind ? Math.round(passedMs) : 1 });
    }
  }

  #listLagging(fault: string): readonly (readonly [NodeId, NodeLag])[] {
    return [...this.#lags].filter(([, { seen, delayMs }]) => seen.fault?.id === fault && delayMs > 0);
  }

  #reaches(id: NodeId, peer: NodeId, { reaches }: Connectivity): boolean {
    return reaches(id, peer) && this.#findNode(peer)?.state === 'running';
  }

  #findNode(id: NodeId): ManagedNode | undefined {
    return this.#world.nodes.find((node) => node.id === id);
  }
}
