/**
 * Connects the replica of one shard, which does no I/O, to the node's sockets.
 *
 * The replica takes its inputs in *turns*: batches that share one transaction of the store. Its output is a list of *effects*,
 * which this file carries out after the commit. For a client's write at a leader, these may be a `send` to each follower and a
 * `reply` to the client. The inputs are messages, requests of clients, timers, and the supervisor's *operator* commands.
 */
import { formatHash, hash48 } from '../../lib/hash.ts';
import { unreachable } from '../../lib/assert.ts';
import type { Rng } from '../../lib/rng.ts';
import type { RunnableMode } from '../../replication/mode.ts';
import type { Effect, OperatorCommand, ReplicaStatus, ShutDownOrder } from '../../replication/protocol.ts';
import type { TraceEvent } from '../../replication/events/event.ts';
import type { Outcome, RequestId } from '../../replication/requests/request.ts';
import type { HostStore } from '../../replication/store/store.ts';
import { type Clock, TurnHost } from '../../replication/turn.ts';
import type { NodeClock } from './clock.ts';
import type { NodeInit } from './ipc.ts';
import type { RequestQueue } from './request-queue.ts';
import type { Transport } from './transport.ts';
import { TurnLoop } from './turn-loop.ts';
import { Fifo } from '../../lib/fifo.ts';
import type { Source, TakenInput } from './source.ts';
import { messageOf } from '../../lib/text.ts';

type Membership = Pick<NodeInit, 'members' | 'configuration'>;

export interface ReplicaHostOptions {
  readonly shard: number;
  readonly init: NodeInit;
  readonly store: HostStore;
  readonly mode: RunnableMode;
  readonly rng: Rng;
  readonly clock: NodeClock;
  readonly transport: Transport;
  readonly requests: RequestQueue;
  nextRequestId(): RequestId;
  onTrace(events: readonly TraceEvent[]): void;
  onShutDown(order: ShutDownOrder): void;
}

export class ReplicaHost {
  readonly #options: ReplicaHostOptions;
  readonly #operators = new OperatorQueue();
  readonly #host: TurnHost;
  readonly #loop: TurnLoop;
  #status: ReplicaStatus | null = null;
  #membership: Membership;

