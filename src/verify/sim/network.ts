/**
 * The simulated network between nodes. Like real nodes, it uses one connection for each sender, receiver and lane
 * (`ctl`, `log`, `bulk`). A connection keeps the order of its messages, but lanes overtake each other.
 *
 * As in a real cluster, each connection goes through a proxy that applies the faults. A message (a *frame*) passes
 * `send`, `#put` (random loss, duplicates and reordering), `#carry` (latency), `#atProxy` (faults) and `#atReceiver`.
 * Example: under `cut n1:n2`, the messages of n1 are held at the proxy, and arrive in order after the heal. If their
 * connection is reset before that, they are lost, and n1 connects again after a backoff.
 */
import type { Rng } from '../../lib/rng.ts';
import type { Flow } from '../../faults/fault.ts';
import type { Judgement } from '../../faults/faults.ts';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';
import { BadLinks } from './bad-links.ts';
import type { SimConnection, FrameStatus, SimFrame, Sender } from './connection.ts';
import { flowOf, Flows } from './flows.ts';
import { replacedBy } from './coalesce.ts';
import { drawMs, type Range, type Scheduler } from './scheduler.ts';

export interface NetworkOptions {
  /** The latency in one direction, drawn for each frame. Each lane keeps its order, and lanes overtake each other. */
  readonly latencyMs: Range;
  /** The chances for each frame to be lost, copied or reordered. The protocol has to tolerate this. */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** The time from the loss of a connection to the next attempt to connect. */
  readonly backoffMs: Range;
}

export interface NetworkHooks {
  /** The number of the running process among those of its disk; null while the node is down. */
  bootOf(node: NodeId): number | null;
  /** Whether exactly this process runs. The boot is not enough, because each disk of a node counts its boots from 1. */
  runs(sender: Sender): boolean;
  /** The effect of the faults in force on this flow. */
  judge(flow: Flow): Judgement;
  arrive(to: NodeId, from: Sender, message: Message, lane: Lane): void;
  /** For the dialogue and the counts. A held frame is reported once, when the hold first stops it. */
  tell(status: FrameStatus, from: Sender, to: NodeId, message: Message): void;
}

/** The sending side of a lane. It has a connection, or messages that wait for the next one, but never both. */
interface Outbox {
  connection: SimConnection | null;
  waiting: Message[];
  redialAt: number;
  isRedialScheduled: boolean;
  dials: number;
}

/** The newest process of a node from which a receiver has heard, and its connection for each lane. */
interface KnownSender {
  disk: DiskId;
  boot: number;
  readonly lanes: Map<Lane, SimConnection>;
}

/** The number of messages that can wait for a connection. Those that a newer message replaced do not count. */
const maxWaiting = 64;

export class Network {
  readonly #options: NetworkOptions;
  readonly #hooks: NetworkHooks;
  readonly #clock: Scheduler;
  readonly #rng: Rng;
  /** By `sender>receiver/lane`. */
  readonly #outboxes = new Map<string, Outbox>();
  readonly #connections = new Set<SimConnection>();
  readonly #flows: Flows;
  readonly #badLinks: BadLinks;
  /** By `receiver<sender`. */
  readonly #knownSenders = new Map<string, KnownSender>();
  /** The messages that `drop` has named, and that have not reached their receiver yet. */
  readonly #dropped: { readonly to: NodeId; readonly message: Message }[] = [];
  /** False after the final heal, when links lose, duplicate and reorder nothing. */
  frameFaults = true;

