/**
 * What a leader knows about the leader of another region, and the receiving end of the stream from it. The receiver chooses
 * the stream's id, and the sender numbers its messages. If message 4 arrives while 3 is expected, one was lost: the receiver
 * chooses a new id, which asks the sender to start again with all that the receiver lacks.
 */
import type { ActorId } from '../../causality/actor.ts';
import type { NodeId } from '../../node-id.ts';
import type { VersionVector } from '../../causality/version-vector.ts';
import type { ChangeBatch, Have, StatePart, StreamProbe, StreamWish } from '../message.ts';
import type { MultiLeaderCore } from './core.ts';
import { ChangeSender } from './sender.ts';

/** All keys of the peer, which it sends in parts if its log lacks the needed changes. */
interface IncomingState extends Pick<StatePart, 'id' | 'parts' | 'have' | 'stamp'> {
  readonly rows: Map<string, string>;
  arrived: number;
}

/** One incarnation of the peer. If the peer loses its memory, a new `PeerLeader` replaces this one. */
export class PeerLeader {
  readonly node: NodeId;
  readonly region: string;
  readonly actor: ActorId;
  readonly incarnation: string;
  readonly sender: ChangeSender;
  /** The changes that the peer has reported to have applied. */
  have: VersionVector = [];
  heardAtMs: number;
  isSuspected = false;
  /** The peer should be sent this leader's `have` at the end of this turn. */
  awaitsHave = true;
  /** The other leaders whose changes the peer is asked to forward, because their own link is broken. */
  origins: readonly ActorId[] = [];
  state: IncomingState | null = null;
  readonly #core: MultiLeaderCore;
  #stream: string;
  /** The sender's id for its present numbering, from the first message of the stream that has arrived. */
  #start: number | null = null;
  #nextSeq = 0;

  constructor(core: MultiLeaderCore, node: NodeId, { actor, life: incarnation }: Have) {
    this.#core = core;
    this.node = node;
    this.region = core.settings.regions.regionOf(node);
    this.actor = actor;
    this.incarnation = incarnation;
    this.heardAtMs = core.now;
    this.sender = new ChangeSender(core, this);
    this.#stream = core.drawId();
  }

  /** The request for a stream, which goes with each `have` to the peer. */
  get wish(): StreamWish {
    const { incarnation, origins, state } = this;
    return {
      stream: this.#stream,
      life: incarnation,
      origins,
      state: state && { id: state.id, parts: state.arrived },
    };
  }

  /** Asks for a new stream with all that this leader lacks. Gaps in the old stream then cause no further requests. */
  askAgain(): void {
    this.#stream = this.#core.drawId();
    this.#start = null;
    this.#nextSeq = 0;
    this.awaitsHave = true;
  }

  /** True if the message is the next one of the current stream. */
  admit({ class: kind, place: sequence }: ChangeBatch | StreamProbe | StatePart): boolean {
    if (sequence?.stream !== this.#stream) return false;
    this.#start ??= sequence.start;
    // A sender numbers from 0 again after it has forgotten this leader, or after a change of the settings. Then the
    // numbers no longer tell a new message from a repeated one.
    if (sequence.start !== this.#start || sequence.seq > this.#nextSeq) {
      this.askAgain();
      return false;
    }
    if (sequence.seq < this.#nextSeq) return false;
    // A probe only announces the next number.
    if (kind !== 'probe') this.#nextSeq += 1;
    return true;
  }

  /** Takes the next part of the peer's whole state, and ignores a part that is out of order. */
  addPart({ id, part, parts, have, stamp, rows }: StatePart): void {
    if (part === 0 && this.state?.id !== id)
      this.state = { id, parts, have, stamp, rows: new Map(), arrived: 0 };
    if (this.state?.id !== id || this.state.arrived !== part) return;
    for (const [key, text] of rows) this.state.rows.set(key, text);
    this.state.arrived += 1;
    this.awaitsHave = true;
  }
}
