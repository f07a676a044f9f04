/**
 * The follower's side of a snapshot, the full copy of a leader's data. The leader offers it, and sends numbered chunks. The
 * follower acks how many it has, installs them when all have come, and then catches up from the snapshot's position.
 *
 * Example: after chunks 0 and 1, chunk 3 arrives. The ack says `next: 2` and reports a gap, so the leader goes back to 2.
 *
 * Until the install, the follower keeps its old state and log: it serves reads from that state, and votes by that log. It
 * acknowledges no writes meanwhile, so a `sync` rule that needs this follower waits.
 */
import { nodeOfDisk } from '../../node-id.ts';
import { formatPosition, type Position } from '../../log/position.ts';
import type { SnapshotChunk, SnapshotWriter } from '../../store/snapshots.ts';
import type { Core } from './core.ts';
import type { SnapshotOffer, SnapshotPart } from '../message.ts';
import type { Rejoin } from './rejoin.ts';
import type { CopyStatus } from '../status.ts';
import { discardEntries, entriesAfter } from './rewind.ts';

const progressMs = 1000;
/** Under load the end of the log moves on. A follower has caught up once it reaches an end that is this recent. */
const caughtUpMs = 1000;

interface Copy {
  readonly offer: SnapshotOffer;
  readonly writer: SnapshotWriter;
  /** The number of the chunk that it needs next. */
  next: number;
  /** The leader begins a new round whenever it resends. This is the newest round in which a chunk overtook `next`. */
  gapInRound: number | null;
  keys: number;
}

export class SnapshotReceiver {
  status: CopyStatus | null = null;
  readonly #core: Core;
  readonly #rejoin: Rejoin;
  #copy: Copy | null = null;
  #phaseBeganMs = 0;
  #reportedAtMs = 0;
  /** The end of the leader's log that the follower must reach to count as caught up. */
  #target: { readonly index: number; readonly heardAtMs: number } | null = null;

  constructor(core: Core, rejoin: Rejoin) {
    this.#core = core;
    this.#rejoin = rejoin;
  }

  get isCopying(): boolean {
    return this.#copy !== null;
  }

  /** Begins the offered copy. With a full disk it sends no ack, so the copy waits: a failed write would end it. */
  onOffer(offer: SnapshotOffer): void {
    const { store, promised, now } = this.#core;
    if (store.local.isFull() || offer.id < (this.#copy?.offer.id ?? 0)) return;
    const { epochs, last: at } = offer.header.head;
    if (!this.#rejoin.admit(store.log.fork(epochs, at))) return this.cancel();
    if (this.#copy?.offer.id !== offer.id) {
      const writer = store.snapshots.receive(offer.header);
      this.#copy = { offer, writer, next: 0, gapInRound: null, keys: 0 };
      const from = nodeOfDisk(promised.disk);
      this.status = { phase: 'copying', from, at, bytes: 0, totalBytes: 0 };
      this.#phaseBeganMs = this.#reportedAtMs = now;
    }
    this.#ack(this.#copy);
  }

  /** Unless the answer is `more`, the copy is over, and the follower must subscribe again. */
  onPart({ id, round, seq, chunk }: SnapshotPart): 'more' | 'installed' | 'damaged' {
    const copy = this.#copy;
    if (copy?.offer.id !== id || this.#core.store.local.isFull()) return 'more';
    if (seq > copy.next) copy.gapInRound = Math.max(round, copy.gapInRound ?? 0);
    const added = seq === copy.next && chunk !== null ? this.#add(copy, chunk) : 'more';
    if (added === 'more') this.#ack(copy);
    if (added !== 'complete') return added;
    this.#install(copy);
    return 'installed';
  }

  cancel(): void {
    if (this.#copy === null) return;
    this.#copy.writer.cancel();
    this.#copy = this.status = null;
  }

  /** Called for each heartbeat on an accepted stream, with the end of the leader's log. */
  checkCaughtUp(leaderLast: Position): void {
    if (this.status?.phase !== 'catching-up') return;
    const { durable, now } = this.#core;
    if (this.#target === null || now - this.#target.heardAtMs > caughtUpMs)
      this.#target = { index: leaderLast.index, heardAtMs: now };
    if (durable.index < this.#target.index) return;
    const { from, at } = this.status;
    const entries = durable.index - at.index;
    this.#core.trace('caught-up', { from, at: formatPosition(durable), entries, ms: this.#endPhase() });
    this.status = null;
  }

  #add(copy: Copy, chunk: SnapshotChunk): ReturnType<SnapshotWriter['add']> {
    copy.next += 1;
    copy.gapInRound = null;
    copy.keys += chunk.pairs.length;
    this.#noteProgress(copy, chunk);
    return copy.writer.add(chunk);
  }

  /** Estimates the total size from the keys so far, because the leader would have to read all values to know it. */
  #noteProgress({ offer, keys }: Copy, chunk: SnapshotChunk): void {
    const { head } = offer.header;
    const before = this.status!;
    const bytes = before.bytes + chunk.bytes;
    const logBytes = head.lastTotal - head.baseTotal;
    const hasKeys = chunk.pairs.length > 0;
    const estimate = hasKeys ? Math.round((bytes / keys) * head.keys) + logBytes : before.totalBytes;
    const totalBytes = chunk.end === null ? Math.max(estimate, bytes) : bytes;
    this.status = { ...before, bytes, totalBytes };

    if (this.#core.now - this.#reportedAtMs < progressMs) return;
    this.#reportedAtMs = this.#core.now;
    this.#core.trace('snapshot-progress', {
      from: before.from,
      at: formatPosition(before.at),
      bytes,
      totalBytes,
    });
  }

  #install({ offer, writer }: Copy): void {
    const { keys } = offer.header.head;
    const unlisted = installSnapshot(this.#core, offer, writer, this.#rejoin);
    this.#copy = this.#target = null;
    this.status = { ...this.status!, phase: 'catching-up' };
    const { from, at, bytes } = this.status;
    const ms = this.#endPhase();
    this.#core.trace('snapshot-installed', { from, at: formatPosition(at), bytes, keys, ms, unlisted });
  }

  #endPhase(): number {
    const ms = Math.round(this.#core.now - this.#phaseBeganMs);
    this.#phaseBeganMs = this.#core.now;
    return ms;
  }

  #ack({ offer, next, gapInRound }: Copy): void {
    const { promised: epoch } = this.#core;
    this.#core.send(nodeOfDisk(epoch.disk), { class: 'snapshot-ack', epoch, id: offer.id, next, gapInRound });
  }
}

/**
 * Replaces state and log. The old entries that the snapshot's history lacks are recorded as discarded, as in a rewind.
 * Those that were trimmed can only be counted, and the result is their number.
 */
function installSnapshot(core: Core, offer: SnapshotOffer, writer: SnapshotWriter, rejoin: Rejoin): number {
  const { log } = core.store;
  const { epochs, last } = offer.header.head;
  const fork = log.fork(epochs, last);
  const unlisted = Math.max(0, log.base().index - fork.index);
  discardEntries(core, entriesAfter(core, unlisted > 0 ? log.base() : fork), rejoin);
  writer.install();
  core.undoFloor = 0;
  core.failedEntry = null;
  core.noteCommit();
  core.forgetConfig();
  core.committed = log.base();
  return unlisted;
}
