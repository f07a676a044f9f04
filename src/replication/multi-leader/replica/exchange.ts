/**
 * A leader's replication with the leaders of other regions, for as long as it leads one epoch. At each tick it sends them
 * its `have`, the version vector of the changes that it has applied. If n2 reports {n1: 3}, and this leader, n1, has made 5
 * changes, the `sender` for n2 streams changes 4 and 5. Incoming changes go through `delivery`, which orders them, to the
 * `ledger`, which writes them. A peer whose log lacks the needed changes sends its whole state, which the ledger merges.
 */
import type { Entry } from '../../log/entry.ts';
import type { NodeId } from '../../node-id.ts';
import type { Epoch } from '../../log/position.ts';
import type { MessageInput } from '../../protocol.ts';
import { formatDot, includesClock, joinClocks } from '../../causality/version-vector.ts';
import type { Change } from '../data/change.ts';
import type { ChangeBatch, Have, StatePart, StreamProbe } from '../message.ts';
import type { MultiLeaderCore } from './core.ts';
import { Delivery } from './delivery.ts';
import { Detours } from './detours.ts';
import { Ledger } from './ledger.ts';
import { PeerLeader } from './peer.ts';

/** With `loop-guard=off`, a change would circle for ever without this limit. Each leader still applies it only once. */
const hopLimit = 100;

export class LeaderExchange {
  readonly epoch: Epoch;
  readonly ledger: Ledger;
  readonly delivery: Delivery;
  readonly #core: MultiLeaderCore;
  readonly #incarnation: string;
  readonly #peers = new Map<NodeId, PeerLeader>();
  readonly #detours: Detours;
  /** For each node, the sender's disk, its count of starts (`boot`) and the time of its newest `have` message. */
  readonly #newestHaves = new Map<NodeId, Readonly<Record<'disk' | 'boot' | 'sentAt', number>>>();
  #committedIndex: number;
  #configuredAtMs: number;

  constructor(core: MultiLeaderCore, epoch: Epoch) {
    this.#core = core;
    this.epoch = epoch;
    this.ledger = new Ledger(core, epoch);
    this.delivery = new Delivery(core, this.ledger);
    this.#configuredAtMs = core.now;
    this.#incarnation = core.drawId();
    this.#detours = new Detours(core, this.ledger, this.#peers);
    this.#committedIndex = core.inRegion.status().durable.index;
  }

