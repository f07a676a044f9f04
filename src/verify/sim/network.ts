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
  /** The boot of the node's process; null while the node is down. */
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
interface Line {
  connection: SimConnection | null;
  waiting: Message[];
  redialAt: number;
  redialSet: boolean;
  dials: number;
}

/** The newest process of a node from which a receiver has heard, and its connection for each lane. */
interface Acquaintance {
  disk: DiskId;
  boot: number;
  readonly lanes: Map<Lane, SimConnection>;
}

/** The number of messages that can wait for a connection. Those that a newer message replaced do not count. */
const maxWaiting = 64;

/**
 * The links between nodes. A lane uses one connection after another, and keeps its order. The frames of a lost
 * connection are lost. A hold keeps frames, so that they arrive late. A receiver takes nothing from an older boot once
 * it has heard of a newer one.
 */
export class Network {
  readonly #options: NetworkOptions;
  readonly #hooks: NetworkHooks;
  readonly #clock: Scheduler;
  readonly #rng: Rng;
  readonly #lines = new Map<string, Line>();
  readonly #connections = new Set<SimConnection>();
  readonly #flows: Flows;
  readonly #badLinks: BadLinks;
  readonly #met = new Map<string, Acquaintance>();
  /** The messages that `drop` has named, and that have not reached their receiver yet. */
  readonly #dropped: { readonly to: NodeId; readonly message: Message }[] = [];
  /** False in the liveness phase, when links lose, copy and reorder nothing. */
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
    const line = this.#line(sender, to, lane);
    if (line.connection !== null) this.#put(line.connection, message);
    else if (this.#clock.now >= line.redialAt) this.#put(this.#dial(sender, to, lane, line), message);
    else this.#wait(sender, to, lane, line, message);
  }

