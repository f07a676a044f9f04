/**
 * Feeds a replica its inputs in *turns*: batches that run in one transaction of the store (a group commit). A turn runs after the
 * event loop has polled the sockets. If 50 writes arrive in one poll, they share one commit, so a busier node has larger batches.
 *
 * Timers come last, or the replica could suspect a peer whose heartbeat waits in a socket. So a timer that fires only schedules a
 * turn, which takes messages first. After a pause of the process, one poll may not show all messages, because a connection must
 * be accepted before it is read. And one turn may not take them all. So late timers wait some more rounds of the event loop.
 */
import type { Effect, Input } from '../../replication/protocol.ts';
import type { Clock, TurnHost } from '../../replication/turn.ts';
import type { NodeClock } from './clock.ts';
import type { Source, TakenInput } from './source.ts';
import { NamedTimers } from './timers.ts';

/**
 * A turn takes no more inputs after the first of these limits. Usually that is the time. The other limits are high, so
 * that a busy node shares a commit, and each page that it writes, among as many inputs as possible.
 */
const turnLimits = { inputs: 1024, bytes: 1024 * 1024, ms: 5 };
/** If a timer is this late, the process did not run for a while. */
const gapMs = 250;
/** After such a gap timers wait for some rounds of the event loop: one accepts, one reads, and one is a reserve. */
const gapRounds = 3;
/** While turns end at their limits, timers wait longer, but at most this many rounds: the load may never end. */
const backlogRounds = 100;

export interface TurnLoopOptions {
  readonly host: TurnHost;
  readonly clock: NodeClock;
  /** The sources that are emptied before the others: the supervisor's commands, and control messages. */
  readonly first: readonly Source[];
  /** The other sources, which are served round-robin. */
  readonly rest: readonly Source[];
  /** Whether the open turn should end before this input. */
  prefersNewTurn?(input: Input): boolean;
  /** Called with the effects of each turn, in order. The loop itself sets the timers. */
  applyEffects(effects: readonly Effect[]): void;
}

export class TurnLoop {
  readonly #options: TurnLoopOptions;
  readonly #timers: NamedTimers;
  #scheduled = false;
  #stopped = false;
  #nextSource = 0;
  /** The number of rounds that late timers have waited; null when they need not wait. */
  #roundsWaited: number | null = null;
  /** The last turn did not take all inputs that had arrived. */
  #backlog = false;
  #longestMs = 0;
  /** The first input of the next turn. */
  #postponed: TakenInput | null = null;

  constructor(options: TurnLoopOptions) {
    this.#options = options;
    this.#timers = new NamedTimers(options.clock, () => this.wake());
  }

  start(): void {
    this.#applyEffects(this.#options.host.start(this.#readClock()));
  }

  /** Schedules a turn after the next poll of the sockets. */
  wake(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    setImmediate(() => this.#runTurn());
  }

  /** Call it when the rate of the clock has changed. */
  clockChanged(): void {
    this.#timers.rearm();
  }

  stop(): void {
    this.#stopped = true;
    this.#timers.clear();
  }

  /** Returns the duration of the longest turn since the last call. */
  takeLongestTurnMs(): number {
    const longest = this.#longestMs;
    this.#longestMs = 0;
    return longest;
  }

  #readClock(): Clock {
    const { clock } = this.#options;
    return { now: clock.now(), wall: clock.wall() };
  }

  #elapsedMs(since: Clock): number {
    return this.#options.clock.now() - since.now;
  }

  #runTurn(): void {
    this.#scheduled = false;
    if (this.#stopped) return;
    const at = this.#readClock();
    const timersDue = this.#areTimersDue(at.now);
    const hasWork = timersDue || this.#hasInput();
    if (hasWork) {
      this.#applyEffects(this.#options.host.turn(this.#takeInputs(at, timersDue), at));
      this.#longestMs = Math.max(this.#longestMs, this.#elapsedMs(at));
    }
    this.#backlog = hasWork && this.#hasInput();
    if (this.#roundsWaited !== null || this.#hasInput()) this.wake();
  }

  #hasInput(): boolean {
    const { first, rest } = this.#options;
    if (this.#postponed !== null) return true;
    return first.some((source) => source.waiting > 0) || rest.some((source) => source.waiting > 0);
  }

  /** Whether this turn takes the timers that are due. */
  #areTimersDue(now: number): boolean {
    const latenessMs = this.#timers.lateness(now);
    if (latenessMs === null) {
      this.#roundsWaited = null;
      return false;
    }
    if (this.#roundsWaited === null && latenessMs <= gapMs) return true;

    this.#roundsWaited = (this.#roundsWaited ?? 0) + 1;
    if (this.#roundsWaited < gapRounds) return false;
    if (this.#backlog && this.#roundsWaited < backlogRounds) return false;
    this.#roundsWaited = null;
    return true;
  }

  /** A generator, so that an input is taken only while the turn has time. All inputs of a turn get the same `now`. */
  *#takeInputs(at: Clock, timersDue: boolean): Generator<Input> {
    let inputs = 0;
    let bytes = 0;
    // A turn takes at least one input, even if its time is over.
    while (
      inputs === 0 ||
      (inputs < turnLimits.inputs && bytes < turnLimits.bytes && this.#elapsedMs(at) < turnLimits.ms)
    ) {
      const taken = this.#takeInput(at);
      if (taken === null) break;
      // It is postponed first, so that the input is not lost if the store throws in `prefersNewTurn`.
      this.#postponed = taken;
      if (inputs > 0 && this.#options.prefersNewTurn?.(taken.input) === true) break;
      this.#postponed = null;
      inputs += 1;
      bytes += taken.bytes;
      yield taken.input;
    }
    if (!timersDue) return;
    for (const name of this.#timers.takeDue(at.now)) yield { type: 'timer', name, ...at };
  }

  #takeInput(at: Clock): TakenInput | null {
    const { first, rest } = this.#options;
    if (this.#postponed !== null) return { ...this.#postponed, input: { ...this.#postponed.input, ...at } };
    for (const source of first) {
      const taken = source.take(at);
      if (taken !== null) return taken;
    }
    for (let tried = 0; tried < rest.length; tried += 1) {
      const source = rest[this.#nextSource % rest.length]!;
      this.#nextSource += 1;
      const taken = source.take(at);
      if (taken !== null) return taken;
    }
    return null;
  }

  #applyEffects(effects: readonly Effect[]): void {
    for (const effect of effects) if (effect.type === 'timer') this.#timers.set(effect.name, effect.at);
    this.#options.applyEffects(effects);
  }
}
