/**
 * Detects failed nodes by heartbeats, which all nodes send to each other. A node *suspects* a peer that was silent for
 * `election-timeout` plus a random part of up to half of it: with 1 s, for 1 to 1.5 s. The peer's next heartbeat ends the
 * suspicion. Reads and writes do not wait for a suspected node.
 */
import type { NodeId } from '../node-id.ts';
import type { MessageInput } from '../protocol.ts';
import type { LeaderlessCore } from './core.ts';
import type { MessageOf, ReplicaIncarnation } from './message.ts';

interface Peer {
  heardAtMs: number;
  /** The time for which the peer may be silent. Its random part keeps the nodes from all suspecting the peer at once. */
  timeoutMs: number;
  suspected: boolean;
  /** The newest heartbeat, null before the first one. */
  last: { readonly incarnation: ReplicaIncarnation; readonly sentAt: number } | null;
}

export class FailureDetector {
  readonly #core: LeaderlessCore;
  readonly #peers = new Map<NodeId, Peer>();

  constructor(core: LeaderlessCore) {
    this.#core = core;
    this.onConfigured();
  }

  /** The peers and the timeout may have changed. */
  onConfigured(): void {
    const { peers, now } = this.#core;
    for (const node of this.#peers.keys()) if (!peers.includes(node)) this.#peers.delete(node);
    for (const node of peers) {
      const peer = this.#peers.get(node) ?? { heardAtMs: now, suspected: false, last: null };
      this.#peers.set(node, { ...peer, timeoutMs: this.#drawTimeout() });
    }
  }

  /** A replica that has just started has no reason to suspect a peer. */
  start(): void {
    for (const peer of this.#peers.values()) peer.heardAtMs = this.#core.now;
    this.#sendHeartbeats();
  }

  isSuspected(node: NodeId): boolean {
    return this.#peers.get(node)?.suspected === true;
  }

  get suspects(): readonly NodeId[] {
    return this.#core.peers.filter((peer) => this.isSuspected(peer));
  }

  /** The peers that this replica has heard since it started. */
  get heard(): readonly NodeId[] {
    return this.#core.peers.filter((peer) => this.#peers.get(peer)!.last !== null);
  }

  /** The disk and the start of a peer, as its newest heartbeat named them; null before the first one. */
  incarnationOf(node: NodeId): ReplicaIncarnation | null {
    return this.#peers.get(node)?.last?.incarnation ?? null;
  }

  onHeartbeat({ from, disk, boot }: MessageInput, { sentAt, startedAt }: MessageOf<'heartbeat'>): void {
    const peer = this.#peers.get(from)!;
    if (peer.last !== null) {
      // Heartbeats can overtake each other, and an old one does not show that the peer lives.
      const { incarnation, sentAt: lastSentAt } = peer.last;
      const newerBy = disk - incarnation.disk || boot - incarnation.boot || sentAt - lastSentAt;
      if (newerBy <= 0) return;
    }
    peer.last = { incarnation: { disk, boot, startedAt }, sentAt };
    peer.heardAtMs = this.#core.now;

    if (!peer.suspected) return;
    peer.suspected = false;
    peer.timeoutMs = this.#drawTimeout();
    this.#core.trace('unsuspected', { node: from });
  }

  /** Returns true if there is a new suspect. */
  onTimer(): boolean {
    this.#sendHeartbeats();
    let hasNewSuspect = false;
    for (const [node, peer] of this.#peers) {
      if (peer.suspected || this.#core.now - peer.heardAtMs <= peer.timeoutMs) continue;
      peer.suspected = true;
      hasNewSuspect = true;
      this.#core.trace('suspected', { node });
    }
    return hasNewSuspect;
  }

  #sendHeartbeats(): void {
    const { now, startedAt, peers } = this.#core;
    for (const peer of peers) this.#core.send(peer, { class: 'heartbeat', sentAt: now, startedAt });
    // With a fixed period, the traffic between all pairs would grow with the square of the number of nodes.
    this.#core.timer('heartbeat', now + Math.max(100, 10 * peers.length));
  }

  #drawTimeout(): number {
    const { electionTimeoutMs } = this.#core.settings;
    return electionTimeoutMs + this.#core.rng.below(electionTimeoutMs / 2);
  }
}
