/**
 * Stops a connection of a client at one of its later requests, which a cut cannot do: that stops a new connection at its
 * login. The gate knows no protocol. For it, a request is whatever a client sends first, or after a reply.
 */
import type { Socket } from 'node:net';
import type { GateRule, GateView } from '../../model/client-gate.ts';
import type { NodeId } from '../../replication/node-id.ts';

/** The size of QUIT in RESP. A goodbye or a ping is no longer, and a client may give those a timeout that its queries lack. */
export const courtesyBytes = 14;

/** All links of clients share one gate. */
export class ClientGate {
  #rule: GateRule | null = null;
  #counts = new WeakMap<Socket, number>();
  #most = 0;
  readonly #held: Socket[] = [];

  /** Lets the waiting requests pass, and counts from zero again. */
  set(rule: GateRule | null): void {
    this.#rule = rule;
    this.#counts = new WeakMap();
    this.#most = 0;
    for (const dialled of this.#held.splice(0)) dialled.uncork();
  }

  view(): GateView {
    return { mostRequests: this.#most, held: this.#held.length };
  }

  /** Call this before the request is written to `dialled`. Returns whether the request has to wait. */
  noteRequest(node: NodeId, dialled: Socket): boolean {
    if (this.#rule?.nodes.includes(node) !== true) return false;
    const count = (this.#counts.get(dialled) ?? 0) + 1;
    this.#counts.set(dialled, count);
    this.#most = Math.max(this.#most, count);
    if (count !== this.#rule.nth) return false;
    dialled.cork();
    this.#held.push(dialled);
    return true;
  }
}
