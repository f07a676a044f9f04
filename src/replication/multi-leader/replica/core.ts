import type { ActorId } from '../../causality/actor.ts';
import { firstLayout, type Configuration } from '../../layout.ts';
import type { NodeId } from '../../node-id.ts';
import { Outbox } from '../../messages/outbox.ts';
import type { Boot } from '../../protocol.ts';
import type { EmitEvent, EventName } from '../../events/event.ts';
import { SingleLeaderReplica } from '../../single-leader/replica/replica.ts';
import type { Store } from '../../store/store.ts';
import type { Change } from '../data/change.ts';
import type { ConflictTools } from '../data/tools.ts';
import type { MultiLeaderMessage, StreamSequence } from '../message.ts';
import { multiLeaderSettings, type MultiLeaderSettings } from '../settings.ts';
import { noTraffic } from '../status.ts';
import type { TopologyEdge } from '../topology.ts';

/** A replica reports at most this many frequent events of one kind in a second. */
const eventsPerSecond = 10;

/**
 * The state that all parts of a multi-leader replica share: its node and region, the settings, the topology and the time.
 * The parts do no I/O: messages, replies and timers are collected here, as the effects of the current step.
 */
export class MultiLeaderCore extends Outbox<MultiLeaderMessage> {
  readonly clusterId: string;
  readonly self: NodeId;
  readonly region: string;
  readonly store: Store;
  readonly tools: ConflictTools;
  /** Replicates the log within the region, and decides which node leads it. It gets no requests of clients. */
  readonly inRegion: SingleLeaderReplica;
  readonly traffic = { ...noTraffic };
  /** For events that a load can cause thousands of times. */
  readonly rateLimited: { readonly trace: EmitEvent } = {
    trace: (name, fields) => {
      if (this.#countEvent(name) <= eventsPerSecond) this.trace(name, fields);
    },
  };
  settings!: MultiLeaderSettings;
  /** The monotonic clock and the wall clock at the current step, in ms. */
  now = 0;
  wall = 0;
  #edges = new Set<string>();
  #lastNumber = 0;
  readonly #eventCounts = new Map<EventName, { readonly sinceMs: number; count: number }>();

  constructor(boot: Boot) {
    super();
    this.clusterId = boot.clusterId ?? '';
    this.self = boot.self;
    this.store = boot.store;
    this.tools = boot.tools as ConflictTools;
    this.configure({ options: boot.options, layout: boot.layout ?? firstLayout(boot.members) });
    this.region = this.settings.regions.regionOf(boot.self);
    this.inRegion = new SingleLeaderReplica({ ...boot, members: this.settings.regions.nodesIn(this.region) });
  }

  get otherRegions(): readonly string[] {
    return this.settings.regions.names.filter((name) => name !== this.region);
  }

  /** Whether it is the only node of its region. That never changes, because this mode cannot add nodes. */
  get isAlone(): boolean {
    return this.settings.regions.nodesIn(this.region).length === 1;
  }

  /** The period of the regular work. It grows with the number of regions, to limit the traffic. */
  get tickMs(): number {
    return Math.max(100, Math.min(15 * this.settings.regions.names.length, this.settings.suspectMs / 3));
  }

  /** Whether a leader's log can take entries: not during a switchover, and not on a full disk. */
  get canAppend(): boolean {
    return !this.inRegion.isHolding && !this.store.local.isFull();
  }

  configure({ options, layout }: Configuration): void {
    this.settings = multiLeaderSettings(options, layout);
    this.#edges = new Set(this.settings.edges.map(({ from, to }) => `${from}:${to}`));
  }

  hasEdge(from: string, to: string): boolean {
    return this.#edges.has(`${from}:${to}`);
  }

  /**
   * Whether the region `from` sends `to` the changes of an origin (the leader that made them) without being asked. It
   * sends its own changes, and those of regions without an edge to `to`. In a ring a → b → c, b relays the changes of
   * a; in all-to-all it does not.
   */
  relays({ from, to }: TopologyEdge, origin: ActorId): boolean {
    const source = this.settings.regions.regionOfActor(origin);
    return source === from || !this.hasEdge(source, to);
  }

  isOnlineWith(region: string): boolean {
    const { offline } = this.settings;
    return region === this.region || (!offline.includes(region) && !offline.includes(this.region));
  }

  /** An id that no other replica of this node gets, even after a restart. */
  drawId(): string {
    const { disk, boot } = this.store.local.get();
    return `${disk}.${boot}.${Math.floor(this.now * 1000).toString(36)}.${this.drawNumber()}`;
  }

  /** Shorter than an id, and unique only within this replica. */
  drawNumber(): number {
    this.#lastNumber += 1;
    return this.#lastNumber;
  }

  sendChanges(to: NodeId, sequence: StreamSequence | null, changes: readonly Change[]): void {
    this.traffic.sent += changes.length;
    this.traffic.messages += 1;
    this.send(to, { class: 'changes', place: sequence, changes });
  }

  /** The number of events with this name in the current second, including this one. */
  #countEvent(name: EventName): number {
    const last = this.#eventCounts.get(name);
    const isSameSecond = last !== undefined && this.now - last.sinceMs < 1000;
    const second = isSameSecond ? last : { sinceMs: this.now, count: 0 };
    this.#eventCounts.set(name, second);
    second.count += 1;
    return second.count;
  }
}
