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
  /** Decides when requests may be taken. */
  readonly gate: RequestGate;
  /** The largest number of connections at a time. */
  readonly maxClients: number;
  /** See `Mode.keepsOrder`. */
  readonly keepsOrder: boolean;
  nextRequestId(): RequestId;
  /** A request for that shard waits for a turn. */
  onRequest(shard: number): void;
  /** Called when a replica has answered a request. */
  readonly onAnswer?: AnswerListener;
}

const stoppingRefusal: Outcome = { type: 'refused', code: 'node-stopping' };

/** Serves clients over RESP, on ports of 127.0.0.1. */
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

  /** The number of requests that wait for a turn, and how long the oldest has waited. */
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

  /** Answers `unknown` to requests that a turn has taken, and refuses the others. Then ends every connection. */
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

  /** Submits the request to each shard, and answers with the sum. */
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
 * Calls `end` after the answer, in a microtask. When the node stops, it answers each request as soon as it is
 * submitted, and a long row of calls within calls would overflow the stack.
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
