/**
 * The query gate makes a chosen request of a user's server hang, so that `drill` can test whether the server recovers from a
 * frozen database. A cut cannot do that, because it stops a new connection at its login already.
 *
 * For example, the rule `holds: { kind, nth: 2 }` names a kind of request, such as `SELECT … WHERE id = ?`. The first such
 * request passes. The second never reaches the node, and its client hears nothing more, not even a FIN.
 *
 * The gate holds a request by corking the socket to the node, so it is not among the cluster's faults. It lets the
 * connections of the drill's own probes pass, and tells them from the server's by the process that owns the socket.
 */
import type { Socket } from 'node:net';
import type { GateRule, GateView, RequestKind, WaitingRequest } from '../../model/query-gate.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Blackhole } from './blackhole.ts';
import { ClientRequests, findRequestKind, isCancelRequest } from './client-requests.ts';
import { findSocketOwner } from '../os/process-sockets.ts';
import { resetSocket } from './socket.ts';

/** Takes each chunk of a client before it is written to the node. `replyNumber` changes with each reply. */
export type ChunkListener = (chunk: Buffer, replyNumber: number) => void;

export interface GatedConnection {
  /** The proxy's socket to the client, and its socket to the node. */
  readonly dialler: Socket;
  readonly dialled: Socket | null;
  /** The client gets nothing more from the node, not even its FIN or RST. */
  mute(): void;
  /** As `mute`, but the replies, the FIN and the RST of the node only wait. */
  holdReplies(isHeld: boolean): void;
}

interface GatedClient {
  readonly node: NodeId;
  readonly connection: GatedConnection;
  readonly requests: ClientRequests;
  /** The tally of the rule that was in force when the client connected. */
  readonly tallyAtConnect: Tally;
  isProbe?: Promise<boolean>;
  lastRequest?: SeenRequest;
  /** The gate drops the packets of the client, so only the socket table shows its next request. */
  isDropped?: true;
  hasLostReply?: true;
  /** Redis has refused a write with READONLY on this connection. Undefined until the gate reads the replies. */
  isReadOnly?: boolean;
  /** Present once a request of the client hangs. */
  wait?: { readonly sinceMs: number; readonly isLogin: boolean };
}

interface SeenRequest {
  readonly kind: RequestKind;
  readonly bytes: number;
  /** 1 for the first request of a connection. */
  readonly number: number;
  readonly isCancel: boolean;
}

/** The counts under one rule. `GateView` explains the fields that it shares. */
interface Tally {
  readonly kinds: RequestKind[];
  readonly sizes: number[];
  /** All requests under a rule with `nth`. */
  readonly seen: SeenRequest[];
  /** The requests that count towards `nth`. */
  matches: number;
  held: number;
  logins: number;
  fromProbes: number;
  keepaliveMs: number | null;
}

/** All links of clients share one gate. */
export class QueryGate {
  readonly #blackhole: Blackhole;
  readonly #clients = new Set<GatedClient>();
  #rule: GateRule | null = null;
  #tally = startTally();
  #requests = 0;
  /**
   * The rule `unacknowledged` has to lose the last held request again, but before the proxy's kernel acknowledges it.
   * So the packet loss must begin one request earlier. This is that predecessor on the same connection, which was the
   * `nth` of the requests like it.
   */
  #beforeTarget: (SeenRequest & { readonly nth: number }) | undefined;

  constructor(blackhole: Blackhole) {
    this.#blackhole = blackhole;
  }

