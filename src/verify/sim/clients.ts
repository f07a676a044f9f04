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
  readonly mind: TrialClient;
}

/** Null: no answer came. */
type Answer = Outcome | null;

const maxTries = 6;
const requestMs: Range = [0.1, 3];
/** The traffic of clients. It has no message class, because only nodes send messages. */
const requestTraffic = { class: null, bytes: 1, isWholeMessage: true } as const;

/** A request or an answer on its way between a client and a node. */
interface Journey {
  /** False when the client no longer waits. */
  open(): boolean;
  arrive(): void;
  /** Called if the connection is refused or reset. */
  broken(): void;
}

/**
 * Clients that send one request after another, with pauses that the seed decides. The mode decides what they request,
 * and whether they may repeat it.
 */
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
      return { endpoint: endpoints[i % endpoints.length]!, rng, mind: createClient(name, rng) };
    });
  }

  /** The number of operations under way. */
  get busy(): number {
    return this.#busy;
  }

  start(): void {
    for (const client of this.#all) this.#think(client);
  }

  stop(): void {
    this.#stopped = true;
  }

  #think(client: Client): void {
    this.#world.clock.after(drawMs(client.rng, this.#options.thinkMs), () => {
      if (this.#stopped) return;
      const operation = client.mind.next();
      this.#busy += 1;
      this.#try(client, operation, 1);
    });
  }

  #try(client: Client, operation: TrialOperation, tries: number): void {
    const { to, request } = operation.ask();
    this.#ask(client, to, request, (answer) => {
      const mayRepeat = operation.learn(answer);
      if (mayRepeat && tries < maxTries && !this.#stopped) {
        this.#world.clock.after(drawMs(client.rng, [1, 60 * tries]), () =>
          this.#try(client, operation, tries + 1),
        );
        return;
      }
      this.#busy -= 1;
      this.tally[answer === null ? 'unknown' : answer.type] += 1;
      this.#think(client);
    });
  }

  /** Sends one request over a connection of its own. The client resets the connection when its time is up. */
  #ask(client: Client, to: NodeId, request: Request, answer: (answer: Answer) => void): void {
    const world = this.#world;
    const { process } = world.node(to);
    let open = true;
    const close = (outcome: Answer): void => {
      if (!open) return;
      open = false;
      answer(outcome);
    };
    const id = world.expectReply(to, (outcome) => {
      const back = { from: client.endpoint, to, direction: 'back' } as const;
      this.#travel(client, back, {
        open: () => open,
        arrive: () => close(outcome),
        broken: () => close(null),
      });
    });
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
   * If a fault holds the connection, the request or answer waits for the heal, unless the connection is reset before. A
   * bad link delays it, and a lost segment delays it more. Nothing waits behind it, because a connection carries one
   * request.
   */
  #travel(client: Client, flow: Flow, { open, arrive, broken }: Journey): void {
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
