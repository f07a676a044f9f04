import type { Entry } from '../../log/entry.ts';
import type { Pair } from '../../store/read-answer.ts';
import type { State } from '../../store/store.ts';
import {
  countLacking,
  covers,
  includesClock,
  joinClocks,
  withDot,
  type Dot,
  type VersionVector,
} from '../../causality/version-vector.ts';
import { changeBytes, changesIn, type Change } from '../data/change.ts';
import { haveAround, haveAtIndex, readAfter, readTotals, rowNames, scanRows } from '../data/rows.ts';
import type { StatePart, StreamSequence, StreamWish } from '../message.ts';
import type { MultiLeaderCore } from './core.ts';
import type { PeerLeader } from './peer.ts';

/** The most bytes that are sent and not yet applied. This also limits what the receiver holds back (M4). */
const windowBytes = 1024 * 1024;
const batchBytes = 128 * 1024;

interface OutgoingState extends Pick<StatePart, 'id' | 'have' | 'stamp'> {
  readonly parts: readonly (readonly Pair[])[];
  sent: number;
}

/** M2: sends one other leader the changes that it lacks, in the order of the log, so that causes come first. */
export class ChangeSender {
  readonly #core: MultiLeaderCore;
  readonly #peer: PeerLeader;
  #wish: StreamWish | null = null;
  #start = 0;
  #seq = 0;
  /** The last entry that was looked at; null if it has to be found. */
  #cursor: number | null = null;
  /** The changes that the peer has, or that this stream brings it. */
  #sent: VersionVector = [];
  #inFlight: { readonly upTo: VersionVector; readonly bytes: number }[] = [];
  #state: OutgoingState | null = null;

  constructor(core: MultiLeaderCore, peer: PeerLeader) {
    this.#core = core;
    this.#peer = peer;
  }

  get isAsked(): boolean {
    return this.#wish !== null;
  }

  onWish(wish: StreamWish): void {
    const { have } = this.#peer;
    const isNew = wish.stream !== this.#wish?.stream;
    this.#wish = wish;
    if (this.#state !== null && includesClock(have, this.#state.have)) this.#state = null;
    this.#sent = joinClocks(this.#sent, have);
    this.#inFlight = this.#inFlight.filter(({ upTo }) => !includesClock(have, upTo));
    if (isNew) this.#startStream();
  }

  /** Called when the topology has changed, because skipped changes may have to be sent now. */
  lookAgain(): void {
    this.#cursor = null;
    // The peer may hold the changes in flight until the skipped ones arrive, so the window would never open again.
    if (this.#inFlight.length > 0) this.#startStream();
  }

  probe(): void {
    if (this.#wish !== null && (this.#inFlight.length > 0 || this.#state !== null))
      this.#core.send(this.#peer.node, {
        class: 'probe',
        place: { stream: this.#wish.stream, start: this.#start, seq: this.#seq },
      });
  }

  /** Sends as much as the window allows. All entries must be committed. `fresh`: the last ones, if they are at hand. */
  pump(fresh: readonly Entry[]): void {
    const { store, region } = this.#core;
    if (this.#wish === null || !this.#core.hasEdge(region, this.#peer.region)) return;
    if (this.#state === null && !this.#sendLog(fresh) && !this.#peer.isSuspected) {
      const { have, stamp } = readTotals(store.state);
      this.#state = { id: this.#core.drawId(), have, stamp, parts: readParts(store.state), sent: 0 };
      this.#cursor = null;
      this.#core.trace('state-sent', { to: this.#peer.node, lacks: countLacking(this.#peer.have, have) });
    }
    if (this.#state !== null) this.#sendState(this.#state);
  }

  #startStream(): void {
    this.#start = this.#core.drawNumber();
    this.#seq = 0;
    this.#cursor = null;
    this.#sent = this.#peer.have;
    this.#inFlight = [];
    if (this.#state !== null) this.#state.sent = this.#countArrived(this.#state);
  }

  /** False: the log does not have the changes that the peer needs next. */
  #sendLog(fresh: readonly Entry[]): boolean {
    const { log } = this.#core.store;
    if (this.#cursor === null || this.#cursor < log.base().index) this.#cursor = this.#findCursor();
    while (this.#cursor !== null && this.#cursor < log.last().index) {
      if (this.#inFlight.reduce((sum, { bytes }) => sum + bytes, 0) >= windowBytes) return true;
      const offset = this.#cursor + 1 - (fresh[0]?.at.index ?? Infinity);
      if (!this.#sendBatch(offset >= 0 ? fresh.slice(offset) : readAfter(log, this.#cursor, 4 * batchBytes)))
        return false;
    }
    return this.#cursor !== null;
  }

  /** False: the next entry is a merge with changes that the peer needs. */
  #sendBatch(entries: readonly Entry[]): boolean {
    const before = this.#cursor;
    const changes: Change[] = [];
    let bytes = 0;
    for (const entry of entries) {
      const logged = changesIn(entry);
      if (bytes >= batchBytes || (logged.length === 0 && this.#needsSome(haveAround(entry)?.after ?? [])))
        break;
      this.#cursor = entry.at.index;
      for (const change of logged) {
        if (!this.#needs(change.version)) continue;
        this.#sent = withDot(this.#sent, change.version);
        // M3: a leader that the change has passed has it. With `loop-guard=off`, the exchange sends these changes itself.
        if (change.path.includes(this.#peer.actor)) continue;
        changes.push(change);
        bytes += changeBytes(change);
      }
    }
    if (changes.length > 0) {
      this.#core.sendChanges(this.#peer.node, this.#takeSequence(), changes);
      this.#inFlight.push({ upTo: this.#sent, bytes });
    }
    return this.#cursor !== before;
  }

  /** The last index up to which the peer needs nothing. Null: it needs changes that were trimmed. */
  #findCursor(): number | null {
    const { store } = this.#core;
    const isBeyond = (index: number): boolean => this.#needsSome(haveAtIndex(store, index));
    let [low, high] = [store.log.base().index, store.log.last().index];
    if (isBeyond(low)) return null;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (isBeyond(middle)) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  #needs(dot: Dot): boolean {
    if (dot.actor === this.#peer.actor || covers(this.#sent, dot)) return false;
    return (
      this.#wish!.origins.includes(dot.actor) ||
      this.#core.relays({ from: this.#core.region, to: this.#peer.region }, dot.actor)
    );
  }

  #needsSome(clock: VersionVector): boolean {
    return clock.some(([actor, counter]) => this.#needs({ actor, counter }));
  }

  #sendState(state: OutgoingState): void {
    const { id, have, stamp, parts } = state;
    const end = Math.min(parts.length, this.#countArrived(state) + windowBytes / batchBytes);
    for (; state.sent < end; state.sent += 1) {
      const part = { part: state.sent, parts: parts.length, rows: parts[state.sent]! };
      this.#core.send(this.#peer.node, {
        class: 'state',
        place: this.#takeSequence(),
        id,
        have,
        stamp,
        ...part,
      });
    }
  }

  #countArrived({ id }: OutgoingState): number {
    return this.#wish?.state?.id === id ? this.#wish.state.parts : 0;
  }

  #takeSequence(): StreamSequence {
    this.#seq += 1;
    return { stream: this.#wish!.stream, start: this.#start, seq: this.#seq - 1 };
  }
}

function readParts(state: State): readonly (readonly Pair[])[] {
  const parts: Pair[][] = [[]];
  let bytes = 0;
  for (const row of scanRows(state, rowNames.key)) {
    if (bytes >= batchBytes) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)!.push(row);
    bytes += row[0].length + row[1].length;
  }
  return parts;
}
