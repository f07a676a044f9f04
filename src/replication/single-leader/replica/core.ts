/**
 * The state that all parts of one replica share, in both roles: its store, the time, the settings in force, and the effects
 * (messages, replies, timers) of the current step. A *turn* is a batch of steps in one transaction of the store.
 *
 * Settings and members come from the newest config entry of the log. For example, `set sync=1` makes the leader append such
 * an entry. `settings.sync` changes on the leader at once, and on each follower when it receives the entry.
 */
import { assert } from '../../../lib/assert.ts';
import { runsOf, type DiscardedEntry, type DiscardedRun } from '../../log/discarded.ts';
import type { Entry } from '../../log/entry.ts';
import { readLogFormat, type LogFormat } from '../../log/log-kinds.ts';
import { nodeOfDisk, type DiskId, type NodeId } from '../../node-id.ts';
import { Outbox } from '../../messages/outbox.ts';
import { formatPosition, sameEpoch, type Epoch, type Position } from '../../log/position.ts';
import type { Boot } from '../../protocol.ts';
import {
  readsState,
  readsTables,
  type Outcome,
  type ReadOp,
  type Request,
  type RequestId,
} from '../../requests/request.ts';
import type { Refused } from '../../sql/tables.ts';
import type { EntryDraft, Store } from '../../store/store.ts';
import {
  countsDisk,
  formatMembership,
  fullMembersOf,
  readMembership,
  type Membership,
} from '../membership.ts';
import type { SingleLeaderMessage } from '../message.ts';
import { formatSettings, readSettings, type SingleLeaderSettings } from '../settings.ts';
import { AcknowledgedWrites } from './acknowledged.ts';
import { PastDigests } from './past-digests.ts';

const idsPerBoot = 2 ** 36;

/** The contents of the newest config entry. */
interface Config {
  readonly index: number;
  readonly settings: SingleLeaderSettings;
  readonly membership: Membership;
  readonly fullMembers: readonly NodeId[];
  readonly peers: readonly NodeId[];
}

export class Core extends Outbox<SingleLeaderMessage> {
  readonly self: NodeId;
  readonly disk: DiskId;
  readonly boot: number;
  readonly store: Store;
  readonly rng: Boot['rng'];
  readonly options: Boot['options'];
  readonly format: LogFormat;
  /** A rewind has failed to undo the entry with this index, so only a snapshot can remove it. */
  undoFloor = 0;
  /** The last entry that could not be applied. The command `skip` leaves it out. */
  failedEntry: Entry | null = null;
  /** The nodes that the cluster should have. A leader changes the members in its log until they are these. */
  wantedMembers: readonly NodeId[];
  /** When this replica last heard a leader, or was one. */
  leaderHeardAtMs = 0;
  /** Until then it votes in no automatic election, because the lease of the last leader may rely on that. */
  noVoteBeforeMs = 0;
  /** The entries that the running turn has received. `log.read` returns only those of earlier turns. */
  receivedInTurn: Entry[] = [];
  now = 0;
  /** The wall clock, for entries. No decision depends on it. */
  wall = 0;
  /** The end of the log on disk, as of the last turn. `log.last()` includes the running turn. */
  durable: Position;
  /** The highest position that enough followers are known to have for the setting `sync` (Raft's commit index). */
  committed: Position;
  readonly acknowledged = new AcknowledgedWrites();
  readonly pastDigests = new PastDigests();
  #discarded: readonly DiscardedRun[] | null = null;
  readonly #sharedReplies = new Map<RequestId, RequestId>();
  #lastId = 0;
  #cachedConfig: Config | null = null;

  constructor(boot: Boot) {
    super();
    this.self = boot.self;
    ({ disk: this.disk, boot: this.boot } = boot.store.local.get());
    this.wantedMembers = boot.members;
    this.store = boot.store;
    this.rng = boot.rng;
    this.options = boot.options;
    this.format = readLogFormat(boot.options, boot.self);
    this.durable = boot.store.log.last();
    this.committed = boot.store.log.base();
  }

  /** The epoch that this replica leads or follows. It never falls. */
  get promised(): Epoch {
    return this.store.local.get().promised;
  }

  /** The highest epoch that it has voted for or promised. It leads and follows no lower one. */
  get voted(): Epoch {
    return this.store.local.get().voted;
  }

  /** Under the option `publish`, followers get only some tables and columns. Only the node that led first has them all. */
  get hasSubset(): boolean {
    const first = this.store.log.epochs()[0];
    return (
      this.format.publication !== null && first !== undefined && nodeOfDisk(first.epoch.disk) !== this.self
    );
  }

  /** The index at which the newest epoch of the log begins. */
  get epochFirst(): number {
    return this.store.log.epochs().at(-1)?.firstIndex ?? 0;
  }

  /**
   * The settings of the newest config entry in the log. Without such an entry, these are the settings that the cluster
   * was created with.
   */
  get settings(): SingleLeaderSettings {
    return this.#config().settings;
  }

  /** The index of that entry; 0 if there is none. */
  get configIndex(): number {
    return this.#config().index;
  }

  get membership(): Membership {
    return this.#config().membership;
  }

  /** The members without the new ones that still catch up. Majorities and the setting `sync` count only these. */
  get fullMembers(): readonly NodeId[] {
    return this.#config().fullMembers;
  }

  /** The other members, including those that are joining. */
  get peers(): readonly NodeId[] {
    return this.#config().peers;
  }

