/**
 * Sends and receives the messages between nodes. A message arrives at most once and in the order of its *lane*, or never.
 *
 * A lane is one of up to three TCP connections to each peer: `ctl` for heartbeats and acks, `log` for writes, and `bulk` for
 * copies of data. A connection carries messages only from the node that dialled it. So an append from n1 to n2 leaves through
 * n1's `LaneSender` for n2 and `log`, arrives at n2's `Receiver`, and waits in its `Inbox` until the replica takes it.
 */
import type { Rng } from '../../lib/rng.ts';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Message } from '../../replication/protocol.ts';
import type { NodeClock } from './clock.ts';
import type { Counters } from './counters.ts';
import { transportProtocol, type HelloExpectation } from './hello.ts';
import { Inbox } from './inbox.ts';
import { LaneSender } from './lane-sender.ts';
import { Receiver } from './receiver.ts';
import type { MessageRecorder } from './recording/message-recorder.ts';
import type { Source } from './source.ts';

export interface TransportOptions extends HelloExpectation {
  readonly disk: DiskId;
  readonly boot: number;
  /** The number of shards, which share the connections. */
  readonly shards: number;
  /** The port on 127.0.0.1 at which this node reaches each other member. */
  readonly peers: Readonly<Record<NodeId, number>>;
  readonly clock: NodeClock;
  readonly rng: Rng;
  readonly counters: Counters;
  readonly recorder?: MessageRecorder | undefined;
  /** A message for that shard has arrived. */
  onMessage(shard: number): void;
  onOverflow(to: NodeId, lane: Lane): void;
}

export class Transport {
  #options: TransportOptions;
  readonly #inbox: Inbox;
  readonly #receiver: Receiver;
  readonly #senders = new Map<NodeId, Map<Lane, LaneSender>>();
  #dials = 0;

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#inbox = new Inbox(options.counters, options.shards);
    this.#receiver = new Receiver({
      ...options,
      members: [...new Set([...options.members, ...Object.keys(options.peers)])],
      inbox: this.#inbox,
      onMessage: (shard) => options.onMessage(shard),
    });
  }

  /** Starts to accept connections, and returns the port on 127.0.0.1. */
  async listen(): Promise<number> {
    return this.#receiver.listen();
  }

  /** The received messages of this lane and shard. */
  lane(lane: Lane, shard: number): Source {
    return this.#inbox.lane(lane, shard);
  }

  /** Never throws and never waits. A message that does not fit into the queue is dropped and counted. */
  send(to: NodeId, lane: Lane, message: Message, shard: number): void {
    this.#sender(to, lane)?.send(message, shard);
  }

  /** The bytes that wait in this process to be sent, by peer. */
  queued(): Readonly<Record<NodeId, number>> {
    const sums = [...this.#senders].map(([to, byLane]): [NodeId, number] => {
      let bytes = 0;
      for (const sender of byLane.values()) bytes += sender.queuedBytes;
      return [to, bytes];
    });
    return Object.fromEntries(sums);
  }

  /** Stops dialling the nodes that are gone, because another program may get their ports. */
  changePeers(peers: TransportOptions['peers']): void {
    this.#options = { ...this.#options, peers };
    this.#receiver.acceptFrom([this.#options.self, ...Object.keys(peers)]);
    for (const [to, byLane] of this.#senders) {
      if (to in peers) continue;
      for (const sender of byLane.values()) sender.close();
      this.#senders.delete(to);
    }
  }

  close(): void {
    this.#receiver.close();
    for (const byLane of this.#senders.values()) for (const sender of byLane.values()) sender.close();
  }

  #sender(to: NodeId, lane: Lane): LaneSender | undefined {
    const port = this.#options.peers[to];
    if (port === undefined) return undefined;

    let byLane = this.#senders.get(to);
    if (byLane === undefined) {
      byLane = new Map<Lane, LaneSender>();
      this.#senders.set(to, byLane);
    }
    if (!byLane.has(lane)) byLane.set(lane, this.#createSender(to, port, lane));
    return byLane.get(lane);
  }

  #createSender(to: NodeId, port: number, lane: Lane): LaneSender {
    const { self: from, token, disk, boot, shards, clock, rng, counters, onOverflow } = this.#options;
    return new LaneSender({
      to,
      port,
      lane,
      shards,
      clock,
      rng: rng.fork(`${to} ${lane}`),
      counters,
      recorder: this.#options.recorder,
      hello: () => {
        this.#dials += 1;
        return {
          class: 'hello',
          protocol: transportProtocol,
          token,
          from,
          to,
          disk,
          boot,
          dial: this.#dials,
          lane,
        };
      },
      onOverflow: (peer, full) => onOverflow(peer, full),
    });
  }
}
