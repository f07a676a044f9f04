/**
 * The leader of single-leader replication, for one epoch (Raft's term). It appends writes to its log, streams the log to
 * the followers, and holds back each answer until the *rule* (the setting `sync`) *covers* the write: enough followers
 * have it. It does no I/O: the replica calls the `on…` methods, and `core` collects the messages, replies and timers.
 * With `sync 1` and two followers:
 *
 *     onRequest    a put becomes entry 7, and its client waits
 *     onAppended   entry 7 is on the leader's disk, and goes to n2 and n3
 *     onAck        n2 has entry 7, so the rule covers index 7, and the client gets "ok"
 */
import { epochAt, formatPosition, type Epoch, type Position } from '../../log/position.ts';
import type { Entry } from '../../log/entry.ts';
import type { DiskId, NodeId } from '../../node-id.ts';
import type { FollowerStatus, Takeover } from '../status.ts';
import type { MessageInput } from '../../protocol.ts';
import type { Request, RequestId } from '../../requests/request.ts';
import { coveredIndex } from '../ack-rule.ts';
import { Answers } from './answers.ts';
import { QuorumWatch } from './quorum-watch.ts';
import type { Core } from './core.ts';
import { findMemberChange } from './member-change.ts';
import { withVoters } from '../membership.ts';
import type { Ack, SnapshotAck, Subscribe } from '../message.ts';
import { endCopy, Peers } from './peers.ts';
import type { ReconfigurationTimer } from './reconfiguration-timer.ts';
import type { SingleLeaderSettings } from '../settings.ts';
import { Subscriptions } from './subscriptions.ts';
import { SyncWatch } from './sync-watch.ts';

/** Lives from a promotion (or restart) until the node steps down. `#advance` is the main step. */
export class Leader {
  readonly epoch: Epoch;
  /** Notices that the synchronous followers are lost. */
  readonly sync: SyncWatch;
  /** Tells whether a majority still follows this leader, and whether it holds its lease. */
  readonly quorum: QuorumWatch;
  readonly subscriptions: Subscriptions;
  readonly #core: Core;
  readonly #peers: Peers;
  /** Runs the requests of clients, and keeps the answers that wait. */
  readonly #answers: Answers;
  /** Measures how long the followers take to join after a failover. */
  readonly #reconfiguration: ReconfigurationTimer | null;
  /** The number of the last heartbeat that `#sendBarrier` has sent. */
  #barrierSeq = 0;
  #deadlineMs: number | null = null;

