import { formatContext } from '../causality/context.ts';
import { firstLayout, nodesOfLayout, type Layout } from '../layout.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import { Outbox } from '../messages/outbox.ts';
import type { Boot, ModeOptions } from '../protocol.ts';
import type { Outcome } from '../requests/request.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import { Discards } from './discards.ts';
import { LargeMessages } from './large-messages.ts';
import type { Asker, LeaderlessMessage, OperationId, ReplicaIncarnation } from './message.ts';
import { PartitionClocks } from './partition-clocks.ts';
import { Ring } from './ring.ts';
import { leaderlessSettings, type LeaderlessSettings } from './settings.ts';

/**
 * A replica's operation numbers start at the current time in ms, multiplied by this. No node uses so many numbers in a
 * millisecond, so a replica that is created again in the same process never reuses a number.
 */
const idsPerMs = 2 ** 20;

/**
 * The state that all parts of a leaderless replica share: its node, its settings, the placement of keys on nodes (`ring`),
 * and the time. The parts do no I/O: messages, replies and timers are collected here, as the effects of the current step.
 */
export class LeaderlessCore extends Outbox<LeaderlessMessage> {
  readonly clusterId: string;
  readonly self: NodeId;
  readonly store: Boot['store'];
  readonly rng: Boot['rng'];
  readonly clocks: PartitionClocks;
  readonly discards = new Discards();
  readonly large = new LargeMessages();
  peers!: readonly NodeId[];
  settings!: LeaderlessSettings;
  ring!: Ring;
  /** The monotonic clock and the wall clock at the current step, in ms. */
  now = 0;
  wall = 0;
  /** When this replica started, by its own clock. A process may create its replica several times. */
  startedAt = 0;
  readonly #disk: DiskId;
  readonly #boot: number;
  readonly #process: string;
  #lastNumber = 0;
  #wakeAtMs: number | null = null;

  constructor(boot: Boot) {
    super();
    const { self, members, options, store } = boot;
    this.clusterId = boot.clusterId ?? '';
    this.self = self;
    this.store = store;
    this.rng = boot.rng;
    this.clocks = new PartitionClocks(store);
    this.configure(options, boot.layout ?? firstLayout(members));
    const { disk, boot: count } = store.local.get();
    this.#disk = disk;
    this.#boot = count;
    this.#process = `${disk}.${count}`;
  }

  /**
   * Whether the incarnation names this process and this disk, even if the process has since created its replica again.
   */
  isSameProcess({ disk, boot }: ReplicaIncarnation): boolean {
    return disk === this.#disk && boot === this.#boot;
  }

  configure(options: ModeOptions, layout: Layout): void {
    this.peers = nodesOfLayout(layout).filter((node) => node !== this.self);
    this.settings = leaderlessSettings(options, layout.nodes);
    this.ring = new Ring(layout, this.settings);
  }

  /** Whether a node stores the keys of a partition. */
  keeps(partition: number, node = this.self): boolean {
    return this.ring.place(partition).keepers.includes(node);
  }

  /** Whether this node has keys or a clock for a partition. */
  hasData(partition: number): boolean {
    return this.store.versions.partition(partition).rows > 0 || this.clocks.get(partition).applied.length > 0;
  }

  /** The causal context for a client: what it has `seen` of a key, and the `hidden` versions that it was not shown. */
  formatContext(key: string, seen: VersionVector, hidden: VersionVector = []): string {
    return formatContext(key, { clusterId: this.clusterId, seen, hidden });
  }

  newOperation(): { readonly id: OperationId; readonly number: number } {
    if (this.#lastNumber === 0) this.#lastNumber = Math.floor(this.now) * idsPerMs;
    const number = (this.#lastNumber += 1);
    return { id: `${this.#process}.${number}`, number };
  }

  /** Leaves out the repetition of a large message whose first copy may still be on its way. */
  override send(to: NodeId, message: LeaderlessMessage): void {
    if (!this.large.admit(to, message, this.now)) return;
    super.send(to, message);
  }

  /** Replies to a client, or to the node that has forwarded the client's request. */
  answer(asker: Asker, outcome: Outcome): void {
    if (asker.kind === 'client') this.reply(asker.id, outcome);
    else this.send(asker.node, { class: 'forwarded', id: asker.id, outcome });
  }

  /** Refuses an operation because too few replicas can take part. */
  refuse(asker: Asker, detail: string, suspects: readonly NodeId[] = []): void {
    this.answer(asker, {
      type: 'refused',
      code: 'unavailable',
      detail,
      ...(suspects.length > 0 && { suspects }),
    });
  }

  /** Sets the timer so that it fires at `ms` or earlier. One timer serves all deadlines. */
  wakeAt(ms: number): void {
    if (this.#wakeAtMs !== null && this.#wakeAtMs <= ms) return;
    this.#wakeAtMs = ms;
    this.timer('deadline', ms);
  }

  /** Called when the timer of the deadlines has fired. */
  woken(): void {
    this.#wakeAtMs = null;
  }
}