  /** The time between two heartbeats. It grows with the members, to limit the traffic, as long as three fit into a timeout. */
  get heartbeatMs(): number {
    return Math.max(100, Math.min(10 * this.peers.length, this.settings.electionTimeoutMs / 3));
  }

  /** Whether the votes and acknowledgements of a disk count. */
  counts(disk: DiskId): boolean {
    return countsDisk(this.membership, this.settings.failover, disk);
  }

  wantMembers(nodes: readonly NodeId[]): void {
    this.wantedMembers = nodes;
    if (this.configIndex === 0) this.forgetConfig();
  }

  /** For a leader, whose state already has the changes of the entry. */
  append(draft: EntryDraft): Entry {
    const entry = this.store.log.append(draft);
    this.pastDigests.add(entry, this.store.state.digest());
    return entry;
  }

  /** For a leader. The entry is in force at once, and is replicated like any other. */
  appendConfig(settings: SingleLeaderSettings, membership: Membership): Position {
    const texts = formatSettings(settings);
    const hasNewSettings = this.configIndex === 0 || settings !== this.settings;
    const config = { ...texts, ...formatMembership(membership) };
    const { at } = this.append({
      epoch: this.promised,
      wall: this.wall,
      body: { kind: 'config', config },
    });
    this.forgetConfig();
    if (hasNewSettings) this.trace('config', { ...texts, at: formatPosition(at) });
    return at;
  }

  /**
   * An id for a subscription to the log, or for a snapshot. Its high part is `boot`, the number of starts of this disk,
   * and its low part the time in ms, so the ids of a disk ascend. After a failed turn the replica is created again, and
   * may repeat an id of the same millisecond. That is harmless: the id names the same stream of the same log.
   */
  drawId(): number {
    this.#lastId = Math.max(this.boot * idsPerBoot + Math.floor(this.now), this.#lastId + 1);
    return this.#lastId;
  }

  /**
   * Called for each heartbeat, and at a start. `noVoteBeforeMs` is computed now, because the leader's lease may rely on
   * the present `election-timeout`. So a lowered timeout applies only from the next heartbeat on.
   */
  noteLeaderHeard(): void {
    this.leaderHeardAtMs = this.now;
    this.noVoteBeforeMs = this.now + this.settings.electionTimeoutMs;
  }

  noteCommit(): void {
    this.durable = this.store.log.last();
    this.receivedInTurn = [];
  }

  /** Called whenever the log has gained or lost a config entry. */
  forgetConfig(): void {
    this.#cachedConfig = null;
  }

  /** Writes that were cut off this disk's log. */
  get discarded(): readonly DiscardedRun[] {
    this.#discarded ??= runsOf(this.store.local.discarded());
    return this.#discarded;
  }

  /**
   * For a leader: enough followers have its log up to `covered`. Writes are acknowledged up to `answerable`, which is
   * further if the leader goes on without its synchronous followers.
   */
  cover(covered: Position, answerable: Position): void {
    if (covered.index > this.committed.index) this.committed = covered;
    if (sameEpoch(answerable.epoch, this.promised)) this.acknowledged.markUpTo(answerable);
  }

  discard(entries: readonly DiscardedEntry[]): void {
    this.store.local.discard(entries);
    this.#discarded = null;
  }

  readLevelOf({ local }: Request): SingleLeaderSettings['readLevel'] {
    return local === true ? 'local' : this.settings.readLevel;
  }

  /** The request `other` gets the same answer as the request `id`. */
  shareReply(id: RequestId, other: RequestId): void {
    this.#sharedReplies.set(id, other);
  }

  override reply(id: RequestId, outcome: Outcome): void {
    super.reply(id, outcome);
    const other = this.#sharedReplies.get(id);
    if (other === undefined) return;
    this.#sharedReplies.delete(id);
    super.reply(other, outcome);
  }

  refuse(id: RequestId, refused: Refused): void {
    this.reply(id, outcomeOfRefusal(refused));
  }

  read(op: ReadOp): Outcome {
    const { state } = this.store;
    if (readsTables(op)) {
      const answer = state.query(op);
      return answer.ok
        ? { type: 'ok', at: state.applied(), copies: 1, result: answer.result }
        : outcomeOfRefusal(answer);
    }
    assert(readsState(op), 'a replica gets only operations of its mode');
    return { type: 'ok', at: state.applied(), copies: 1, result: state.read(op) };
  }

  /**
   * True if the log has entries, but none of the promised epoch. Such a log may end in entries that the leader of that
   * epoch never had, and reads could show what is about to be undone. It depends only on the disk, so it survives a restart.
   */
  tailInDoubt(): boolean {
    const last = this.store.log.last();
    return last.index > 0 && !sameEpoch(last.epoch, this.promised);
  }

  #config(): Config {
    this.#cachedConfig ??= this.#readConfig();
    return this.#cachedConfig;
  }

  #readConfig(): Config {
    const newest = this.store.log.newest('config');
    const texts = newest?.body.kind === 'config' ? (newest.body.config as Boot['options']) : {};
    const membership = readMembership(texts, this.wantedMembers);
    return {
      index: newest?.at.index ?? 0,
      settings: readSettings({ ...this.options, ...texts }),
      membership,
      fullMembers: fullMembersOf(membership),
      peers: membership.members.filter((member) => member !== this.self),
    };
  }
}

function outcomeOfRefusal({ code, detail }: Refused): Outcome {
  return { type: 'refused', code, ...(detail !== undefined && { detail }) };
}
