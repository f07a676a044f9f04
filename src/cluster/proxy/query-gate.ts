/**
 * Stops a connection of a client at one of its later requests, which a cut cannot do: that stops a new connection at its
 * login. The gate parses no protocol. For it, a request is whatever a client sends first, or after a reply.
 */
import type { Socket } from 'node:net';
import type { GateRule, GateView } from '../../model/query-gate.ts';
import type { NodeId } from '../../replication/node-id.ts';

/** The first bytes of the messages that are no query, and their sizes. A client may leave them without an answer or a timeout. */
const courtesies = [
  ['\u0001\0\0\0\u0001', 5], // MariaDB's QUIT
  ['\u0001\0\0\0\u000E', 5], // MariaDB's PING
  ['\u0005\0\0\0\u0019', 9], // MariaDB's STMT_CLOSE
  ['X\0\0\0\u0004', 5], // PostgreSQL's Terminate
  ['*1\r\n$4\r\nQUIT', 14],
] as const;

export function isCourtesy(chunk: Buffer): boolean {
  return courtesies.some(
    ([start, size]) => chunk.length === size && chunk.toString('latin1').toUpperCase().startsWith(start),
  );
}

/** All links of clients share one gate. */
export class QueryGate {
  #rule: GateRule | null = null;
  readonly #counts = new Map<Socket, number>();
  /** The connections that have made the request that the rule names. */
  #reached = 0;
  readonly #held: Socket[] = [];

  /** Counts from zero again. Only null lets the waiting requests pass. */
  set(rule: GateRule | null): void {
    this.#rule = rule;
    this.#counts.clear();
    this.#reached = 0;
    if (rule === null) for (const dialled of this.#held.splice(0)) dialled.uncork();
  }

  view(): GateView {
    return { requests: [...this.#counts.values()], held: this.#held.length };
  }

  /** Call this before the request is written to `dialled`. Returns whether the request has to wait. */
  noteRequest(node: NodeId, dialled: Socket): boolean {
    const rule = this.#rule;
    if (rule?.nodes.includes(node) !== true) return false;
    const count = (this.#counts.get(dialled) ?? 0) + 1;
    this.#counts.set(dialled, count);
    if (count !== rule.holds?.nth) return false;
    this.#reached += 1;
    if (this.#reached !== rule.holds.skip + 1) return false;
    dialled.cork();
    this.#held.push(dialled);
    return true;
  }
}
