/** Stops a connection of a user's server at a chosen request, which a cut cannot do: that stops a new connection at its login. */
import type { Socket } from 'node:net';
import type { GateRule, GateView, RequestKind } from '../../model/query-gate.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { ClientRequests, findRequestKind } from './client-requests.ts';
import { findSocketOwner } from './process-sockets.ts';

/** Takes each chunk of a client before it is written to `dialled`. `heardAt` changes with each reply. */
export type ChunkListener = (chunk: Buffer, heardAt: number, dialled: Socket | null) => void;

interface GatedClient {
  readonly dialler: Socket;
  readonly requests: ClientRequests;
  /** The tally of the rule that was in force when the client connected. */
  readonly cameAt: Tally;
  isProbe?: Promise<boolean>;
}

interface Tally {
  readonly kinds: RequestKind[];
  /** The requests that count towards `nth`. */
  matches: number;
  held: number;
  logins: number;
}

/** All links of clients share one gate. */
export class QueryGate {
  #rule: GateRule | null = null;
  #tally = startTally();
  /** The clients that wait, and their corked sockets to the node. */
  readonly #held = new Map<GatedClient, Socket>();

  /** Counts from zero again. The requests that wait go on waiting. */
  set(rule: GateRule | null): void {
    this.#rule = rule;
    this.#tally = startTally();
  }

  view(): GateView {
    const { kinds, held, logins } = this.#tally;
    const waiting = [...this.#held.keys()].filter(({ requests }) => !requests.isCancelled).length;
    return { kinds, held, logins, waiting };
  }

  watch(node: NodeId, dialler: Socket): ChunkListener {
    const client: GatedClient = { dialler, requests: new ClientRequests(), cameAt: this.#tally };
    for (const event of ['end', 'close']) dialler.once(event, () => this.#drop(client));
    return (chunk, heardAt, dialled) => {
      const rule = this.#rule;
      if (!client.requests.note(chunk, heardAt) || dialled === null || !rule?.nodes.includes(node)) return;
      if (this.#held.has(client) || (rule.holds === 'old' && client.cameAt === this.#tally)) return;
      client.isProbe ??= isProbe(dialler, rule.pids);
      void this.#stop(client, chunk, dialled);
    };
  }

  /** Each request waits at least until the gate knows its sender. */
  async #stop(client: GatedClient, chunk: Buffer, dialled: Socket): Promise<void> {
    dialled.cork();
    if ((await client.isProbe) !== true && client.dialler.readable && this.#judge(client, chunk))
      this.#held.set(client, dialled);
    else dialled.uncork();
  }

  /** Returns whether the request has to wait. */
  #judge({ requests }: GatedClient, chunk: Buffer): boolean {
    if (this.#rule === null) return false;
    const [{ holds }, tally] = [this.#rule, this.#tally];
    const kind = findRequestKind(chunk);
    if (holds === null) {
      tally.kinds.push(kind);
      return false;
    }
    if (typeof holds === 'object') {
      if ('kind' in holds ? kind !== holds.kind : holds.except.includes(kind)) return false;
      tally.matches += 1;
      if (tally.matches !== holds.nth) return false;
    }
    tally.held += 1;
    if (requests.count === 1) tally.logins += 1;
    return true;
  }

  /** The node has to free the locks of a client that gives up. It must not get the request, which might take a job from a queue. */
  #drop(client: GatedClient): void {
    const dialled = this.#held.get(client);
    if (dialled === undefined) return;
    this.#held.delete(client);
    client.dialler.destroy();
    dialled.destroy();
  }
}

function startTally(): Tally {
  return { kinds: [], matches: 0, held: 0, logins: 0 };
}

/** A client of unknown origin counts as the server, which may run in a container. */
async function isProbe({ localPort = 0, remotePort = 0 }: Socket, pids: GateRule['pids']): Promise<boolean> {
  const roots = new Map(Object.entries({ server: [pids.server], drill: [pids.drill] }));
  const end = { localPort: remotePort, remotePort: localPort };
  return (await findSocketOwner(end, () => roots).catch(() => null)) === 'drill';
}
