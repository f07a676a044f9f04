/**
 * Injects random faults into a simulated cluster, like Jepsen's nemesis. After each random gap it draws a kind and a
 * victim, and schedules the end of the fault. For example: isolate n2 at 900 ms, kill n1 at 1400 ms, heal the isolation
 * at 2100 ms, start n1 at 2500 ms. Faults may overlap, and the seed decides all of them.
 */
import { unreachable } from '../../lib/assert.ts';
import type { Rng } from '../../lib/rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { lanes } from '../../replication/messages/message-class.ts';
import { clientEndpoint, type LinkEndpoint } from '../../model/link-endpoint.ts';
import type { FaultParams, ParamsOf } from '../../faults/fault.ts';
import type { NodeFaultParams } from '../../model/fault-params.ts';
import { isChaosKind, type ChaosKind } from './chaos-kinds.ts';
import type { Operator } from './operator.ts';
import { drawMs, type Range } from './scheduler.ts';
import type { World } from './world.ts';

/** Draws a fault of a node's machine. Such a fault lasts until it is healed, even if the node is killed and started. */
const nodeFaults = {
  'disk-stays-full': (node: NodeId): NodeFaultParams => ({ kind: 'disk', node, trouble: 'full' }),
  'disk-slow': (node: NodeId, rng: Rng): NodeFaultParams => ({
    kind: 'disk',
    node,
    trouble: 'slow',
    slowMs: rng.pick([1, 20, 300]),
  }),
  skew: (node: NodeId, rng: Rng): NodeFaultParams => ({
    kind: 'skew',
    node,
    offsetMs: rng.pick([-3_600_000, -700, 50, 5000]),
    driftPercent: rng.pick([-10, 0, 0, 1]),
    monotonicDriftPercent: rng.pick([-50, -5, 0, 0, 0, 5, 80]),
  }),
  limit: (node: NodeId, rng: Rng): NodeFaultParams => ({
    kind: 'limit',
    node,
    perS: rng.pick([0.5, 3, 20, 100]),
  }),
} as const;

type CutParams = ParamsOf<'partition'> | ParamsOf<'cut'> | ParamsOf<'isolate'>;

export interface ChaosOptions<K extends string = string> {
  /** Faults, and actions of the mode's operator. */
  readonly kinds: readonly K[];
  /** The time from one fault to the next. */
  readonly gapMs: Range;
  /** The time until a fault is healed, or a node is started or resumed. */
  readonly lastsMs: Range;
}

export class Chaos {
  /** How often each kind had an effect. */
  readonly hits: Record<string, number> = {};
  readonly #world: World;
  readonly #operator: Operator;
  readonly #options: ChaosOptions;
  readonly #rng: Rng;
  #hasEnded = false;

  constructor(world: World, operator: Operator, options: ChaosOptions) {
    this.#world = world;
    this.#operator = operator;
    this.#options = options;
    this.#rng = world.rng.fork('chaos');
    world.watchers.push({ shutDown: ({ id }) => this.#startLater(id) });
  }

  start(): void {
    this.#scheduleFault();
    this.#scheduleOperator();
  }

  /** Heals, resumes and starts everything. */
  end(): void {
    this.#hasEnded = true;
    this.#world.heal();
    this.#world.network.frameFaults = false;
    for (const { id, state } of this.#world.nodes.values()) {
      if (state === 'paused') this.#world.resume(id);
      if (state === 'down') this.#world.start(id);
    }
  }

  #scheduleFault(): void {
    this.#world.clock.after(drawMs(this.#rng, this.#options.gapMs), () => {
      if (this.#hasEnded) return;
      const kind = this.#rng.pick(this.#options.kinds);
      const hadEffect = isChaosKind(kind) ? this.#inject(kind) : this.#operator.act(kind, this.#rng);
      if (hadEffect) this.hits[kind] = (this.hits[kind] ?? 0) + 1;
      this.#scheduleFault();
    });
  }

