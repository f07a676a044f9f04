/**
 * Checks the flow control of replication. A stream is the sequence of entries that a leader sends to one follower. It
 * must have each entry once and in order, and at most 1,024 entries or 1 MiB of it may be unacknowledged (the window).
 *
 * The rules count the messages themselves, and do not trust the numbers in the leader's status.
 */
import { entryBytes, type Entry } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatPosition, samePosition, type Position } from '../../../replication/log/position.ts';
import type { Effect, Input } from '../../../replication/protocol.ts';
import type { SingleLeaderMessage } from '../../../replication/single-leader/message.ts';
import { must } from '../must.ts';
import type { Turn } from '../turn.ts';

/** These limits are defined here again, so that a wrong limit in the replica is found. */
const windowBytes = 1024 * 1024;
const windowEntries = 1024;

interface Stream {
  readonly id: number;
  /** The last entry that was sent. */
  sent: Position;
  /** The entries that were sent and not yet acknowledged, the oldest first. */
  readonly unacked: { readonly index: number; readonly bytes: number }[];
  bytes: number;
}

export class StreamRules {
  /** By leader and follower, because they have one stream at a time. */
  readonly #streams = new Map<string, Stream>();
  /** By leader, follower and stream: the highest index that was acknowledged. */
  readonly #acked = new Map<string, number>();

  check({ node, inputs, effects, failed }: Turn): void {
    if (failed) this.forget(node.id);
    else for (const input of inputs) this.#noteAck(node.id, input);
    for (const effect of effects) this.#checkSend(node.id, effect);
  }

  /** Called for a new process, and for a replica that was created again, because both open new streams. */
  forget(leader: NodeId): void {
    for (const key of [...this.#streams.keys()]) if (key.startsWith(`${leader}>`)) this.#streams.delete(key);
  }

  #noteAck(leader: NodeId, input: Input): void {
    if (input.type !== 'message') return;
    const message = input.message as SingleLeaderMessage;
    if (message.class !== 'ack') return;
    const { stream, received } = message;
    const key = `${leader}>${input.from}/${stream}`;
    this.#acked.set(key, Math.max(this.#acked.get(key) ?? 0, received.index));
  }

  #checkSend(leader: NodeId, effect: Effect): void {
    if (effect.type !== 'send') return;
    const append = effect.message as SingleLeaderMessage;
    const key = `${leader}>${effect.to}`;
    // The leader has closed the stream, and the follower may open it again under the same id.
    if (append.class === 'heartbeat' && append.stream === null) this.#streams.delete(key);
    if (append.class !== 'append') return;

    let stream = this.#streams.get(key);
    if (stream === undefined || stream.id !== append.stream) {
      stream = { id: append.stream, sent: append.previous, unacked: [], bytes: 0 };
      this.#streams.set(key, stream);
    }

    // All acknowledgements of a turn count before its messages, because their order within the turn is not known here.
    const acked = this.#acked.get(`${key}/${stream.id}`) ?? 0;
    while (stream.unacked.length > 0 && stream.unacked[0]!.index <= acked) {
      stream.bytes -= stream.unacked.shift()!.bytes;
    }

    const { sent } = stream;
    must(samePosition(sent, append.previous), 'a stream sends each entry once, in order', () => ({
      link: key,
      sent: formatPosition(sent),
      previous: formatPosition(append.previous),
    }));
    for (const entry of append.entries) this.#checkWindow(stream, entry, key);
  }

  #checkWindow(stream: Stream, entry: Entry, link: string): void {
    const bytes = entryBytes(entry);
    stream.unacked.push({ index: entry.at.index, bytes });
    stream.bytes += bytes;
    stream.sent = entry.at;
    const { length } = stream.unacked;
    // A single entry may be larger than the window.
    const isWithinWindow = length === 1 || (length <= windowEntries && stream.bytes <= windowBytes);
    must(isWithinWindow, 'what leaves a leader unacknowledged stays within the window', () => ({
      link,
      entries: length,
      bytes: stream.bytes,
    }));
  }
}