  constructor(core: Core, epoch: Epoch, reconfiguration: ReconfigurationTimer | null) {
    this.#core = core;
    this.epoch = epoch;
    this.sync = new SyncWatch(core);
    this.#peers = new Peers(core);
    this.quorum = new QuorumWatch(core, this.#peers);
    this.subscriptions = new Subscriptions(core, this.#peers, this.quorum);
    this.#answers = new Answers(core, this.#peers, this.quorum);
    this.#reconfiguration = reconfiguration;
  }

  start(): void {
    this.#heartbeat();
  }

  leave(): void {
    this.#answers.abandon();
    this.#core.timer('heartbeat', null);
    this.#core.timer('deadline', null);
    for (const peer of this.#peers.all()) endCopy(peer, 'the leader stepped down');
  }

  /** Appends a config entry with these settings, which are in force at once. Returns its position. */
  changeSettings(settings: SingleLeaderSettings): Position {
    const { settings: former, membership } = this.#core;

    // Only quorum failover keeps the list of voters up to date, so a switch to it starts the list afresh.
    const beginsQuorum = settings.failover === 'quorum' && former.failover !== 'quorum';
    const members = beginsQuorum ? withVoters(membership, this.#listCountingDisks()) : membership;
    const at = this.#core.appendConfig(settings, members);

    // A follower that lacks this entry still uses the shorter timeout, so the lease must too.
    if (former.electionTimeoutMs < settings.electionTimeoutMs)
      this.quorum.noteReplacedTimeout(former.electionTimeoutMs, at.index);
    if (beginsQuorum) this.quorum.awaitEntry(at.index);
    this.sync.restart();
    this.#armDeadline();
    return at;
  }

  /** Voters are disks, because a node with a new disk has forgotten its votes and entries. */
  #listCountingDisks(): readonly DiskId[] {
    const peerDisks = [...this.#peers.all()].flatMap((peer) => peer.disk ?? []);
    return [...peerDisks.filter((disk) => this.#core.counts(disk)), this.#core.disk];
  }

  /** Makes the next change of membership, one node at a time. Under quorum failover, a majority must have the one before. */
  changeMembers(): void {
    const next = this.quorum.isEstablished ? findMemberChange(this.#core, this.#peers.all()) : null;
    if (next === null || this.#core.store.local.isFull()) return;
    const at = this.#core.appendConfig(this.#core.settings, next.membership);
    this.#peers.matchMembers();
    this.quorum.awaitEntry(at.index);
    this.#core.trace('members', { change: next.change, node: next.node, at: formatPosition(at) });
  }

  /** A follower asks for a stream: the entries after the end of its log. */
  onSubscribe(input: MessageInput, message: Subscribe): void {
    const peer = this.#peers.markAlive(input);
    this.#reconfiguration?.check(this.#peers.all());
    if (this.subscriptions.answer(peer, input, message)) this.#advance([]);
  }

  onSnapshotAck(input: MessageInput, message: SnapshotAck): void {
    this.#peers.markAlive(input).copy?.onAck(message);
  }

  /** An ack tells how far a follower's log goes, and echoes the newest heartbeat that it has heard. */
  onAck(input: MessageInput, message: Ack): void {
    const peer = this.#peers.markAlive(input);
    const hasNewEcho = this.#peers.noteEcho(peer, message);

    // Its positions count only for this epoch, the current stream and the disk that subscribed.
    const { stream } = peer;
    const isCurrent = stream !== null && stream.stream === message.stream && stream.disk === input.disk;
    const counts = isCurrent && this.#core.store.log.contains(message.received) === 'yes';
    const hasProgressed = counts && stream.onAck(message);
    if (hasProgressed || hasNewEcho) this.#advance([]);
  }

  onRequest(id: RequestId, request: Request): void {
    const mayBeDue = this.#answers.take(id, request);
    if (!mayBeDue) return;
    this.#advance([]);
    // `copies` waits for a number of replicas, with a timeout of its own.
    if (request.op.kind === 'copies') this.#armDeadline();
  }

  /** Called when these entries are durable on the leader's own disk. */
  onAppended(entries: readonly Entry[]): void {
    this.#advance(entries);
  }

  onTimer(name: string): void {
    if (name === 'deadline') this.#onDeadline();
    if (name === 'trim' || name === 'heartbeat') this.subscriptions.trim();
    if (name !== 'heartbeat') return;
    this.subscriptions.watchCopies();
    this.changeMembers();
    this.#heartbeat();
  }

  /**
   * Followers that still hear a leader elect no other one. So a leader that no longer hears them must fall silent, or it
   * would prevent all elections.
   */
  get mustResign(): boolean {
    return this.#core.settings.failover === 'quorum' && this.quorum.isLost;
  }

  get takeover(): Takeover | null {
    return this.#reconfiguration?.takeover ?? null;
  }

  get pendingCount(): number {
    return this.#answers.pendingCount;
  }

  get suspects(): readonly NodeId[] {
    return this.#peers.suspects();
  }

  followers(): readonly FollowerStatus[] {
    return this.#peers.streams().map((stream) => stream.status());
  }

  /**
   * Answers the clients whose writes are durable here and covered by the rule, and sends the followers more of the log:
   * only durable entries, and only as many as flow control allows. `fresh` are those that have just become durable.
   */
  #advance(fresh: readonly Entry[]): void {
    this.quorum.update();
    const covered = this.#coveredNow();

    // Without its lease, the leader may have been replaced, so it acknowledges nothing. Null: the settings use no lease.
    if (this.quorum.hasLease !== false) {
      const answerable = this.sync.degraded ? this.#core.durable : covered;
      this.#core.cover(covered, answerable);
      this.#answers.release(answerable.index);
    }
    this.#answers.answerCopies();

    for (const stream of this.#peers.streams()) stream.pump(fresh);
    this.sync.updateCovered(covered);
    this.#sendBarrier();
    if (this.#deadlineMs === null) this.#armDeadline();
  }

  /** The highest position that enough followers have for the rule (Raft's commit index). */
  #coveredNow(): Position {
    const { fullMembers: members, self, settings, store, durable, epochFirst, configIndex } = this.#core;
    const epochs = store.log.epochs();
    const facts = {
      self,
      members,
      held: this.#peers.held(settings.ack),
      durable: durable.index,
      epochFirst,
      configIndex,
    };

    // Under quorum failover, a leader is established once a majority has the start of its epoch and the newest change of
    // members. Until then a node with another history can win an election, so only `sync none` covers anything. This makes
    // `sync 1` as safe as `sync majority` with three or four nodes.
    const mayCover = this.quorum.isEstablished || settings.sync.kind === 'none';
    const index = mayCover ? coveredIndex(settings, facts) : 0;
    return { epoch: epochAt(epochs, index), index };
  }

  /**
   * Sends an early heartbeat for barrier reads, which wait until a majority confirms this leader (Raft's ReadIndex). One
   * is in flight at a time, and all reads that arrive meanwhile share the next one.
   */
  #sendBarrier(): void {
    if (!this.#answers.needsHeartbeat || this.quorum.confirmedSeq < this.#barrierSeq) return;
    this.#peers.sendHeartbeats(this.subscriptions.trimLimit);
    this.#barrierSeq = this.#peers.heartbeatSeq;
  }

  #heartbeat(): void {
    this.#peers.sendHeartbeats(this.subscriptions.trimLimit);
    for (const peer of this.#peers.all()) {
      peer.stream?.probe(peer.rttMs);
      this.#peers.suspectIfSilent(peer);
    }
    this.quorum.update();
    this.#reconfiguration?.check(this.#peers.all());
    this.#checkSync();
    this.#core.timer('heartbeat', this.#core.now + this.#core.heartbeatMs);
  }

  #onDeadline(): void {
    this.#deadlineMs = null;
    this.#answers.expire();
    this.#checkSync();
    this.#advance([]);
  }

  /** Since when the oldest write has waited for followers. Null if none waits, or if only the lease is missing. */
  #waitingForRuleMs(): number | null {
    const lacksOnlyLease =
      this.quorum.hasLease === false && this.#coveredNow().index >= this.#core.durable.index;
    return lacksOnlyLease ? null : this.#answers.oldestWriteMs;
  }

  /**
   * Applies `on-sync-lost` if a write has waited for `sync-timeout` without progress: `degrade` answers without the
   * followers, `handover` (only if `sync` names one node) chooses another, and `block` waits on. After `write-timeout`,
   * the client gets "unknown".
   */
  #checkSync(): void {
    const sinceMs = this.#waitingForRuleMs();
    if (sinceMs === null) return;
    const policy = this.sync.check(sinceMs);
    if (policy === 'degrade') this.#advance([]);
    if (policy === 'handover') this.#handOver();
  }

  /** Names another synchronous follower in place of the lost one. It counts once it has that config entry. */
  #handOver(): void {
    const { settings } = this.#core;
    const lost = settings.sync.kind === 'node' ? settings.sync.node : null;
    const node = this.#peers.findReplacement(lost);
    if (node === null) return;
    const at = this.changeSettings({ ...settings, sync: { kind: 'node', node } });
    this.#core.trace('designated', { node, instead: lost, at: formatPosition(at) });
  }

  #armDeadline(): void {
    const due = this.#nextDeadline();
    if (due === null || due === this.#deadlineMs) return;
    this.#deadlineMs = due;
    this.#core.timer('deadline', due);
  }

  /** The earliest time at which a request times out, or the synchronous followers count as lost. */
  #nextDeadline(): number | null {
    const due = this.#answers.deadlines();
    const oldest = this.#waitingForRuleMs();
    if (oldest !== null && !this.sync.degraded && !this.sync.lost) due.push(this.sync.dueMs(oldest));
    return due.length === 0 ? null : Math.min(...due);
  }
}
