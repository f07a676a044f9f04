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

/**
 * Runs turns. A turn is one transaction over several inputs, and its effects are carried out only after the commit.
 * The node process and the simulator both run their replicas through this class, so that what the simulator proves
 * holds for a cluster too. After a failed turn, the host recovers in place: it rolls back, drops the turn's effects,
 * answers the open requests, and creates the replica again from the disk. Requests of the failed turn are refused if
 * it failed before the commit. If the commit itself threw, their outcome is unknown. The outcome of older open
 * requests is always unknown.
 */
export class TurnHost<S extends ReplicaStatus = ReplicaStatus> {
  readonly #store: HostStore;
  readonly #create: () => Replica<S>;
  readonly #accepted: Accepted;
  readonly #open = new Set<RequestId>();
  readonly #timers = new Set<string>();
  #replica: Replica<S> | null = null;
  #failure: string | null = null;

  constructor(options: TurnHostOptions<S>) {
    this.#store = options.store;
    this.#create = options.create;
    this.#accepted = options.accepted;
  }

  /** Why no replica runs, if recovery itself failed. The next turn tries again, after `retryMs` at the latest. */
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
   * Returns the effects in the order of the steps, and the host must carry them out in this order. `inputs` is read
   * one step at a time, so that the host may end a turn by its clock. Inputs that were not read when a turn fails stay
   * with the host.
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
      else if (effect.type !== 'timer') continue;
      else if (effect.at === null) this.#timers.delete(effect.name);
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
