/**
 * One simulated node: a disk and, while the node runs, a process with the real replica.
 *
 * The process works in turns. A turn takes some inputs from the inbox, then the timers that are due, runs the replica
 * on them, and commits. Its effects (messages, replies, new timers) leave the node `commitMs` later. So a node that is
 * killed in between has a write on its disk, but has told nobody about it.
 */
import { sameConditions, type NodeConditions } from '../../faults/conditions.ts';
import type { ConditionHits } from '../../faults/machine.ts';
import { assert } from '../../lib/assert.ts';
import type { Rng } from '../../lib/rng.ts';
import type { Lane } from '../../replication/messages/message-class.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import type { Effect, Input, OperatorCommand, Replica, ReplicaStatus } from '../../replication/protocol.ts';
import type { Request, RequestId } from '../../replication/requests/request.ts';
import { TurnHost, type Clock } from '../../replication/turn.ts';
import type { MemoryStore } from './memory-store.ts';
import { SimDisk } from './disk.ts';
import { SimInbox, type Arrival } from './inbox.ts';
import { SimMachine } from './machine.ts';
import { drawMs, type Scheduler } from './scheduler.ts';
import { SimTimers } from './timers.ts';
import type { NodeHooks, NodeOptions } from './turn.ts';

/** After a longer pause, timers wait until the inbox is empty, so that no timeout ignores a message that has arrived. */
const drainAfterPauseMs = 250;

export class SimNode<S extends ReplicaStatus = ReplicaStatus> {
  readonly id: NodeId;
  state: 'down' | 'up' | 'paused' = 'down';
  status: S | null = null;
  readonly #options: NodeOptions;
  readonly #hooks: NodeHooks<S>;
  readonly #clock: Scheduler;
  readonly #machine: SimMachine;
  readonly #disk: SimDisk;
  readonly #rng: Rng;
  #host: TurnHost<S> | null = null;
  readonly #inbox = new SimInbox();
  /** What became due during a pause. */
  #deferred: (() => void)[] = [];
  readonly #timers: SimTimers;
  #isTurnScheduled = false;
  /** True from a turn until its effects have left the node. */
  #isCommitting = false;
  /** True after a long pause, until the inbox is empty. */
  #drainFirst = false;
  #pausedAt = 0;
  /** The monotonic clock of each process has a random zero. */
  #clockOrigin = 0;
  /** Grows at each start and each kill, so that the callbacks of a dead process do nothing. */
  #generation = 0;
  /** True while a wake-up is scheduled for a request that a rate limit holds back. */
  #waitsToServe = false;

