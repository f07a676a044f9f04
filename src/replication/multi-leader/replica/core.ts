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

/** The data that all parts of a replica share. */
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
  now = 0;
  wall = 0;
  #edges = new Set<string>();
  #ids = 0;
  readonly #reported = new Map<EventName, { readonly sinceMs: number; count: number }>();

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

  /** It grows with the number of regions, to limit the traffic. */
  get tickMs(): number {
    return Math.max(100, Math.min(15 * this.settings.regions.names.length, this.settings.suspectMs / 3));
  }

  /** For a leader: whether its log can take entries now. */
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

  /** M2: whether `from` passes on the changes of this origin without being asked. It does unless `to` gets them directly. */
  relays({ from, to }: TopologyEdge, origin: ActorId): boolean {
    const source = this.settings.regions.regionOfActor(origin);
    return source === from || !this.hasEdge(source, to);
  }

  isOnlineWith(region: string): boolean {
    const { offline } = this.settings;
    return region === this.region || (!offline.includes(region) && !offline.includes(this.region));
  }

  /** No other replica of this node draws the same id. */
  drawId(): string {
    const { disk, boot } = this.store.local.get();
    return `${disk}.${boot}.${Math.floor(this.now * 1000).toString(36)}.${this.drawNumber()}`;
  }

  /** Shorter than an id, and unique only within this replica. */
  drawNumber(): number {
    this.#ids += 1;
    return this.#ids;
  }

  sendChanges(to: NodeId, sequence: StreamSequence | null, changes: readonly Change[]): void {
    this.traffic.sent += changes.length;
    this.traffic.messages += 1;
    this.send(to, { class: 'changes', place: sequence, changes });
  }

  /** The number of events with this name in the current second, including this one. */
  #countEvent(name: EventName): number {
    const last = this.#reported.get(name);
    const second =
      last !== undefined && this.now - last.sinceMs < 1000 ? last : { sinceMs: this.now, count: 0 };
    this.#reported.set(name, second);
    return (second.count += 1);
  }
}
