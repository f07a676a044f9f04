import type { ActorId } from '../../causality/actor.ts';
import type { NodeId } from '../../node-id.ts';
import type { VersionVector } from '../../causality/version-vector.ts';
import type { ChangeBatch, Have, StatePart, StreamProbe, StreamWish } from '../message.ts';
import type { MultiLeaderCore } from './core.ts';
import { ChangeSender } from './sender.ts';

interface IncomingState extends Pick<StatePart, 'id' | 'parts' | 'have' | 'stamp'> {
  readonly rows: Map<string, string>;
  arrived: number;
}

/** One incarnation of the leader of another region, and the streams to and from it. */
export class PeerLeader {
  readonly node: NodeId;
  readonly region: string;
  readonly actor: ActorId;
  readonly incarnation: string;
  readonly sender: ChangeSender;
  have: VersionVector = [];
  heardAtMs: number;
  isSuspected = false;
  /** It should get a `have` at the end of this turn. */
  awaitsHave = true;
  /** The origins for which it is asked in addition. */
  origins: readonly ActorId[] = [];
  state: IncomingState | null = null;
  readonly #core: MultiLeaderCore;
  #stream: string;
  /** From the first message of the stream that has arrived. */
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

  get wish(): StreamWish {
    const { incarnation, origins, state } = this;
    return {
      stream: this.#stream,
      life: incarnation,
      origins,
      state: state && { id: state.id, parts: state.arrived },
    };
  }

  /** Asks for everything that this leader lacks. Messages of the old stream then cause no further questions. */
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
    // After a second start, the numbers no longer tell a new message from a repeated one.
    if (sequence.start !== this.#start || sequence.seq > this.#nextSeq) {
      this.askAgain();
      return false;
    }
    if (sequence.seq < this.#nextSeq) return false;
    if (kind !== 'probe') this.#nextSeq += 1;
    return true;
  }

  addPart({ id, part, parts, have, stamp, rows }: StatePart): void {
    if (part === 0 && this.state?.id !== id)
      this.state = { id, parts, have, stamp, rows: new Map(), arrived: 0 };
    if (this.state?.id !== id || this.state.arrived !== part) return;
    for (const [key, text] of rows) this.state.rows.set(key, text);
    this.state.arrived += 1;
    this.awaitsHave = true;
  }
}