  constructor(id: NodeId, options: NodeOptions, hooks: NodeHooks<S>, clock: Scheduler, rng: Rng) {
    this.id = id;
    this.#options = options;
    this.#hooks = hooks;
    this.#clock = clock;
    this.#rng = rng;
    this.#machine = new SimMachine(clock);
    this.#disk = new SimDisk(id, this.#machine, hooks.disk, rng);
    this.#timers = new SimTimers({
      now: () => this.#now(),
      timerMs: (ms) => this.#machine.clock.timerMs(ms),
      later: (ms, run) => this.#later(ms, run),
      wake: () => this.#wake(),
    });
  }

  /** The conditions that faults create for this node, whether it runs or not. */
  set conditions(conditions: NodeConditions) {
    if (sameConditions(conditions, this.conditions)) return;
    this.#machine.apply(conditions);
    this.#disk.conditionsChanged();
    this.#wake();
    this.#timers.rearm();
  }

  get conditions(): NodeConditions {
    return this.#machine.conditions;
  }

  /** How often the faults on this node had an effect, over all its processes. */
  get hits(): ConditionHits {
    return this.#machine.hits;
  }

  get disk(): DiskId {
    return this.#disk.id;
  }

  get store(): MemoryStore {
    return this.#disk.store;
  }

  /** The boot of the running process, or null. */
  get boot(): number | null {
    return this.state === 'down' ? null : this.store.local.get().boot;
  }

  /**
   * The number of the running process, or null. A new disk counts its boots from 1 again, but this number only grows.
   */
  get process(): number | null {
    return this.state === 'down' ? null : this.#generation;
  }

  /** The time until the node's own clock shows `at`, which is the time of a timer. */
  untilMs(at: number): number {
    return this.#machine.clock.timerMs(at - this.#now());
  }

  /** Why the replica could not be created, or null. */
  get failure(): string | null {
    return this.#host?.failure ?? null;
  }

  start(): void {
    assert(this.state === 'down', 'only a node that is down starts', { node: this.id });
    this.#disk.open();
    this.state = 'up';
    this.#generation += 1;
    this.#clockOrigin = this.#machine.clock.now() - this.#rng.below(1_000_000);
    const rng = this.#rng.fork(`boot ${this.#generation}`);
    const create = (): Replica<S> => this.#hooks.replica(this.id, this.store, rng);
    this.#host = new TurnHost({ store: this.store, create, accepted: this.#hooks.accepted });
    this.#finishTurn([], this.#host.start(this.#time()), null);
  }

  /** Ends the process. The network decides whether its last frames still arrive, which depends on what killed it. */
  kill(): void {
    assert(this.state !== 'down', 'only a running node dies', { node: this.id });
    this.state = 'down';
    this.#generation += 1;
    this.#host = null;
    this.status = null;
    this.#inbox.clear();
    this.#deferred = [];
    this.#timers.clear();
    this.#isTurnScheduled = false;
    this.#isCommitting = false;
    this.#waitsToServe = false;
    this.store.crash();
  }

  wipe(): void {
    assert(this.state === 'down', 'only a node that is down is wiped', { node: this.id });
    this.#disk.wipe();
  }

  /** Keeps a copy of the disk, whether the node runs or not. */
  save(): void {
    this.#disk.save();
  }

  get isSaved(): boolean {
    return this.#disk.isSaved;
  }

  restore(): void {
    assert(this.state === 'down', 'only a node that is down gets its copy back', { node: this.id });
    this.#disk.restore();
  }

  /** Called when the machine has died. Returns the number of commits that the disk lost. */
  loseUnsynced(): number {
    assert(this.state === 'down', 'only a node that is down loses what it wrote', { node: this.id });
    return this.#disk.loseUnsynced();
  }

  pause(): void {
    assert(this.state === 'up', 'only a running node is paused', { node: this.id });
    this.state = 'paused';
    this.#pausedAt = this.#clock.now;
  }

  /** After a long pause, everything that had arrived is stepped before any timer. */
  resume(): void {
    assert(this.state === 'paused', 'only a paused node resumes', { node: this.id });
    this.state = 'up';
    const isLong = this.#clock.now - this.#pausedAt > drainAfterPauseMs;
    if (isLong) this.#inbox.mark();
    // The rule for a long pause stays in force if a short pause follows soon.
    this.#drainFirst ||= isLong;
    for (const run of this.#deferred.splice(0)) run();
    this.#wake();
  }

  arrive(arrival: Arrival, lane: Lane | null = null): void {
    if (this.state === 'down') return;
    this.#inbox.push(arrival, lane, this.#machine.clock.now());
    this.#wake();
  }

  request(id: RequestId, request: Request): void {
    this.arrive({ type: 'request', id, request });
  }

  operate(id: RequestId, command: OperatorCommand): void {
    this.arrive({ type: 'operator', id, command });
  }

  /** Removes a request whose connection has closed. False: a turn has already taken it. */
  forget(id: RequestId): boolean {
    return this.#inbox.forget(id);
  }

  #time(): Clock {
    return { now: this.#now(), wall: this.#machine.clock.wall() };
  }

  #now(): number {
    return this.#machine.clock.now() - this.#clockOrigin;
  }

  /** Runs a callback after a delay, unless the process has died. A pause postpones it. */
  #later(delayMs: number, run: () => void): void {
    const generation = this.#generation;
    this.#clock.after(delayMs, () => {
      if (generation !== this.#generation) return;
      if (this.state === 'paused') this.#deferred.push(run);
      else run();
    });
  }

  /** Schedules a turn if there is work and no turn is under way. */
  #wake(): void {
    if (this.#isTurnScheduled || this.#isCommitting || this.state !== 'up') return;
    if (!this.#inbox.some((arrival) => this.#mayTake(arrival)) && this.#timers.due().length === 0) return;
    this.#isTurnScheduled = true;
    this.#later(drawMs(this.#rng, this.#options.dispatchMs), () => {
      this.#isTurnScheduled = false;
      this.#runTurn();
    });
  }

  /** A request waits until the machine can serve one more. */
  #mayTake({ type }: Arrival): boolean {
    if (type !== 'request' || this.#machine.isOpen()) return true;
    if (this.#waitsToServe) return false;
    this.#waitsToServe = true;
    this.#later(this.#machine.untilOpenMs(), () => {
      this.#waitsToServe = false;
      this.#wake();
    });
    return false;
  }

  #runTurn(): void {
    const host = this.#host;
    assert(host !== null, 'a running node has a host', { node: this.id });
    const time = this.#time();
    const taken = this.#takeInputs();
    if (taken.length === 0) return;

    const drawn: Input[] = [];
    const effects = host.turn(feedInputs(taken, time, drawn), time);
    // After an early failure, the inputs that were not read go back to the inbox. Timers do not, because the new
    // replica sets its own.
    const left = taken.slice(drawn.length).filter(({ type }) => type !== 'timer');
    this.#inbox.putBack(left, this.#machine.clock.now());
    this.#finishTurn(drawn, effects, this.status);
  }

  #takeInputs(): readonly Arrival[] {
    const [low, high] = this.#options.batch;
    const size = this.#rng.between(low, high);
    const { arrivals, all } = this.#inbox.take(
      size,
      (arrival) => this.#mayTake(arrival),
      ({ type }, at) => (type === 'request' ? this.#machine.serve(at) : undefined),
    );
    if (this.#drainFirst && !all) return arrivals;
    this.#inbox.unmark((arrival) => this.#mayTake(arrival));
    this.#drainFirst = false;
    const due = this.#timers.takeDue();
    return [...arrivals, ...due.map((name) => ({ type: 'timer', name }) as const)];
  }

  #finishTurn(inputs: readonly Input[], effects: readonly Effect[], before: S | null): void {
    const failed = effects.some((effect) => effect.type === 'trace' && effect.event.name === 'recovered');
    this.status = this.#host?.replica?.status() ?? null;
    this.#isCommitting = true;
    const leftOfPause = this.#inbox.marked;
    this.#hooks.turned({ node: this, inputs, effects, before, after: this.status, failed, leftOfPause });

    const slowMs = this.store.wrote() ? this.conditions.diskSlowMs : 0;
    if (slowMs > 0) {
      this.#machine.hit('diskSlowMs', 'commits');
      this.#machine.hit('diskSlowMs', 'waitMs', slowMs);
    }
    this.#later(drawMs(this.#rng, this.#options.commitMs) + slowMs, () => {
      this.#isCommitting = false;
      for (const effect of effects) this.#carryOut(effect);
      this.#wake();
    });
  }

  #carryOut(effect: Effect): void {
    if (effect.type === 'send') {
      const sender = { node: this.id, disk: this.disk, boot: this.store.local.get().boot };
      this.#hooks.send(sender, effect);
    } else if (effect.type === 'reply') this.#hooks.reply(this.id, effect.id, effect.outcome);
    else if (effect.type === 'timer') this.#timers.set(effect.name, effect.at);
    else if (effect.type === 'shut-down') this.#hooks.shutDown(effect);
  }
}

/** Gives the turn its inputs one by one, and notes in `drawn` those that it has read. */
function* feedInputs(arrivals: readonly Arrival[], time: Clock, drawn: Input[]): Generator<Input> {
  for (const arrival of arrivals) {
    const input: Input = { ...arrival, ...time };
    drawn.push(input);
    yield input;
  }
}