  get peers(): readonly PeerLeader[] {
    return [...this.#peers.values()];
  }

  /** The silent leaders, and all nodes of a region from which no leader was ever heard. */
  get suspects(): readonly NodeId[] {
    const { now, settings, otherRegions } = this.#core;
    const { peers } = this;
    const expected = now - this.#configuredAtMs > settings.suspectMs ? otherRegions : [];
    const unheard = expected.filter(
      (name) => this.#core.isOnlineWith(name) && !peers.some(({ region }) => region === name),
    );
    return [
      ...peers.filter(({ isSuspected }) => isSuspected).map(({ node }) => node),
      ...unheard.flatMap((name) => settings.regions.nodesIn(name)),
    ];
  }

  /** The newest leader of a region that this one hears, or null. */
  findLeader(region: string): PeerLeader | null {
    const heard = this.peers.filter((peer) => peer.region === region && !peer.isSuspected);
    return heard.toSorted((a, b) => b.actor - a.actor)[0] ?? null;
  }

  onHave({ from, disk, boot }: MessageInput, message: Have): void {
    // A late message of an earlier incarnation must not replace the current one. Messages are ordered by disk, then
    // boot, then time.
    const { sentAt } = message;
    const newest = this.#newestHaves.get(from);
    if (newest !== undefined) {
      const newerBy = disk - newest.disk || boot - newest.boot || sentAt - newest.sentAt;
      if (newerBy < 0) return;
    }
    this.#newestHaves.set(from, { disk, boot, sentAt });

    // `life` is the sender's incarnation. A new one remembers no streams.
    if (this.#peers.get(from)?.incarnation !== message.life) {
      this.#forget(from);
      this.#peers.set(from, new PeerLeader(this.#core, from, message));
    }
    const peer = this.#peers.get(from)!;
    if (peer.isSuspected) this.#core.trace('unsuspected', { node: from });
    peer.isSuspected = false;
    peer.heardAtMs = this.#core.now;

    // The `wish` asks for a stream of changes. It counts only if it is meant for this incarnation.
    peer.have = joinClocks(peer.have, message.have);
    if (message.wish?.life === this.#incarnation) peer.sender.onWish(message.wish);
    this.#flush([peer]);
  }

  onStream(from: NodeId, message: ChangeBatch | StreamProbe | StatePart): void {
    const peer = this.#peers.get(from);
    const isNextInStream = peer?.admit(message) === true;
    if (message.class === 'state' && isNextInStream) peer.addPart(message);
    if (message.class === 'changes') {
      if (!this.#core.settings.guardsLoops) this.#passAround(message.changes);
      for (const change of message.changes) this.delivery.take(change, isNextInStream);
      if (isNextInStream) {
        peer.awaitsHave = true;
        // The direct link works, so no third leader need forward this peer's changes.
        this.#detours.end((origin) => origin === peer.actor);
      }
    }
    this.#applyWaiting();
    if (peer !== undefined) this.#flush([peer]);
  }

  onAppended(entries: readonly Entry[]): void {
    this.#committedIndex = this.#core.store.log.last().index;
    this.#flush(this.peers, entries);
  }

  onConfigured(): void {
    this.#configuredAtMs = this.#core.now;
    this.#detours.end(() => true);
    for (const peer of this.peers) {
      if (this.#core.isOnlineWith(peer.region)) peer.sender.lookAgain();
      else this.#forget(peer.node);
    }
  }

  tick(): void {
    const { settings, otherRegions } = this.#core;
    for (const peer of this.peers) this.#checkSilence(peer);
    this.#applyWaiting();
    this.ledger.finishKeys();
    this.#detours.check(this.delivery);
    // Followers ignore it, but any of them may have become the leader.
    for (const region of otherRegions.filter((name) => this.#core.isOnlineWith(name))) {
      for (const node of settings.regions.nodesIn(region)) this.#sendHave(node);
    }
    this.#flush(this.peers);
  }

  /** Suspects a silent peer, and forgets it once its region has another leader. */
  #checkSilence(peer: PeerLeader): void {
    const silentMs = Math.round(this.#core.now - peer.heardAtMs);
    if (!peer.isSuspected && silentMs > this.#core.settings.suspectMs) {
      peer.isSuspected = true;
      if (this.findLeader(peer.region) === null) this.#core.trace('suspected', { node: peer.node, silentMs });
    }
    if (!peer.isSuspected) peer.sender.probe();
    else if (this.findLeader(peer.region) !== null) this.#forget(peer.node);
  }

  #forget(node: NodeId): void {
    // Held changes may wait for causes that are lost with this peer. So all are dropped, and requested again.
    if (this.#peers.delete(node)) this.#dropHeld();
  }

  #dropHeld(): void {
    if (this.delivery.heldCount === 0) return;
    this.delivery.clear();
    for (const peer of this.#peers.values()) peer.askAgain();
  }

  /** Merges each whole state that has fully arrived, unless it brings nothing new. Then applies the held changes. */
  #applyWaiting(): void {
    for (const peer of this.#peers.values()) {
      const { state } = peer;
      if (state === null) continue;
      if (!includesClock(this.ledger.have, state.have)) {
        if (state.arrived < state.parts || !this.#core.canAppend) continue;
        const changed = this.ledger.merge(peer.actor, state, state.rows);
        this.#core.traffic.merges += 1;
        this.#core.trace('state-merged', { from: peer.node, keys: state.rows.size, changed });
        this.#dropHeld();
      }
      peer.state = null;
    }
    this.delivery.release();
  }

  /** Sends the peers what is due. Only committed entries may be sent, so after a write this waits for the input `appended`. */
  #flush(peers: readonly PeerLeader[], fresh: readonly Entry[] = []): void {
    if (this.ledger.hasUnsaved || this.#core.store.log.last().index !== this.#committedIndex) return;
    for (const peer of peers) {
      if (peer.awaitsHave) this.#sendHave(peer.node);
      peer.sender.pump(fresh);
    }
  }

  #sendHave(node: NodeId): void {
    const { actor, have } = this.ledger;
    const peer = this.#peers.get(node);
    if (peer !== undefined) peer.awaitsHave = false;
    this.#core.send(node, {
      class: 'have',
      actor,
      life: this.#incarnation,
      sentAt: this.#core.now,
      have,
      wish: peer?.wish ?? null,
    });
  }

  /** With `loop-guard=off`: passes changes on to the next leader of the ring, although it has had them already. */
  #passAround(changes: readonly Change[]): void {
    const next = this.peers.find(({ region }) => this.#core.hasEdge(this.#core.region, region));
    if (next === undefined) return;
    const looping: Change[] = [];
    for (const { path, ...change } of changes) {
      if (path.length >= hopLimit)
        this.#core.rateLimited.trace('hop-limit', { change: formatDot(change.version), hops: path.length });
      else if (path.includes(next.actor)) looping.push({ ...change, path: [...path, this.ledger.actor] });
    }
    if (looping.length > 0) this.#core.sendChanges(next.node, null, looping);
  }
}
