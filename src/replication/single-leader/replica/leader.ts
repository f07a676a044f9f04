import { epochAt, formatPosition, type Epoch, type Position } from '../../log/position.ts';
import type { Entry } from '../../log/entry.ts';
import type { NodeId } from '../../node-id.ts';
import type { FollowerStatus, Takeover } from '../status.ts';
import type { MessageInput } from '../../protocol.ts';
import type { Request, RequestId } from '../../requests/request.ts';
import { coveredIndex } from '../ack-rule.ts';
import { Answers } from './answers.ts';
import { Backing } from './backing.ts';
import type { Core } from './core.ts';
import { findMemberChange } from './member-change.ts';
import { withVoters } from '../membership.ts';
import type { Ack, SnapshotAck, Subscribe } from '../message.ts';
import { endCopy, Peers } from './peers.ts';
import type { ReconfigurationTimer } from './reconfiguration-timer.ts';
import type { SingleLeaderSettings } from '../settings.ts';
import { Subscriptions } from './subscriptions.ts';
import { SyncWatch } from './sync-watch.ts';

/** Leads one epoch, from its promotion (or restart) until it steps down. */
export class Leader {
  readonly epoch: Epoch;
  readonly sync: SyncWatch;
  readonly backing: Backing;
  readonly subscriptions: Subscriptions;
  readonly #core: Core;
  readonly #peers: Peers;
  readonly #answers: Answers;
  readonly #reconfiguration: ReconfigurationTimer | null;
  /** The number of the last heartbeat that was sent early, for barrier reads. */
  #barrierSeq = 0;
  #deadlineMs: number | null = null;

  constructor(core: Core, epoch: Epoch, reconfiguration: ReconfigurationTimer | null) {
    this.#core = core;
    this.epoch = epoch;
    this.sync = new SyncWatch(core);
    this.#peers = new Peers(core);
    this.backing = new Backing(core, this.#peers);
    this.subscriptions = new Subscriptions(core, this.#peers, this.backing);
    this.#answers = new Answers(core, this.#peers, this.backing);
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

  changeSettings(settings: SingleLeaderSettings): Position {
    const { membership, disk } = this.#core;
    const formerMs = this.#core.settings.electionTimeoutMs;
    // Only quorum failover keeps the list of voters up to date, so it begins with the disks that count now.
    const beginsQuorum = settings.failover === 'quorum' && this.#core.settings.failover !== 'quorum';
    const disks = [...this.#peers.all()]
      .flatMap((peer) => peer.disk ?? [])
      .filter((one) => this.#core.counts(one));
    const at = this.#core.appendConfig(
      settings,
      beginsQuorum ? withVoters(membership, [...disks, disk]) : membership,
    );
    if (formerMs < settings.electionTimeoutMs) this.backing.noteReplacedTimeout(formerMs, at.index);
    if (beginsQuorum) this.backing.awaitEntry(at.index);
    this.sync.restart();
    this.#armDeadline();
    return at;
  }

  /** Takes one step towards the members that the cluster should have, if the step before is safe. */
  changeMembers(): void {
    const next = this.backing.isEstablished ? findMemberChange(this.#core, this.#peers.all()) : null;
    if (next === null || this.#core.store.local.isFull()) return;
    const at = this.#core.appendConfig(this.#core.settings, next.membership);
    this.#peers.matchMembers();
    this.backing.awaitEntry(at.index);
    this.#core.trace('members', { change: next.change, node: next.node, at: formatPosition(at) });
  }

  onSubscribe(input: MessageInput, message: Subscribe): void {
    const peer = this.#peers.markAlive(input);
    this.#reconfiguration?.check(this.#peers.all());
    if (this.subscriptions.answer(peer, input, message)) this.#advance([]);
  }

  onSnapshotAck(input: MessageInput, message: SnapshotAck): void {
    this.#peers.markAlive(input).copy?.onAck(message);
  }

  /** Its positions count only for this epoch, the current stream and the disk that subscribed. */
  onAck(input: MessageInput, message: Ack): void {
    const peer = this.#peers.markAlive(input);
    const hasNewEcho = this.#peers.noteEcho(peer, message);
    const { stream } = peer;
    const isCurrent = stream !== null && stream.stream === message.stream && stream.disk === input.disk;
    const counts = isCurrent && this.#core.store.log.contains(message.received) === 'yes';
    if ((counts && stream.onAck(message)) || hasNewEcho) this.#advance([]);
  }

  onRequest(id: RequestId, request: Request): void {
    if (!this.#answers.take(id, request)) return;
    this.#advance([]);
    if (request.op.kind === 'copies') this.#armDeadline();
  }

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

  /** Followers that still hear a leader elect no other one. So a leader that no longer hears them must fall silent. */
  get mustResign(): boolean {
    return this.#core.settings.failover === 'quorum' && this.backing.isLost;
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
   * Decides what is acknowledged and what is sent. A write is answered only if its index is committed here and covered
   * by the rule in force. Followers get only committed entries, and only within their windows.
   */
  #advance(fresh: readonly Entry[]): void {
    this.backing.update();
    const covered = this.#coveredNow();
    if (this.backing.hasLease !== false) {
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
    const index =
      this.backing.isEstablished || settings.sync.kind === 'none' ? coveredIndex(settings, facts) : 0;
    return { epoch: epochAt(epochs, index), index };
  }

  /** One early heartbeat is in flight at a time. All reads that arrive meanwhile share the next one. */
  #sendBarrier(): void {
    if (!this.#answers.needsHeartbeat || this.backing.confirmedSeq < this.#barrierSeq) return;
    this.#peers.sendHeartbeats(this.subscriptions.trimLimit);
    this.#barrierSeq = this.#peers.heartbeatSeq;
  }

  #heartbeat(): void {
    this.#peers.sendHeartbeats(this.subscriptions.trimLimit);
    for (const peer of this.#peers.all()) {
      peer.stream?.probe(peer.rttMs);
      this.#peers.suspectIfSilent(peer);
    }
    this.backing.update();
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

  /** Since when writes wait for the rule; null if none does. A write may also wait for the lease alone. */
  #waitingForRuleMs(): number | null {
    const isCovered = this.backing.hasLease === false && this.#coveredNow().index >= this.#core.durable.index;
    return isCovered ? null : this.#answers.oldestWriteMs;
  }

  #checkSync(): void {
    const sinceMs = this.#waitingForRuleMs();
    if (sinceMs === null) return;
    const policy = this.sync.check(sinceMs);
    if (policy === 'degrade') this.#advance([]);
    if (policy === 'handover') this.#handOver();
  }

  /** Another follower replaces the one that was lost, once it has the config entry that names it. */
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

  #nextDeadline(): number | null {
    const due = this.#answers.deadlines();
    const oldest = this.#waitingForRuleMs();
    if (oldest !== null && !this.sync.degraded && !this.sync.lost) due.push(this.sync.dueMs(oldest));
    return due.length === 0 ? null : Math.min(...due);
  }
}
