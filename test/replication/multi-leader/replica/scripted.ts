import { createRng } from '../../../../src/lib/rng.ts';
import type { EventName } from '../../../../src/replication/events/event.ts';
import { firstLayout, type Layout, type NodeRegions } from '../../../../src/replication/layout.ts';
import type { Change, KeyVersion } from '../../../../src/replication/multi-leader/data/change.ts';
import type { ConflictHandler } from '../../../../src/replication/multi-leader/data/tools.ts';
import { yjsText } from '../../../../src/replication/multi-leader/data/yjs-text.ts';
import type {
  Have,
  MultiLeaderMessage,
  StatePart,
  StreamSequence,
  StreamWish,
} from '../../../../src/replication/multi-leader/message.ts';
import { runnableMultiLeader } from '../../../../src/replication/multi-leader/runnable.ts';
import type { MultiLeaderStatus } from '../../../../src/replication/multi-leader/status.ts';
import { diskOf, type NodeId } from '../../../../src/replication/node-id.ts';
import type { Effect, ModeOptions, OperatorCommand } from '../../../../src/replication/protocol.ts';
import type { Op, Outcome, Request } from '../../../../src/replication/requests/request.ts';
import { TurnHost } from '../../../../src/replication/turn.ts';
import type { Arrival } from '../../../../src/verify/sim/inbox.ts';
import { createMemoryStore, type MemoryStore } from '../../../../src/verify/sim/memory-store.ts';
import { clockOf, originOf } from '../changes.ts';

interface Setup {
  readonly nodes?: readonly NodeId[];
  readonly regions?: NodeRegions;
  readonly handler?: ConflictHandler;
  readonly store?: MemoryStore;
}

/**
 * The replica of n1 alone. The test plays all other nodes, and sets the clock, which begins at 0. Unless `regions` says
 * otherwise, each node is a region of its own, so n1 leads from the start.
 */
export class ScriptedReplica {
  readonly store: MemoryStore;
  /** The outcomes of clients' requests, in the order of the requests. Null: the request waits. */
  readonly outcomes: (Outcome | null)[] = [];
  readonly #host: TurnHost<MultiLeaderStatus>;
  readonly #timers = new Map<string, number | null>();
  readonly #lastHave = new Map<NodeId, Have>();
  /** The number of the next message of each stream to n1. */
  readonly #nextSeq = new Map<string, number>();
  #effects: Effect[] = [];
  #options: ModeOptions;
  #layout: Layout;
  #now = 0;

