/**
 * Accepts the Redis clients of a built-in node on 127.0.0.1, and puts their requests into one queue for each shard.
 *
 * A node can open additional ports (*listeners*, as in Kafka), one for each region that has clients. In a `READONLY` error
 * and in `RL.WHO`, each port names the leader by its address for that region. So a redirect leads over the client's own
 * links, although the node knows nothing about links.
 */
import { createServer, type Server, type Socket } from 'node:net';
import type { Outcome, RequestId } from '../../replication/requests/request.ts';
import { afterTask } from './after-task.ts';
import { Crowd } from '../../lib/crowd.ts';
import { ClientMemory } from './client-memory.ts';
import { ClientConnection } from './client-connection.ts';
import type { Counters } from './counters.ts';
import { KeyOrder } from './key-order.ts';
import { listenLocally } from './receiver.ts';
import type { ServedNode } from './resp-commands/command.ts';
import type { ClientPorts } from './resp-outcome.ts';
import { RequestQueue, type RequestGate, type Submitted, type AnswerListener } from './request-queue.ts';
import { respCommands } from './resp-commands/commands.ts';

export interface ClientPortOptions {
  readonly node: ServedNode;
  readonly counters: Counters;
  /** Decides when requests may be taken from the queues, for the fault `limit`. */
  readonly gate: RequestGate;
  /** Beyond this many connections, a new client replaces the one that has been quiet longest and waits for no reply. */
  readonly maxClients: number;
  /** The replica finishes requests in their order. If not, a `KeyOrder` delays those of one connection on the same key. */
  readonly keepsOrder: boolean;
  nextRequestId(): RequestId;
  /** A request has joined the queue of that shard. */
  onRequest(shard: number): void;
  /** Called when a replica has answered a request. */
  readonly onAnswer?: AnswerListener;
}

const stoppingRefusal: Outcome = { type: 'refused', code: 'node-stopping' };

export class ClientPort {
  /** The requests to the replica of each shard. */
  readonly requests: readonly RequestQueue[];
  readonly #options: ClientPortOptions;
  readonly #servers: Server[] = [];
  readonly #connections: Crowd<ClientConnection>;
  readonly #memory: ClientMemory;
  #connectionIds = 0;
  #stopping = false;
  readonly #drained = Promise.withResolvers<void>();

  constructor(options: ClientPortOptions) {
    this.#options = options;
    const { counters, gate, node, maxClients } = options;
    this.#connections = new Crowd(maxClients);
    this.#memory = new ClientMemory(this.#connections);
    this.requests = Array.from(
      { length: node.shards },
      () => new RequestQueue(counters, gate, node.now, options.onAnswer),
    );
  }

  /** Opens a port on 127.0.0.1. `ports` are the ports at which its clients reach the members. */
  async listen(ports: ClientPorts = this.#options.node.clientPorts): Promise<number> {
    const node = { ...this.#options.node, clientPorts: ports };
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) =>
      this.#accept(socket, node),
    );
    this.#servers.push(server);
    return listenLocally(server);
  }

  /** The number of requests that wait in the queues, and how long the oldest has waited. */
  queued(): { readonly requests: number; readonly oldestMs: number } {
    const queued = this.requests.map((requests) => requests.queued());
    return {
      requests: queued.reduce((sum, { requests }) => sum + requests, 0),
      oldestMs: Math.max(...queued.map(({ oldestMs }) => oldestMs)),
    };
  }

  get connections(): number {
    return this.#connections.size;
  }

  /** Replies `UNKNOWN` to the requests that a replica has taken, and `REFUSED` to the others. Then ends every connection. */
  stop(): void {
    this.#stopping = true;
    for (const server of this.#servers) server.close();
    for (const requests of this.requests) {
      requests.answerAll({ type: 'unknown', code: 'node-stopping' }, stoppingRefusal);
    }
    for (const connection of this.#connections) connection.end();
  }

  /** Follows `stop`. Clients get up to this long to read their last replies and to close their connections. */
  async close(withinMs: number): Promise<void> {
    if (this.#connections.size > 0) {
      const timer = setTimeout(this.#drained.resolve, withinMs);
      await this.#drained.promise;
      clearTimeout(timer);
    }
    for (const connection of this.#connections) connection.destroy();
  }

  #accept(socket: Socket, node: ServedNode): void {
    this.#connectionIds += 1;
    const { counters, maxClients, keepsOrder } = this.#options;
    const order = new KeyOrder();
    const connection = new ClientConnection({
      id: this.#connectionIds,
      socket,
      node,
      commands: respCommands,
      counters,
      memory: this.#memory,
      submit: (from, route, submitted) => {
        if (keepsOrder) this.#submit(from, route, submitted);
        else order.add(submitted.request.op, (end) => this.#submit(from, route, endingWith(submitted, end)));
      },
      onRoom: (reading) => this.#resumeRequests(reading),
      onClose: (closed) => {
        this.#connections.leave(closed);
        this.#resumeRequests(closed);
        if (this.#stopping && this.#connections.size === 0) this.#drained.resolve();
      },
    });
    if (!this.#connections.join(connection)) connection.refuse(maxClients);
  }

  #submit(from: ClientConnection, route: number | 'every', submitted: Submitted): void {
    if (this.#stopping) submitted.answer(stoppingRefusal);
    else if (route === 'every') this.#submitToEvery(from, submitted);
    else this.#add(from, route, submitted);
  }

  /** Submits the request to each shard, and replies with the sum, as DBSIZE needs. */
  #submitToEvery(from: ClientConnection, { request, bytes, answer }: Submitted): void {
    const outcomes: Outcome[] = [];
    const collect = (outcome: Outcome): void => {
      outcomes.push(outcome);
      if (outcomes.length === this.requests.length) answer(sumOutcomes(outcomes));
    };
    for (const shard of this.requests.keys()) this.#add(from, shard, { request, bytes, answer: collect });
  }

  #add(from: ClientConnection, shard: number, { request, bytes, answer }: Submitted): void {
    this.requests[shard]!.add(from, { id: this.#options.nextRequestId(), request, bytes, answer });
    this.#options.onRequest(shard);
  }

  #resumeRequests(connection: ClientConnection): void {
    for (const [shard, requests] of this.requests.entries()) {
      if (requests.resume(connection)) this.#options.onRequest(shard);
    }
  }
}

/**
 * Calls `end` after the reply, in a microtask. A stopping node replies to each request as soon as it is submitted, and `end`
 * submits the next one. A long chain of such calls would overflow the stack.
 */
function endingWith(submitted: Submitted, end: () => void): Submitted {
  const answer = (outcome: Outcome): void => {
    submitted.answer(outcome);
    afterTask(end);
  };
  return { request: submitted.request, bytes: submitted.bytes, answer };
}

/** The sum of all counts. If an outcome is not a count, that outcome. */
function sumOutcomes(outcomes: readonly Outcome[]): Outcome {
  let count = 0;
  for (const outcome of outcomes) {
    if (outcome.type !== 'ok' || outcome.result.kind !== 'count') return outcome;
    count += outcome.result.count;
  }
  return { ...outcomes[0]!, result: { kind: 'count', count } } as Outcome;
}