  #scheduleOperator(): void {
    this.#world.clock.after(drawMs(this.#rng, [200, 600]), () => {
      if (this.#hasEnded) return;
      this.#operator.attend(this.#rng);
      this.#scheduleOperator();
    });
  }

  /** Returns whether the fault counts as a hit now. */
  #inject(kind: ChaosKind): boolean {
    switch (kind) {
      case 'partition':
      case 'cut':
      case 'isolate':
        return this.#addUntilHealed(this.#drawCut(kind));
      case 'refuse':
        return this.#addUntilHealed({
          ...this.#drawCut(this.#rng.pick(['partition', 'cut', 'isolate'])),
          reset: true,
        });
      case 'link':
        return this.#addUntilHealed(this.#drawBadLink());
      case 'kill':
      case 'kill-process':
      case 'wipe':
        return this.#kill(kind);
      case 'pause':
        return this.#pause();
      case 'commit-fails':
        return this.#onRunningVictim((id) => this.#world.failNextCommit(id, 'before'));
      case 'commit-torn':
        return this.#onRunningVictim((id) => this.#world.failNextCommit(id, 'between'));
      case 'commit-unknown':
        return this.#onRunningVictim((id) => this.#world.failNextCommit(id, 'unknown'));
      case 'disk-full':
        return this.#onRunningVictim((id) => this.#world.failNextWrite(id));
      case 'disk-stays-full':
      case 'disk-slow':
      case 'skew':
      case 'limit':
        return this.#addUntilHealed(nodeFaults[kind](this.#drawVictim(), this.#rng));
      case 'lose-unsynced':
        return this.#loseUnsynced();
      case 'restore':
        return this.#restore();
      case 'reset':
        return this.#onRunningVictim((id) => this.#reset(id));
      default:
        return unreachable(kind);
    }
  }

  get #nodes(): readonly NodeId[] {
    return this.#world.ids;
  }

  #drawVictim(): NodeId {
    return this.#operator.victim(this.#rng);
  }

  /** Another node, or the same one if there is no other. */
  #drawOtherNode(id: NodeId): NodeId {
    const others = this.#nodes.filter((node) => node !== id);
    return others.length === 0 ? id : this.#rng.pick(others);
  }

  #reset(id: NodeId): void {
    this.#world.network.reset(id, this.#drawOtherNode(id), this.#rng.pick(lanes));
  }

  #onRunningVictim(act: (id: NodeId) => void): boolean {
    const id = this.#drawVictim();
    if (this.#world.node(id).state !== 'up') return false;
    act(id);
    return true;
  }

  #atFaultEnd(act: () => void): void {
    this.#world.clock.after(drawMs(this.#rng, this.#options.lastsMs), () => {
      if (!this.#hasEnded) act();
    });
  }

  #addUntilHealed(params: FaultParams): boolean {
    const id = this.#world.fault(params);
    this.#atFaultEnd(() => this.#world.heal(id));
    return true;
  }

  /** The two ends of a link: two nodes, or a client and a node. */
  #drawLinkEnds(node: NodeId): readonly [LinkEndpoint, LinkEndpoint] {
    const ends: readonly [LinkEndpoint, LinkEndpoint] =
      this.#rng.chance(0.85) && this.#nodes.length > 1
        ? [node, this.#drawOtherNode(node)]
        : [clientEndpoint, node];
    return this.#rng.chance(0.5) ? ends : [ends[1], ends[0]];
  }

  #drawCut(kind: 'partition' | 'cut' | 'isolate'): CutParams {
    const node = this.#drawVictim();
    if (kind === 'isolate') return { kind, node };
    if (kind === 'cut') {
      const [from, to] = this.#drawLinkEnds(node);
      return { kind, from: [from], to: [to] };
    }

    // A partition: two random groups. Sometimes the clients are in one of them.
    const side: LinkEndpoint[] = this.#nodes.filter(() => this.#rng.chance(0.5));
    const group = side.length === 0 || side.length === this.#nodes.length ? [node] : side;
    const rest: LinkEndpoint[] = this.#nodes.filter((other) => !group.includes(other));
    const clientsSide = this.#rng.chance(0.5) ? group : rest;
    if (this.#rng.chance(0.3)) clientsSide.push(clientEndpoint);
    // A node in both groups is a bridge between them.
    if (this.#rng.chance(0.2) && rest.length > 1) group.push(rest[0]!);
    return { kind, groups: [group, rest] };
  }

  /** A link that delays frames, is narrow, or loses, copies and reorders them; often it does several of these. */
  #drawBadLink(): FaultParams {
    const [from, to] = this.#drawLinkEnds(this.#drawVictim());
    const isClient = from === clientEndpoint || to === clientEndpoint;
    const delayMs = this.#rng.pick([0, 5, 50, 400]);
    const drawProbability = (): number => this.#rng.pick([0, 0, 0.02, 0.3]);
    const affectedLanes = !isClient && this.#rng.chance(0.3) ? [this.#rng.pick(lanes)] : [];
    return {
      kind: 'link',
      from: [from],
      to: [to],
      both: this.#rng.chance(0.5),
      delayMs: Math.max(1, delayMs),
      jitterMs: this.#rng.chance(0.5) ? Math.max(1, delayMs) / 2 : 0,
      bytesPerSecond: this.#rng.pick([null, null, 20_000, 1_000_000]),
      loss: drawProbability(),
      duplicate: isClient ? 0 : drawProbability(),
      reorder: isClient ? 0 : drawProbability(),
      lanes: affectedLanes,
      classes: [],
    };
  }

  #kill(kind: 'kill' | 'kill-process' | 'wipe'): boolean {
    const id = this.#drawVictim();
    if (this.#world.node(id).state === 'down') return false;
    this.#world.kill(id, kind === 'kill-process');
    if (kind === 'wipe') this.#world.wipe(id);
    this.#startLater(id);
    return true;
  }

  #startLater(id: NodeId): void {
    this.#atFaultEnd(() => {
      if (this.#world.node(id).state === 'down' && !this.#world.start(id)) this.#startLater(id);
    });
  }

  /** A power failure, after some time in which the node can write. It counts as a hit only if commits were lost. */
  #loseUnsynced(): boolean {
    const id = this.#drawVictim();
    const fault = this.#world.fault({ kind: 'disk', node: id, trouble: 'lose-unsynced' });
    this.#atFaultEnd(() => {
      if (this.#world.node(id).state !== 'down') {
        if (this.#world.kill(id) > 0) this.hits['lose-unsynced'] = (this.hits['lose-unsynced'] ?? 0) + 1;
        this.#startLater(id);
      }
      this.#world.heal(fault);
    });
    return false;
  }

  /**
   * Replaces a disk by an older copy, after some time in which the node can write. The copy is made now, or was made
   * earlier. It counts as a hit once the disk is replaced.
   */
  #restore(): boolean {
    const id = this.#drawVictim();
    const world = this.#world;
    if (!world.node(id).isSaved || this.#rng.chance(0.7)) world.save(id);
    const isProcessOnly = this.#rng.chance(0.5);
    this.#atFaultEnd(() => {
      if (!world.nodes.has(id)) return;
      if (world.node(id).state !== 'down') {
        world.kill(id, isProcessOnly);
        this.#startLater(id);
      }
      world.restore(id);
      this.hits.restore = (this.hits.restore ?? 0) + 1;
    });
    return false;
  }

  #pause(): boolean {
    return this.#onRunningVictim((id) => {
      const { process } = this.#world.node(id);
      this.#world.pause(id);
      this.#atFaultEnd(() => {
        const node = this.#world.node(id);
        if (node.state === 'paused' && node.process === process) this.#world.resume(id);
      });
    });
  }
}
