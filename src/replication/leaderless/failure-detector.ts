import type { NodeId } from '../node-id.ts';
import type { MessageInput } from '../protocol.ts';
import type { LeaderlessCore } from './core.ts';
import type { MessageOf, ReplicaIncarnation } from './message.ts';

interface Peer {
  heardAtMs: number;
  /**
   * The time for which the peer may be silent. It has a random part, so that the nodes do not all suspect the peer at
   * once.
   */
  patienceMs: number;
  suspected: boolean;
  /** The newest heartbeat, null before the first one. */
  last: { readonly incarnation: ReplicaIncarnation; readonly sentAt: number } | null;
}

/** All nodes send each other heartbeats. A node suspects a peer that was silent for too long. */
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
      this.#peers.set(node, { ...peer, patienceMs: this.#drawPatience() });
    }
  }

  /** A replica that has just started has no reason to suspect a peer. */
  start(): void {
    for (const peer of this.#peers.values()) peer.heardAtMs = this.#core.now;
    this.#beat();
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

  /** The present replica of a peer, as far as this node knows; null before the peer's first heartbeat. */
  incarnationOf(node: NodeId): ReplicaIncarnation | null {
    return this.#peers.get(node)?.last?.incarnation ?? null;
  }

  onHeartbeat({ from, disk, boot }: MessageInput, { sentAt, startedAt }: MessageOf<'heartbeat'>): void {
    const peer = this.#peers.get(from)!;
    const { last } = peer;
    const order =
      last === null
        ? 1
        : disk - last.incarnation.disk || boot - last.incarnation.boot || sentAt - last.sentAt;
    if (order <= 0) return;
    peer.last = { incarnation: { disk, boot, startedAt }, sentAt };
    peer.heardAtMs = this.#core.now;
    if (!peer.suspected) return;
    peer.suspected = false;
    peer.patienceMs = this.#drawPatience();
    this.#core.trace('unsuspected', { node: from });
  }

  /** Returns true if there is a new suspect. */
  onTimer(): boolean {
    this.#beat();
    let found = false;
    for (const [node, peer] of this.#peers) {
      if (peer.suspected || this.#core.now - peer.heardAtMs <= peer.patienceMs) continue;
      peer.suspected = true;
      found = true;
      this.#core.trace('suspected', { node });
    }
    return found;
  }

  #beat(): void {
    const { now, startedAt, peers } = this.#core;
    for (const peer of peers) this.#core.send(peer, { class: 'heartbeat', sentAt: now, startedAt });
    // With a fixed period, the traffic between all pairs would grow with the square of the number of nodes.
    this.#core.timer('heartbeat', now + Math.max(100, 10 * peers.length));
  }

  #drawPatience(): number {
    const { electionTimeoutMs } = this.#core.settings;
    return electionTimeoutMs + this.#core.rng.below(electionTimeoutMs / 2);
  }
}