  constructor(options: ModeOptions = {}, setup: Setup = {}) {
    const {
      nodes = ['n1', 'n2', 'n3'],
      regions,
      handler = null,
      store = createMemoryStore(diskOf('n1')),
    } = setup;
    const layout = firstLayout(nodes, regions);
    const boot = { self: 'n1', members: nodes, options, layout, store, rng: createRng(1) };
    this.store = store;
    this.#options = options;
    this.#layout = layout;
    this.#host = new TurnHost({
      store,
      accepted: runnableMultiLeader.accepted,
      create: () => runnableMultiLeader.create({ ...boot, tools: { text: yjsText, handler } }),
    });
    this.#carryOut(this.#host.start({ now: 0, wall: 0 }));
  }

  get status(): MultiLeaderStatus {
    return this.#host.replica!.status();
  }

  /** Moves the clock to `ms`, and lets the replica do its regular work. */
  tickAt(ms: number): void {
    this.#now = ms;
    this.#timers.set('tick', ms);
    this.#carryOut([]);
  }

  /** The requests share a turn. */
  askAtOnce(...requests: readonly Request[]): readonly (Outcome | null)[] {
    const first = this.outcomes.length;
    this.outcomes.push(...requests.map(() => null));
    this.#turn(requests.map((request, i) => ({ type: 'request', id: first + i + 1, request })));
    return this.outcomes.slice(first);
  }

  ask(op: Op, parts: Omit<Request, 'op'> = {}): Outcome | null {
    return this.askAtOnce({ op, ...parts })[0]!;
  }

  put(key: string, value = 'v', parts: Omit<Request, 'op'> = {}): Outcome | null {
    return this.ask({ kind: 'put', key, value }, parts);
  }

  /** All values of a key. */
  read(key = 'x'): readonly (string | null)[] {
    const { result } = this.ask({ kind: 'get', key }) as Extract<Outcome, { type: 'ok' }>;
    if (result.kind === 'siblings') return result.values;
    return result.kind === 'value' && result.value !== null ? [result.value] : [];
  }

  operate(command: OperatorCommand): void {
    this.#turn([{ type: 'operator', id: -1, command }]);
  }

  set(changes: ModeOptions, number = this.#layout.number + 1): void {
    this.#options = { ...this.#options, ...changes };
    this.#layout = { ...this.#layout, number };
    this.operate({ kind: 'configure', options: this.#options, layout: this.#layout });
  }

  fillDisk(isFull = true): void {
    this.store.setFull(isFull ? () => {} : null);
  }

  receive(from: NodeId, message: MultiLeaderMessage, boot = 1): void {
    this.#turn([{ type: 'message', from, disk: diskOf(from), boot, message }]);
  }

  /** The leader `from` says which changes it has. */
  hear(from: NodeId, have = '', more: Partial<Have> = {}, boot = 1): void {
    const usual = { actor: originOf(from), life: from, sentAt: this.#now, wish: null };
    this.receive(from, { class: 'have', ...usual, have: clockOf(have), ...more }, boot);
  }

  /** As `hear`, and `from` asks for a stream. */
  subscribe(from: NodeId, have = '', more: Partial<StreamWish> = {}): void {
    const { life } = this.#lastHave.get(from)!;
    this.hear(from, have, { wish: { stream: 'first', life, origins: [], state: null, ...more } });
  }

  /** The stream for which n1 has last asked this leader. */
  wishTo(node: NodeId): StreamWish {
    return this.#lastHave.get(node)!.wish!;
  }

  /** Sends changes as the next message of that stream. */
  stream(from: NodeId, ...changes: readonly Change[]): void {
    this.receive(from, { class: 'changes', place: this.#takePlace(from), changes });
  }

  /** Sends a part of a state as the next message of that stream. */
  streamState(
    from: NodeId,
    have: string,
    keys: Record<string, KeyVersion>,
    more: Partial<StatePart> = {},
  ): void {
    const rows = Object.entries(keys).map(
      ([key, one]) => [key, JSON.stringify({ versions: [one] })] as const,
    );
    const whole = { id: 'state', part: 0, parts: 1, stamp: 1, have: clockOf(have), rows };
    this.receive(from, { class: 'state', place: this.#takePlace(from), ...whole, ...more });
  }

  /** Sends changes outside of any stream. */
  deliver(...changes: readonly Change[]): void {
    this.receive('n2', { class: 'changes', place: null, changes });
  }

  /** The messages of a class since the last call for it. */
  takeSent<Class extends MultiLeaderMessage['class']>(name: Class) {
    return this.#take((one) => one.type === 'send' && one.message.class === name).map((one) => {
      const { to, message } = one as Extract<Effect, { type: 'send' }>;
      return { to, ...(message as Extract<MultiLeaderMessage, { class: Class }>) };
    });
  }

  /** The fields of the events with this name since the last call for it. */
  takeEvents(name: EventName): readonly object[] {
    return this.#take((one) => one.type === 'trace' && one.event.name === name).map(
      (one) => (one as Extract<Effect, { type: 'trace' }>).event.fields,
    );
  }

  #take(matches: (effect: Effect) => boolean): readonly Effect[] {
    const taken = this.#effects.filter(matches);
    this.#effects = this.#effects.filter((one) => !matches(one));
    return taken;
  }

  #takePlace(from: NodeId): StreamSequence {
    const { stream } = this.wishTo(from);
    const seq = this.#nextSeq.get(stream) ?? 0;
    this.#nextSeq.set(stream, seq + 1);
    return { stream, start: 1, seq };
  }

  #turn(arrivals: readonly Arrival[]): void {
    const clock = { now: this.#now, wall: this.#now };
    this.#carryOut(
      this.#host.turn(
        arrivals.map((one) => ({ ...one, ...clock })),
        clock,
      ),
    );
  }

  #carryOut(effects: readonly Effect[]): void {
    this.#effects.push(...effects);
    for (const effect of effects) {
      if (effect.type === 'timer') this.#timers.set(effect.name, effect.at);
      if (effect.type === 'reply' && effect.id === 0) throw new Error('an answer to no request');
      if (effect.type === 'reply' && effect.id > 0) this.outcomes[effect.id - 1] = effect.outcome;
      if (effect.type === 'send' && effect.message.class === 'have')
        this.#lastHave.set(effect.to, effect.message as Have);
    }
    const [failure] = this.takeEvents('recovered');
    if (failure !== undefined) throw new Error(`a turn failed: ${JSON.stringify(failure)}`);

    const [due] = [...this.#timers].find(([, at]) => at !== null && at <= this.#now) ?? [];
    if (due === undefined) return;
    this.#timers.delete(due);
    this.#turn([{ type: 'timer', name: due }]);
  }
}