  constructor(options: ReplicaHostOptions) {
    const { shard, store, clock, transport, requests, rng } = options;
    this.#options = options;
    this.#membership = options.init;
    this.#host = new TurnHost({
      store,
      create: () => this.#createReplica(rng),
      accepted: options.mode.accepted,
    });
    this.#loop = new TurnLoop({
      host: this.#host,
      clock,
      // Operator commands and control messages, such as heartbeats, go before data.
      first: [this.#operators, transport.lane('ctl', shard)],
      rest: [transport.lane('log', shard), transport.lane('bulk', shard), requests],
      prefersNewTurn: (input) =>
        input.type === 'request' &&
        'sql' in input.request.op &&
        store.prefersNewTurn?.(input.request.op) === true,
      applyEffects: (effects) => this.#applyEffects(effects),
    });
  }

  /** Starts the replica. Throws when its store cannot be read. */
  start(): void {
    this.#loop.start();
    if (this.#host.failure !== null) throw new Error(this.#host.failure);
    this.#status = this.status();
  }

  /** Schedules a turn. */
  wake(): void {
    this.#loop.wake();
  }

  clockChanged(): void {
    this.#loop.clockChanged();
  }

  takeLongestTurnMs(): number {
    return this.#loop.takeLongestTurnMs();
  }

  operate(command: OperatorCommand, answer: (outcome: Outcome) => void): void {
    this.#operators.add(this.#options.nextRequestId(), command, answer);
    this.#loop.wake();
  }

  /** The outcome is ignored: if this turn fails, the replica is created anew, and then starts with these members. */
  changeMembers(membership: Membership): void {
    this.#membership = membership;
    const { members: nodes, configuration } = membership;
    this.operate(
      configuration === undefined ? { kind: 'members', nodes } : { kind: 'configure', ...configuration },
      () => {},
    );
  }

  stop(): void {
    this.#loop.stop();
    this.#operators.stop();
  }

  /** Null while no replica runs. */
  status(): ReplicaStatus | null {
    return this.#host.replica?.status() ?? null;
  }

  /** The status of the replica. If it does not run: its last status, with the reason. */
  observe(): ReplicaStatus {
    try {
      const status = this.status();
      if (status !== null) {
        this.#status = status;
        return status;
      }
    } catch (failure) {
      return this.#stoppedStatus(messageOf(failure));
    }
    return this.#stoppedStatus(this.#host.failure ?? 'no reason known');
  }

  #stoppedStatus(reason: string): ReplicaStatus {
    if (this.#status === null) throw new Error(reason);
    return this.#options.mode.stoppedStatus(this.#status, `halted: its store cannot be used: ${reason}`);
  }

  #createReplica(rng: Rng) {
    const { mode, store, init } = this.#options;
    const { self, options, token } = init;
    const { members, configuration } = this.#membership;
    // Clients see this id, so it is far too short to reveal the token.
    const clusterId = formatHash(hash48(token)).slice(-6);
    return mode.create({
      clusterId,
      self,
      members,
      options,
      ...configuration,
      store,
      rng: rng.fork('replica'),
    });
  }

  #applyEffects(effects: readonly Effect[]): void {
    const { shard, transport, requests } = this.#options;
    const traces: TraceEvent[] = [];
    const orders: ShutDownOrder[] = [];
    const replies: (Effect & { readonly type: 'reply' })[] = [];
    for (const effect of effects) {
      switch (effect.type) {
        case 'send':
          transport.send(effect.to, effect.lane, effect.message, shard);
          break;
        case 'reply':
          if (!requests.reply(effect.id, effect.outcome)) replies.push(effect);
          break;
        case 'trace':
          traces.push(effect.event);
          break;
        case 'shut-down':
          orders.push(effect);
          break;
        case 'timer':
          // `TurnLoop` has set it.
          break;
        default:
          unreachable(effect);
      }
    }

    if (traces.length > 0) this.#options.onTrace(traces);
    for (const order of orders) this.#options.onShutDown(order);
    // An operator's reply follows the traces on the same channel, so that the supervisor has all events by then.
    for (const { id, outcome } of replies) this.#operators.reply(id, outcome);
  }
}

interface OperatorRequest {
  readonly id: RequestId;
  readonly command: OperatorCommand;
  readonly answer: (outcome: Outcome) => void;
}

/** The commands of the operator that wait for a turn or for their outcome. Each is answered once. */
class OperatorQueue implements Source {
  readonly #waiting = new Fifo<OperatorRequest>();
  readonly #open = new Map<RequestId, OperatorRequest>();

  get waiting(): number {
    return this.#waiting.size;
  }

  add(id: RequestId, command: OperatorCommand, answer: (outcome: Outcome) => void): void {
    this.#waiting.push({ id, command, answer });
  }

  take({ now, wall }: Clock): TakenInput | null {
    const request = this.#waiting.shift();
    if (request === undefined) return null;
    this.#open.set(request.id, request);
    return { input: { type: 'operator', id: request.id, command: request.command, now, wall }, bytes: 0 };
  }

  /** Returns false when the request is not an operator's. */
  reply(id: RequestId, outcome: Outcome): boolean {
    const request = this.#open.get(id);
    if (request === undefined) return false;
    this.#open.delete(id);
    request.answer(outcome);
    return true;
  }

  stop(): void {
    for (const { answer } of this.#open.values()) answer({ type: 'unknown', code: 'node-stopping' });
    this.#open.clear();
    for (let request = this.#waiting.shift(); request !== undefined; request = this.#waiting.shift()) {
      request.answer({ type: 'refused', code: 'node-stopping' });
    }
  }
}
