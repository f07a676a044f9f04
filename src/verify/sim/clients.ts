/**
 * Runs the clients of a simulation as closed loops: each pauses, sends one operation, waits for the reply or a timeout,
 * and may retry. The mode decides what a client requests and whether a retry is safe. This file carries each request
 * and its reply through the faults. For example, a cut on the way back leaves the client with an unknown outcome,
 * although the node has carried out the write.
 */
import type { ClientEndpoint } from '../../model/link-endpoint.ts';
import { clientEndpoints } from '../../model/regions.ts';
import type { Flow } from '../../faults/fault.ts';
import { drawOutcome, latenessMs } from '../../faults/shape.ts';
import type { Rng } from '../../lib/rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Outcome, Request } from '../../replication/requests/request.ts';
import { drawMs, type Range } from './scheduler.ts';
import type { TrialClient, TrialOperation, TrialRun } from './trial.ts';
import type { World } from './world.ts';

/** The options that the clients of every mode have. A mode adds those that only its clients have. */
export interface WorkloadOptions {
  readonly clients: number;
  readonly thinkMs: Range;
  readonly keys: number;
  readonly timeoutMs: number;
  /** The length of values, in characters. */
  readonly valueChars: Range;
}

export interface Tally {
  ok: number;
  refused: number;
  unknown: number;
}

interface Client {
  readonly endpoint: ClientEndpoint;
  readonly rng: Rng;
  readonly behaviour: TrialClient;
}

/** Null: no reply came. */
type Reply = Outcome | null;

const maxTries = 6;
const requestMs: Range = [0.1, 3];
/** The traffic of clients. It has no message class, because only nodes send messages. */
const requestTraffic = { class: null, bytes: 1, isWholeMessage: true } as const;

/** A request or a reply on its way between a client and a node. */
interface Transit {
  /** False when the client no longer waits. */
  open(): boolean;
  arrive(): void;
  /** Called if the connection is refused or reset. */
  broken(): void;
}

export class Clients {
  readonly tally: Tally = { ok: 0, refused: 0, unknown: 0 };
  readonly #world: World;
  readonly #options: WorkloadOptions;
  readonly #all: readonly Client[];
  #stopped = false;
  #busy = 0;

  constructor(world: World, options: WorkloadOptions, createClient: TrialRun['createClient']) {
    this.#world = world;
    this.#options = options;
    const all = world.rng.fork('clients');
    const endpoints = clientEndpoints(world.options.regions ?? undefined);
    this.#all = Array.from({ length: options.clients }, (_, i) => {
      const name = `c${i + 1}`;
      const rng = all.fork(name);
      return { endpoint: endpoints[i % endpoints.length]!, rng, behaviour: createClient(name, rng) };
    });
  }

  /** The number of operations under way. */
  get busy(): number {
    return this.#busy;
  }

  start(): void {
    for (const client of this.#all) this.#scheduleOperation(client);
  }

  stop(): void {
    this.#stopped = true;
  }

  #scheduleOperation(client: Client): void {
    this.#world.clock.after(drawMs(client.rng, this.#options.thinkMs), () => {
      if (this.#stopped) return;
      const operation = client.behaviour.next();
      this.#busy += 1;
      this.#try(client, operation, 1);
    });
  }

  #try(client: Client, operation: TrialOperation, tries: number): void {
    const { to, request } = operation.ask();
    this.#send(client, to, request, (reply) => {
      const mayRepeat = operation.learn(reply);
      if (mayRepeat && tries < maxTries && !this.#stopped) {
        this.#world.clock.after(drawMs(client.rng, [1, 60 * tries]), () =>
          this.#try(client, operation, tries + 1),
        );
        return;
      }
      this.#busy -= 1;
      this.tally[reply === null ? 'unknown' : reply.type] += 1;
      this.#scheduleOperation(client);
    });
  }

  /** Sends one request over a connection of its own. The client resets the connection when its time is up. */
  #send(client: Client, to: NodeId, request: Request, onReply: (reply: Reply) => void): void {
    const world = this.#world;
    const { process } = world.node(to);
    let open = true;
    const close = (outcome: Reply): void => {
      if (!open) return;
      open = false;
      onReply(outcome);
    };

    // The way back, once the node has replied.
    const id = world.expectReply(to, (outcome) => {
      const back = { from: client.endpoint, to, direction: 'back' } as const;
      this.#travel(client, back, {
        open: () => open,
        arrive: () => close(outcome),
        broken: () => close(null),
      });
    });

    // The way there. If the node's process has ended meanwhile, the connection is broken.
    const forward = { from: client.endpoint, to, direction: 'forward' } as const;
    this.#travel(client, forward, {
      open: () => open,
      arrive: () => {
        if (process === null || world.node(to).process !== process) close(null);
        else world.node(to).request(id, request);
      },
      broken: () => close(null),
    });

    world.clock.after(this.#options.timeoutMs, () => {
      if (!open) return;
      world.forgetReply(to, id);
      // The node may carry out the request before it sees the reset, or may never see the request.
      if (client.rng.chance(0.5)) world.node(to).forget(id);
      close(null);
    });
  }

  /**
   * If a fault holds the connection, the request or reply waits for the heal, unless the connection is reset before. A
   * bad link delays it, and a lost segment delays it more. Nothing waits behind it, because a connection carries one
   * request.
   */
  #travel(client: Client, flow: Flow, { open, arrive, broken }: Transit): void {
    const { clock } = this.#world;
    const arriveOrWait = (): void => {
      if (!open()) return;
      const { state } = this.#world.judge(flow);
      if (state === 'reset') broken();
      else if (state === 'hold') clock.after(drawMs(client.rng, [5, 40]), arriveOrWait);
      else arrive();
    };

    const { shape } = this.#world.judge(flow);
    const outcome = shape.length === 0 ? null : drawOutcome(shape, requestTraffic, client.rng);
    const lateMs = outcome?.line == null ? 0 : latenessMs(shape, null, outcome.line);
    clock.after(drawMs(client.rng, requestMs) + lateMs, arriveOrWait);
  }
}