  /** Counts from zero again. The requests that wait go on waiting. */
  async set(rule: GateRule | null): Promise<void> {
    this.#rule = rule;
    this.#tally = startTally();
    await Promise.all([...this.#clients].map((client) => this.#applyToOpen(client, rule)));
  }

  /**
   * Applies a new rule to a connection that is already open. The rules `old` and `all` freeze the node, so even its
   * idle connections get no FIN or RST: that could wake a client that hangs on another connection.
   */
  async #applyToOpen(client: GatedClient, rule: GateRule | null): Promise<void> {
    if (client.hasLostReply) return resetSocket(client.connection.dialler);

    const isAffected = rule?.nodes.includes(client.node) === true;
    if (isAffected && rule.dropsPackets === true) {
      if (rule.holds === 'all') await this.#sever(client, rule);
      return;
    }

    const isFrozen = isAffected && (rule.holds === 'old' || rule.holds === 'all');
    const isHeld = isFrozen && !(await isProbe(client, rule));
    if (this.#rule === rule && this.#clients.has(client)) client.connection.holdReplies(isHeld);
  }

  /** A request whose packets are lost counts from the first view that finds it, so callers have to poll. */
  async view(): Promise<GateView> {
    const countsAsHeld = this.#rule?.holds === 'all' || this.#rule?.holds === 'unacknowledged';
    const idle = [...this.#clients].filter(({ isDropped, wait }) => isDropped && wait === undefined);
    if (countsAsHeld && idle.length > 0) await this.#blackhole.refresh();

    // A lost request shows as unacknowledged bytes at the client's socket.
    for (const client of idle) {
      const bytes = this.#blackhole.findClient(client.connection.dialler)?.unacknowledgedBytes ?? 0;
      if (client.wait !== undefined || !client.requests.mayBeRequest(bytes)) continue;
      client.requests.noteSize(bytes);
      client.wait = { sinceMs: performance.now(), isLogin: false };
      if (countsAsHeld) this.#tally.held += 1;
    }

    const { matches: _, seen: __, ...counts } = this.#tally;
    const readOnly = [...this.#clients].filter(({ isReadOnly }) => isReadOnly).length;
    const waiting = [...this.#clients].flatMap((client) => this.#viewWait(client));
    return { ...counts, requests: this.#requests, readOnly, waiting };
  }

  watch(node: NodeId, connection: GatedConnection): ChunkListener {
    const client: GatedClient = {
      node,
      connection,
      requests: new ClientRequests(),
      tallyAtConnect: this.#tally,
    };
    this.#clients.add(client);
    for (const event of ['end', 'close']) connection.dialler.once(event, () => this.#forget(client));
    return (chunk, replyNumber) => {
      const rule = this.#rule;
      const { dialled } = connection;
      const beginsRequest = client.requests.note(chunk, replyNumber);
      if (!beginsRequest) return;
      this.#requests += 1;

      if (dialled === null || !rule?.nodes.includes(node) || client.wait !== undefined) return;
      const isNewerThanRule = client.tallyAtConnect === this.#tally;
      if (rule.holds === 'old' && isNewerThanRule) return;
      if (client.isReadOnly === undefined) watchReplies(client, dialled);

      // Read the count before `#inspect` waits. The proxy itself answers a request for TLS, so the client may send its
      // next request while this one is still corked.
      const request = {
        kind: findRequestKind(chunk),
        bytes: chunk.length,
        number: client.requests.count,
        isCancel: isCancelRequest(chunk),
      };
      void this.#inspect(client, request, dialled, rule);
    };
  }

  /** Holds a request or lets it pass. Each one waits at least until the gate knows its sender. */
  async #inspect(client: GatedClient, request: SeenRequest, dialled: Socket, rule: GateRule): Promise<void> {
    dialled.cork();
    if (await isProbe(client, rule)) this.#tally.fromProbes += 1;
    else if (isOpenAndIdle(client) && this.#countAndMatch(request)) {
      if (this.#rule!.losesReply) this.#loseReply(client, request, dialled);
      // The reply to this request still leaves the proxy, and the next request is lost.
      else if (this.#rule!.holds === 'unacknowledged') await this.#dropPackets(client);
      else return await this.#hold(client, request, this.#rule!);
    }
    client.lastRequest = request;
    dialled.uncork();
  }

  /** Counts a request under the present rule. Returns whether it is the rule's target. */
  #countAndMatch(request: SeenRequest): boolean {
    if (this.#rule === null) return false;
    const { holds } = this.#rule;
    const tally = this.#tally;

    // This rule only lists the requests.
    if (holds === null) {
      tally.kinds.push(request.kind);
      tally.sizes.push(request.bytes);
      return false;
    }
    if (holds === 'old' || holds === 'all') return true;

    if (holds === 'unacknowledged') {
      const before = this.#beforeTarget;
      if (before === undefined || !isAlike(request, before)) return false;
      tally.matches += 1;
      return tally.matches === before.nth;
    }

    tally.seen.push(request);
    const hasKind = 'kind' in holds ? request.kind === holds.kind : !holds.except.includes(request.kind);
    if (!hasKind) return false;
    tally.matches += 1;
    return tally.matches === holds.nth;
  }

  async #hold(
    client: GatedClient,
    { number, isCancel }: SeenRequest,
    { holds, dropsPackets }: GateRule,
  ): Promise<void> {
    const tally = this.#tally;
    const { connection, lastRequest } = client;
    client.wait = { sinceMs: performance.now(), isLogin: number === 1 };
    if (typeof holds === 'object')
      this.#beforeTarget = lastRequest && { ...lastRequest, nth: countAlike(lastRequest, tally.seen) };
    // The node would end the wait when it closes the session, as after `idle_session_timeout`.
    connection.mute();
    if (dropsPackets) {
      await this.#dropPackets(client);
      await this.#blackhole.refresh();
      tally.keepaliveMs = this.#blackhole.findClient(connection.dialler)?.keepaliveMs ?? null;
    }
    tally.held += 1;
    if (number === 1 && !isCancel) tally.logins += 1;
  }

  /**
   * Lets the request through, and drops its reply. It counts as held only at the first byte of that reply, because an
   * earlier reset of the connection could still keep the node from running it.
   */
  #loseReply(client: GatedClient, { number }: SeenRequest, dialled: Socket): void {
    const tally = this.#tally;
    client.hasLostReply = true;
    client.wait = { sinceMs: performance.now(), isLogin: number === 1 };
    client.connection.mute();
    dialled.once('data', () => (tally.held += 1));
  }

  /**
   * Drops all packets of an open connection. It also ends the session at the node, where a blocking read could
   * otherwise take a job from a queue that its client never gets.
   */
  async #sever(client: GatedClient, rule: GateRule): Promise<void> {
    const { connection } = client;
    if (await isProbe(client, rule)) return;
    if (!this.#clients.has(client)) return;
    connection.mute();
    if (connection.dialled !== null) resetSocket(connection.dialled);
    await this.#dropPackets(client);
  }

  #dropPackets(client: GatedClient): Promise<void> {
    client.isDropped = true;
    return this.#blackhole.add(client.connection.dialler);
  }

  #viewWait({ wait, requests, connection }: GatedClient): readonly WaitingRequest[] {
    if (wait === undefined || requests.isCancelled) return [];
    const row = this.#blackhole.findClient(connection.dialler);
    const loss = row && { isAcknowledged: row.unacknowledgedBytes === 0, keepaliveMs: row.keepaliveMs };
    const forMs = Math.round(performance.now() - wait.sinceMs);
    return [{ forMs, isLogin: wait.isLogin, heartbeatBytes: requests.heartbeatBytes, loss }];
  }

  /**
   * The client has closed its connection. If it was hanging, both sockets are destroyed: the node then frees the
   * client's locks, and never gets the corked request, which might take a job from a queue.
   */
  #forget(client: GatedClient): void {
    this.#clients.delete(client);
    if (client.wait === undefined && !client.isDropped) return client.connection.holdReplies(false);
    client.connection.dialler.destroy();
    client.connection.dialled?.destroy();
  }
}

/** The client is still there, and no earlier request of it hangs. */
function isOpenAndIdle({ connection, wait }: GatedClient): boolean {
  return connection.dialler.readable && wait === undefined;
}

function watchReplies(client: GatedClient, dialled: Socket): void {
  client.isReadOnly = false;
  dialled.on('data', (reply: Buffer) => (client.isReadOnly ||= reply.includes("-READONLY You can't write")));
}

/** The same place in the connection counts too, because the last step of a login has another kind each time. */
function isAlike(a: SeenRequest, b: SeenRequest): boolean {
  return a.kind === b.kind || a.number === b.number;
}

/** Counts `request` itself, and those alike that were seen before it. */
function countAlike(request: SeenRequest, seen: readonly SeenRequest[]): number {
  const earlier = seen.slice(0, Math.max(0, seen.indexOf(request)));
  return 1 + earlier.filter((other) => isAlike(other, request)).length;
}

function startTally(): Tally {
  return { kinds: [], sizes: [], seen: [], matches: 0, held: 0, logins: 0, fromProbes: 0, keepaliveMs: null };
}

/** Whether a process of the drill has the connection. An unknown owner counts as the server, which may run in a container. */
function isProbe(client: GatedClient, { pids }: GateRule): Promise<boolean> {
  const { localPort = 0, remotePort = 0 } = client.connection.dialler;
  const clientEnd = { localPort: remotePort, remotePort: localPort };
  const roots = new Map(Object.entries({ server: [pids.server], drill: [pids.drill] }));
  client.isProbe ??= findSocketOwner(clientEnd, () => roots).then(
    (owner) => owner === 'drill',
    () => false,
  );
  return client.isProbe;
}