  /**
   * Called when the faults in force have changed. Frames that are no longer held go on in order, and refused
   * connections end.
   */
  verdictsChanged(): void {
    for (const connection of [...this.#connections]) {
      if (this.#state(connection) === 'reset') this.#kill(connection);
      else {
        this.#badLinks.rejudge(connection);
        if (connection.held.length > 0 && !this.#held(connection)) this.#drain(connection);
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
      if (sender.node === from && connection.to === to && connection.lane === lane) this.#kill(connection);
    }
  }

  /**
   * Called when the process of `node` has ended. `keep`: the frames that it sent before still arrive (`kill
   * --process`).
   */
  down(node: NodeId, keep: boolean): void {
    for (const connection of [...this.#connections]) {
      if (connection.to === node) {
        if (connection.toBoot !== null) this.#kill(connection);
      } else if (connection.sender.node === node && !keep) this.#bury(connection);
    }
    for (const key of [...this.#lines.keys()]) {
      if (key.startsWith(`${node}>`)) this.#lines.delete(key);
    }
    for (const key of [...this.#met.keys()]) {
      if (key.startsWith(`${node}<`)) this.#met.delete(key);
    }
  }

  #line(sender: Sender, to: NodeId, lane: Lane): Line {
    const key = `${sender.node}>${to}/${lane}`;
    let line = this.#lines.get(key);
    if (line === undefined) {
      line = { connection: null, waiting: [], redialAt: 0, redialSet: false, dials: 0 };
      this.#lines.set(key, line);
    }
    return line;
  }

  #dial(sender: Sender, to: NodeId, lane: Lane, line: Line): SimConnection {
    line.dials += 1;
    const connection: SimConnection = {
      sender,
      to,
      lane,
      dial: line.dials,
      toBoot: null,
      dead: false,
      held: [],
      passage: null,
      wakeAt: Infinity,
      draining: false,
      lastArrival: 0,
    };
    line.connection = connection;
    this.#connections.add(connection);
    if (this.#state(connection) === 'reset') this.#kill(connection);
    else if (!this.#held(connection)) this.#dialOn(connection);
    return connection;
  }

  /** The proxy has accepted the connection. Now it connects to the node itself, which may be down. */
  #dialOn(connection: SimConnection): void {
    connection.toBoot = this.#hooks.bootOf(connection.to);
    if (connection.toBoot === null) this.#kill(connection);
  }

  #wait(sender: Sender, to: NodeId, lane: Lane, line: Line, message: Message): void {
    const replaced = replacedBy(message, line.waiting);
    const dropped = replaced < 0 ? [] : line.waiting.splice(replaced, 1);
    line.waiting.push(message);
    if (line.waiting.length > maxWaiting) dropped.push(line.waiting.pop()!);
    for (const one of dropped) this.#hooks.tell('lost', sender, to, one);
    if (line.redialSet) return;
    line.redialSet = true;
    this.#clock.after(line.redialAt - this.#clock.now, () => {
      if (!this.#hooks.runs(sender) || line.waiting.length === 0) return;
      line.redialSet = false;
      const connection = this.#dial(sender, to, lane, line);
      for (const one of line.waiting.splice(0)) this.#put(connection, one);
    });
  }

  #put(connection: SimConnection, message: Message): void {
    const frame = { message, connection };
    const { loss, duplicate, reorder } = this.#options;
    if (connection.dead || (this.frameFaults && this.#rng.chance(loss))) {
      this.#tell('lost', frame);
      return;
    }
    if (this.frameFaults && this.#rng.chance(duplicate)) this.#stray(frame);
    if (this.frameFaults && this.#rng.chance(reorder)) this.#stray(frame);
    else this.#carry(frame);
  }

  /** Sends a frame outside the order of its lane, so that later frames overtake it. */
  #stray(frame: SimFrame): void {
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
    else if (connection.held.length > 0 || this.#held(connection)) {
      connection.held.push(frame);
      if (this.#held(connection)) this.#tell('held', frame);
    } else this.#badLinks.pass(frame);
  }

  /** Called after a heal. Held frames arrive in order, and before those that come later. */
  #drain(connection: SimConnection): void {
    if (connection.draining) return;
    connection.draining = true;
    this.#clock.after(drawMs(this.#rng, this.#options.latencyMs), () => {
      connection.draining = false;
      if (this.#held(connection)) return;
      for (const frame of connection.held.splice(0)) this.#badLinks.pass(frame);
    });
  }

  #tell(status: FrameStatus, { connection: { sender, to }, message }: SimFrame): void {
    this.#hooks.tell(status, sender, to, message);
  }

  #atReceiver({ connection, message }: SimFrame): void {
    const { sender, to, lane } = connection;
    const dropped = this.#dropped.findIndex((one) => one.to === to && one.message === message);
    if (dropped >= 0) {
      this.#dropped.splice(dropped, 1);
      this.#hooks.tell('lost', sender, to, message);
      return;
    }
    if (connection.toBoot === null) this.#dialOn(connection);
    if (connection.dead || !this.#welcome(connection)) {
      this.#hooks.tell(connection.dead ? 'lost' : 'outdated', sender, to, message);
      return;
    }
    this.#hooks.tell('delivered', sender, to, message);
    this.#hooks.arrive(to, sender, message, lane);
  }

  /** Decides by the hello at the beginning of a connection whether its messages count. */
  #welcome(connection: SimConnection): boolean {
    const { sender, to, lane, dial } = connection;
    const key = `${to}<${sender.node}`;
    const known = this.#met.get(key);
    if (known === undefined || (sender.disk - known.disk || sender.boot - known.boot) > 0) {
      this.#met.set(key, { disk: sender.disk, boot: sender.boot, lanes: new Map([[lane, connection]]) });
      return true;
    }
    if (sender.disk !== known.disk || sender.boot !== known.boot) return false;
    const current = known.lanes.get(lane);
    if (current !== undefined && current.dial > dial) return false;
    known.lanes.set(lane, connection);
    return true;
  }

  #held(connection: SimConnection): boolean {
    return this.#state(connection) === 'hold';
  }

  #state(connection: SimConnection): Judgement['state'] {
    return this.#flows.of(flowOf(connection)).state;
  }

  /** Ends a connection. No more frames of it arrive. The sender sees the reset, as soon as the way back is not held. */
  #kill(connection: SimConnection): void {
    this.#bury(connection);
    const { sender, to, lane } = connection;
    const notice = (): void => {
      if (!this.#hooks.runs(sender)) return;
      if (this.#flows.of({ from: sender.node, to, direction: 'back' }).state === 'hold') {
        this.#clock.after(drawMs(this.#rng, [20, 100]), notice);
        return;
      }
      const line = this.#line(sender, to, lane);
      if (line.connection !== connection) return;
      line.connection = null;
      line.redialAt = this.#clock.now + drawMs(this.#rng, this.#options.backoffMs);
    };
    this.#clock.after(drawMs(this.#rng, this.#options.latencyMs), notice);
  }

  #bury(connection: SimConnection): void {
    connection.dead = true;
    for (const frame of [...connection.held.splice(0), ...this.#badLinks.clear(connection)]) {
      this.#tell('lost', frame);
    }
    this.#connections.delete(connection);
  }
}
