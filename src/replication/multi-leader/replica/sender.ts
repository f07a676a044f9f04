/**
 * Streams to one other leader the changes that it lacks, in the order of the log, so that causes come first. The peer
 * reports its `have` (the version vector of its applied changes) with a `wish` (its request for a stream). If it has
 * {eu: 3}, the sender finds the log entry with eu's change 4 and sends from there, with about 1 MiB unconfirmed at most.
 *
 * If the log no longer has the needed changes, the sender sends all its keys (its *state*) instead, which the peer merges.
 */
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

/** The most bytes that are sent and not yet applied. This also limits what the receiver holds back. */
const windowBytes = 1024 * 1024;
const batchBytes = 128 * 1024;

interface OutgoingState extends Pick<StatePart, 'id' | 'have' | 'stamp'> {
  readonly parts: readonly (readonly Pair[])[];
  sent: number;
}

export class ChangeSender {
  readonly #core: MultiLeaderCore;
  readonly #peer: PeerLeader;
  #wish: StreamWish | null = null;
  /** The id of the present numbering of messages, and the next number. */
  #start = 0;
  #seq = 0;
  /** The index of the last log entry that was looked at; null if it has to be found. */
  #cursor: number | null = null;
  /** The changes that the peer has, or that this stream brings it. */
  #sent: VersionVector = [];
  /** The unconfirmed batches. One is confirmed when the peer's `have` includes `upTo`. */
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

  /** Announces the number of the next message, so that the peer notices if the last one was lost. */
  probe(): void {
    if (this.#wish !== null && (this.#inFlight.length > 0 || this.#state !== null))
      this.#core.send(this.#peer.node, {
        class: 'probe',
        place: { stream: this.#wish.stream, start: this.#start, seq: this.#seq },
      });
  }

  /** Sends as much as the window allows. All entries must be committed. `fresh` has the newest ones, if the caller has them. */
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

  /** Sends from the log. False if the log does not have the changes that the peer needs next. */
  #sendLog(fresh: readonly Entry[]): boolean {
    const { log } = this.#core.store;
    if (this.#cursor === null || this.#cursor < log.base().index) this.#cursor = this.#findCursor();
    while (this.#cursor !== null && this.#cursor < log.last().index) {
      const bytesInFlight = this.#inFlight.reduce((sum, { bytes }) => sum + bytes, 0);
      if (bytesInFlight >= windowBytes) return true;
      const offsetInFresh = this.#cursor + 1 - (fresh[0]?.at.index ?? Infinity);
      const entries =
        offsetInFresh >= 0 ? fresh.slice(offsetInFresh) : readAfter(log, this.#cursor, 4 * batchBytes);
      if (!this.#sendBatch(entries)) return false;
    }
    return this.#cursor !== null;
  }

  /**
   * Sends one batch of the changes that the peer needs from `entries`. False if the first entry is in the way: it is
   * the merge of another leader's state, which has brought needed changes.
   */
  #sendBatch(entries: readonly Entry[]): boolean {
    const before = this.#cursor;
    const changes: Change[] = [];
    let bytes = 0;
    for (const entry of entries) {
      if (bytes >= batchBytes) break;
      // The entry of a merge raises `have`, but does not contain the changes, so they cannot be sent from the log.
      const logged = changesIn(entry);
      if (logged.length === 0 && this.#needsSome(haveAround(entry)?.after ?? [])) break;

      this.#cursor = entry.at.index;
      for (const change of logged) {
        if (!this.#needs(change.version)) continue;
        this.#sent = withDot(this.#sent, change.version);
        // A leader that the change has passed through has it already. With `loop-guard=off`, the exchange sends it
        // anyway.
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

  /** Finds by binary search the last index up to which the peer needs nothing. Null: it needs changes that were trimmed. */
  #findCursor(): number | null {
    const { store } = this.#core;
    const isBeyond = (index: number): boolean => this.#needsSome(haveAtIndex(store, index));
    let low = store.log.base().index;
    let high = store.log.last().index;
    if (isBeyond(low)) return null;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (isBeyond(middle)) high = middle - 1;
      else low = middle;
    }
    return low;
  }

  /** Whether the peer lacks a change, and is to get it from this leader: by the topology, or at its own request. */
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

  /** The number of parts of the state that the peer has confirmed. */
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
