/**
 * Runs a replica in *turns*. A turn steps several inputs in one transaction, and returns their effects (messages, replies)
 * only after the commit. The node process and the simulator both use this class, so what the simulator proves holds for a cluster.
 *
 * If a turn fails, its effects are dropped, and the replica is created again from the disk, because its memory was ahead of it:
 *
 *     a request of the turn, which failed before the commit   refused: turn-failed (it did not happen)
 *     a request of the turn, whose commit threw               unknown: turn-failed
 *     an older request that still waits for its reply         unknown: recovered
 */
import { assert, InvariantError } from '../lib/assert.ts';
import { refuseUnaccepted, type Accepted } from './requests/accepted.ts';
import type { Effect, Input, Replica, ReplicaStatus } from './protocol.ts';
import type { RequestId } from './requests/request.ts';
import type { HostStore } from './store/store.ts';
import { messageOf } from '../lib/text.ts';

export interface TurnHostOptions<S extends ReplicaStatus = ReplicaStatus> {
  readonly store: HostStore;
  /** Creates the replica from the store: at boot, and again after a failed turn. */
  create(): Replica<S>;
  /** Other requests are refused, and the replica does not see them. */
  readonly accepted: Accepted;
}

/** How far a turn had come when it failed. Only before the commit is it certain that its requests did not happen. */
type Phase = 'step' | 'commit' | 'appended';

/** The host's own timer. Without a replica no other timer is set, so a node that gets no message would never try again. */
const retryTimer = 'retry-recovery';
const retryMs = 1000;

export interface Clock {
  readonly now: number;
  readonly wall: number;
}

export class TurnHost<S extends ReplicaStatus = ReplicaStatus> {
  readonly #store: HostStore;
  readonly #create: () => Replica<S>;
  readonly #accepted: Accepted;
  /** The requests of earlier turns that have no reply yet. */
  readonly #open = new Set<RequestId>();
  readonly #timers = new Set<string>();
  #replica: Replica<S> | null = null;
  #failure: string | null = null;

  constructor(options: TurnHostOptions<S>) {
    this.#store = options.store;
    this.#create = options.create;
    this.#accepted = options.accepted;
  }

  /**
   * Why no replica runs, if recovery itself failed, as on a full disk. The next turn tries again, after `retryMs` at the
   * latest. A failed attempt causes no event.
   */
  get failure(): string | null {
    return this.#failure;
  }

  /** Null while recovery fails. */
  get replica(): Replica<S> | null {
    return this.#replica;
  }

  start(clock: Clock): readonly Effect[] {
    assert(this.#replica === null, 'a host starts once');
    return this.#restart(clock);
  }

  /**
   * Returns the effects in the order of the steps, and the caller must carry them out in this order. Queues keep only the
   * latest ack, so an older one must not overtake it. And entries that were read from the log must go before new ones.
   *
   * `inputs` is read one step at a time, so that the caller may end a turn by its clock. Inputs that were not read when a
   * turn fails stay with the caller.
   */
  turn(inputs: Iterable<Input>, clock: Clock): readonly Effect[] {
    const before: Effect[] = [];
    if (this.#replica === null) {
      before.push(...this.#restart(clock));
      if (this.#replica === null) return [...before, ...this.#refuseRequests(inputs)];
    }
    return [...before, ...this.#runTurn(this.#replica, inputs, clock)];
  }

  #runTurn(replica: Replica, inputs: Iterable<Input>, clock: Clock): readonly Effect[] {
    const effects: Effect[] = [];
    const requests: RequestId[] = [];
    let phase: Phase = 'step';
    try {
      this.#store.begin();
      for (const input of inputs) {
        if (input.type === 'timer' && input.name === retryTimer) continue;
        if (isRequest(input)) requests.push(input.id);
        const outcome = input.type === 'request' ? refuseUnaccepted(this.#accepted, input.request) : null;
        if (input.type === 'request' && outcome !== null)
          effects.push({ type: 'reply', id: input.id, outcome });
        else effects.push(...replica.step(input));
      }
      replica.finishTurn?.();

      phase = 'commit';
      const entries = this.#store.commit();

      // Only after the commit may the replica send its new entries, and reply to the requests that waited for them.
      phase = 'appended';
      if (entries.length > 0) effects.push(...replica.step({ type: 'appended', entries, ...clock }));
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      if (phase === 'step') this.#store.rollback();
      return this.#recover(requests, phase, messageOf(error), clock);
    }
    for (const id of requests) this.#open.add(id);
    this.#trackOpen(effects);
    return replica.bundle?.(effects) ?? effects;
  }

  #trackOpen(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.type === 'reply') this.#open.delete(effect.id);
      if (effect.type !== 'timer') continue;
      if (effect.at === null) this.#timers.delete(effect.name);
      else this.#timers.add(effect.name);
    }
  }

  #recover(requests: readonly RequestId[], phase: Phase, reason: string, clock: Clock): readonly Effect[] {
    const effects: Effect[] = [];
    for (const id of this.#open) {
      effects.push({ type: 'reply', id, outcome: { type: 'unknown', code: 'recovered' } });
    }
    for (const id of requests) {
      const outcome =
        phase === 'step'
          ? ({ type: 'refused', code: 'turn-failed', detail: reason } as const)
          : ({ type: 'unknown', code: 'turn-failed' } as const);
      effects.push({ type: 'reply', id, outcome });
    }
    this.#open.clear();
    effects.push({ type: 'trace', event: { name: 'recovered', fields: { reason } } });
    return [...effects, ...this.#restart(clock)];
  }

  #restart(clock: Clock): readonly Effect[] {
    const cleared = [...this.#timers].map((name) => ({ type: 'timer', name, at: null }) as const);
    this.#timers.clear();
    this.#replica = null;
    try {
      this.#store.recover();
      const replica = this.#create();
      this.#store.begin();
      const effects: Effect[] = [...cleared, ...replica.step({ type: 'start', ...clock })];
      replica.finishTurn?.();
      const entries = this.#store.commit();
      if (entries.length > 0) effects.push(...replica.step({ type: 'appended', entries, ...clock }));
      this.#replica = replica;
      this.#failure = null;
      this.#trackOpen(effects);
      return effects;
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      this.#store.rollback();
      this.#failure = messageOf(error);
      this.#timers.add(retryTimer);
      return [...cleared, { type: 'timer', name: retryTimer, at: clock.now + retryMs }];
    }
  }

  #refuseRequests(inputs: Iterable<Input>): readonly Effect[] {
    const detail = this.#failure ?? 'recovery failed';
    const effects: Effect[] = [];
    for (const input of inputs) {
      if (!isRequest(input)) continue;
      effects.push({
        type: 'reply',
        id: input.id,
        outcome: { type: 'refused', code: 'turn-failed', detail },
      });
    }
    return effects;
  }
}

function isRequest(input: Input): input is Extract<Input, { type: 'request' | 'operator' }> {
  return input.type === 'request' || input.type === 'operator';
}