  constructor(options: NetworkOptions, hooks: NetworkHooks, clock: Scheduler, rng: Rng) {
    this.#options = options;
    this.#hooks = hooks;
    this.#clock = clock;
    this.#rng = rng;
    this.#flows = new Flows((flow) => hooks.judge(flow), clock, rng.fork('links'));
    this.#badLinks = new BadLinks(this.#flows, clock, {
      tell: (status, frame) => this.#tell(status, frame),
      arrive: (frame) => this.#atReceiver(frame),
    });
  }

  send(sender: Sender, to: NodeId, lane: Lane, message: Message): void {
    const outbox = this.#outbox(sender, to, lane);
    if (outbox.connection !== null) this.#put(outbox.connection, message);
    else if (this.#clock.now >= outbox.redialAt) this.#put(this.#dial(sender, to, lane, outbox), message);
    else this.#queueUntilRedial(sender, to, lane, outbox, message);
  }

  /**
   * Called when the faults in force have changed. Frames that are no longer held go on in order, and refused
   * connections end.
   */
  verdictsChanged(): void {
    for (const connection of [...this.#connections]) {
      if (this.#state(connection) === 'reset') this.#resetConnection(connection);
      else {
        this.#badLinks.faultsChanged(connection);
        if (connection.held.length > 0 && !this.#isHeld(connection)) this.#drain(connection);
      }
    }
  }

  /** Loses one message that is under way to a node. Its connection stays open. */
  drop(to: NodeId, message: Message): void {
    this.#dropped.push({ to, message });
  }

  /** Resets the connections of this lane, as happens now and then without a fault. Both ends notice it. */
  reset(from: NodeId, to: NodeId, lane: Lane): void {
    for (const connection of [...this.#connections]) {
      const { sender } = connection;
      if (sender.node === from && connection.to === to && connection.lane === lane)
        this.#resetConnection(connection);
    }
  }

  /**
   * Called when the process of `node` has ended. The frames that it has sent are lost with its machine, unless `keep`
   * says that only the process died (`kill --process`).
   */
  down(node: NodeId, keep: boolean): void {
    for (const connection of [...this.#connections]) {
      if (connection.to === node) {
        if (connection.toBoot !== null) this.#resetConnection(connection);
      } else if (connection.sender.node === node && !keep) this.#closeSilently(connection);
    }
    for (const key of [...this.#outboxes.keys()]) {
      if (key.startsWith(`${node}>`)) this.#outboxes.delete(key);
    }
    for (const key of [...this.#knownSenders.keys()]) {
      if (key.startsWith(`${node}<`)) this.#knownSenders.delete(key);
    }
  }

  #outbox(sender: Sender, to: NodeId, lane: Lane): Outbox {
    const key = `${sender.node}>${to}/${lane}`;
    let outbox = this.#outboxes.get(key);
    if (outbox === undefined) {
      outbox = { connection: null, waiting: [], redialAt: 0, isRedialScheduled: false, dials: 0 };
      this.#outboxes.set(key, outbox);
    }
    return outbox;
  }

  #dial(sender: Sender, to: NodeId, lane: Lane, outbox: Outbox): SimConnection {
    outbox.dials += 1;
    const connection: SimConnection = {
      sender,
      to,
      lane,
      dial: outbox.dials,
      toBoot: null,
      dead: false,
      held: [],
      shaper: null,
      wakeAt: Infinity,
      draining: false,
      lastArrival: 0,
    };
    outbox.connection = connection;
    this.#connections.add(connection);
    if (this.#state(connection) === 'reset') this.#resetConnection(connection);
    else if (!this.#isHeld(connection)) this.#connectToReceiver(connection);
    return connection;
  }

  /** The proxy has accepted the connection. Now it connects to the node itself, which may be down. */
  #connectToReceiver(connection: SimConnection): void {
    connection.toBoot = this.#hooks.bootOf(connection.to);
    if (connection.toBoot === null) this.#resetConnection(connection);
  }

  #queueUntilRedial(sender: Sender, to: NodeId, lane: Lane, outbox: Outbox, message: Message): void {
    const replaced = replacedBy(message, outbox.waiting);
    const dropped = replaced < 0 ? [] : outbox.waiting.splice(replaced, 1);
    outbox.waiting.push(message);
    if (outbox.waiting.length > maxWaiting) dropped.push(outbox.waiting.pop()!);
    for (const lost of dropped) this.#hooks.tell('lost', sender, to, lost);

    if (outbox.isRedialScheduled) return;
    outbox.isRedialScheduled = true;
    this.#clock.after(outbox.redialAt - this.#clock.now, () => {
      if (!this.#hooks.runs(sender) || outbox.waiting.length === 0) return;
      outbox.isRedialScheduled = false;
      const connection = this.#dial(sender, to, lane, outbox);
      for (const queued of outbox.waiting.splice(0)) this.#put(connection, queued);
    });
  }

  #put(connection: SimConnection, message: Message): void {
    const frame = { message, connection };
    const { loss, duplicate, reorder } = this.#options;
    if (connection.dead || (this.frameFaults && this.#rng.chance(loss))) {
      this.#tell('lost', frame);
      return;
    }
    if (this.frameFaults && this.#rng.chance(duplicate)) this.#carryOutOfOrder(frame);
    if (this.frameFaults && this.#rng.chance(reorder)) this.#carryOutOfOrder(frame);
    else this.#carry(frame);
  }

  /** Sends a frame outside the order of its lane, so that later frames overtake it. */
  #carryOutOfOrder(frame: SimFrame): void {
    const [low, high] = this.#options.latencyMs;
    this.#clock.after(drawMs(this.#rng, [low, 4 * high + 10]), () => this.#atProxy(frame));
  }

  #carry(frame: SimFrame): void {
    const { connection } = frame;
    const at = Math.max(this.#clock.now + drawMs(this.#rng, this.#options.latencyMs), connection.lastArrival);
    connection.lastArrival = at;
    this.#clock.after(at - this.#clock.now, () => this.#atProxy(frame));
  }

  #atProxy(frame: SimFrame): void {
    const { connection } = frame;
    if (connection.dead) this.#tell('lost', frame);
    else if (connection.held.length > 0 || this.#isHeld(connection)) {
      connection.held.push(frame);
      if (this.#isHeld(connection)) this.#tell('held', frame);
    } else this.#badLinks.pass(frame);
  }

  /** Called after a heal. Held frames arrive in order, and before those that come later. */
  #drain(connection: SimConnection): void {
    if (connection.draining) return;
    connection.draining = true;
    this.#clock.after(drawMs(this.#rng, this.#options.latencyMs), () => {
      connection.draining = false;
      if (this.#isHeld(connection)) return;
      for (const frame of connection.held.splice(0)) this.#badLinks.pass(frame);
    });
  }

  #tell(status: FrameStatus, { connection: { sender, to }, message }: SimFrame): void {
    this.#hooks.tell(status, sender, to, message);
  }

  #atReceiver({ connection, message }: SimFrame): void {
    const { sender, to, lane } = connection;
    const dropped = this.#dropped.findIndex((drop) => drop.to === to && drop.message === message);
    if (dropped >= 0) {
      this.#dropped.splice(dropped, 1);
      this.#hooks.tell('lost', sender, to, message);
      return;
    }
    if (connection.toBoot === null) this.#connectToReceiver(connection);
    if (connection.dead || !this.#accepts(connection)) {
      this.#hooks.tell(connection.dead ? 'lost' : 'outdated', sender, to, message);
      return;
    }
    this.#hooks.tell('delivered', sender, to, message);
    this.#hooks.arrive(to, sender, message, lane);
  }

  /** Once a receiver has heard a newer process or connection of a sender, it ignores the older ones. */
  #accepts(connection: SimConnection): boolean {
    const { sender, to, lane, dial } = connection;
    const key = `${to}<${sender.node}`;
    const known = this.#knownSenders.get(key);
    const isNewer = known === undefined || (sender.disk - known.disk || sender.boot - known.boot) > 0;
    if (isNewer) {
      this.#knownSenders.set(key, {
        disk: sender.disk,
        boot: sender.boot,
        lanes: new Map([[lane, connection]]),
      });
      return true;
    }
    if (sender.disk !== known.disk || sender.boot !== known.boot) return false;
    const current = known.lanes.get(lane);
    if (current !== undefined && current.dial > dial) return false;
    known.lanes.set(lane, connection);
    return true;
  }

  #isHeld(connection: SimConnection): boolean {
    return this.#state(connection) === 'hold';
  }

  #state(connection: SimConnection): Judgement['state'] {
    return this.#flows.judge(flowOf(connection)).state;
  }

  /** Ends a connection. No more frames of it arrive. The sender sees the reset, as soon as the way back is not held. */
  #resetConnection(connection: SimConnection): void {
    this.#closeSilently(connection);
    const { sender, to, lane } = connection;
    const notifySender = (): void => {
      if (!this.#hooks.runs(sender)) return;
      if (this.#flows.judge({ from: sender.node, to, direction: 'back' }).state === 'hold') {
        this.#clock.after(drawMs(this.#rng, [20, 100]), notifySender);
        return;
      }
      const outbox = this.#outbox(sender, to, lane);
      if (outbox.connection !== connection) return;
      outbox.connection = null;
      outbox.redialAt = this.#clock.now + drawMs(this.#rng, this.#options.backoffMs);
    };
    this.#clock.after(drawMs(this.#rng, this.#options.latencyMs), notifySender);
  }

  /** Ends a connection and loses its frames, without a notice to the sender. */
  #closeSilently(connection: SimConnection): void {
    connection.dead = true;
    for (const frame of [...connection.held.splice(0), ...this.#badLinks.clear(connection)]) {
      this.#tell('lost', frame);
    }
    this.#connections.delete(connection);
  }
}
