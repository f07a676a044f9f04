import { createRng, type Rng } from '../../../../src/lib/rng.ts';
import type { EntryBody } from '../../../../src/replication/log/entry.ts';
import { formatPosition, parseEpoch, parsePosition } from '../../../../src/replication/log/position.ts';
import {
  diskOf,
  incarnationOf,
  nodeOfDisk,
  parseDisk,
  type NodeId,
} from '../../../../src/replication/node-id.ts';
import type { Effect, Input, ModeOptions, OperatorCommand } from '../../../../src/replication/protocol.ts';
import { runnableModes } from '../../../../src/replication/replicas.ts';
import type { Outcome, Request } from '../../../../src/replication/requests/request.ts';
import type { SingleLeaderMessage } from '../../../../src/replication/single-leader/message.ts';
import { singleLeader } from '../../../../src/replication/single-leader/mode.ts';
import type { SingleLeaderStatus } from '../../../../src/replication/single-leader/status.ts';
import type { SqlResult } from '../../../../src/replication/sql/tables.ts';
import type { State } from '../../../../src/replication/store/store.ts';
import { TurnHost } from '../../../../src/replication/turn.ts';
import { createMemoryStore, type MemoryStore } from '../../../../src/verify/sim/memory-store.ts';

type Untimed<T> = T extends unknown ? Omit<T, 'now' | 'wall'> : never;
type Class = SingleLeaderMessage['class'];
type MessageOf<C extends Class> = Extract<SingleLeaderMessage, { class: C }>;

/** Returns the answer to a request, or undefined while there is none. */
type Answer = () => Outcome | undefined;

/** A timer, or a message on its way. */
interface Due {
  readonly node: NodeId;
  readonly atMs: number;
  readonly input: Untimed<Input>;
}

/** `*` stands for every node, and an empty list for every class of messages. */
interface SlowLink {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly classes: readonly Class[];
  readonly ms: number;
}

export const at = (text: string) => parsePosition(text)!;
export const epoch = (text: string) => parseEpoch(text)!;
export const put = (key = 'x', value = '1'): Request => ({ op: { kind: 'put', key, value } });
export const get = (key = 'x'): Request => ({ op: { kind: 'get', key } });
export const sql = (text = 'A'): Request => ({ op: { kind: 'sql', sql: text } });

export function copies(position: string, count: number, timeoutMs = 50): Request {
  return { op: { kind: 'copies', at: at(position), count, timeoutMs } };
}

/** For each answer `ok`, `waiting`, or the code of its failure. */
export function codes(...answers: readonly Answer[]): string {
  const outcomes = answers.map((answer) => answer());
  return outcomes.map((one) => (one?.type === 'ok' ? 'ok' : (one?.code ?? 'waiting'))).join(' ');
}

/**
 * Replicas with disks in memory and a clock that only `run` moves, so that a test can expect exact times.
 *
 * At the time 0, n1 leads the epoch `1@n1`, and every log has its start and its settings. So the first write is `1@n1/3`.
 * Heartbeats follow at 100, 200, … ms. The election timeout is 1 s and has no random part, and messages take no time.
 * Of timers that are due together, that of the lowest node fires first. A turn that fails throws.
 *
 * A disk in memory has no tables, so a leader only notes SQL in `ran` and logs it as `sqlBody`, which followers cannot apply.
 */
export class Replicas {
  /** The calls that the store of n1 got, such as `draft A`, `sql A` and `put`. */
  readonly ran: string[] = [];
  sqlBody: EntryBody = { kind: 'statement', sql: 'DROP TABLE users' };
  sqlResult: SqlResult = { kind: 'sql', statements: [], warnings: [] };
  readonly #options: ModeOptions;
  readonly #stores = new Map<NodeId, MemoryStore>();
  readonly #hosts = new Map<NodeId, TurnHost<SingleLeaderStatus>>();
  readonly #timers = new Map<string, Due>();
  readonly #outcomes = new Map<number, Outcome>();
  readonly #lastSent = new Map<string, SingleLeaderMessage>();
  #members: readonly NodeId[];
  #links: SlowLink[] = [];
  #travelling: Due[] = [];
  #sent: { route: string; atMs: number; message: SingleLeaderMessage }[] = [];
  #events: { atMs: number; node: NodeId; name: string; fields: object }[] = [];
  #now = 0;
  #lastId = 0;

  constructor(options: ModeOptions = {}, count = 3) {
    this.#options = { 'election-timeout': '1s', ...options };
    this.#members = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    for (const node of this.#members) this.start(node);
    const imposedVoters = this.#members.map((node) => diskOf(node));
    this.command('n1', { kind: 'promote', epoch: epoch('1@n1'), imposedVoters });
  }

  /** Boots the node from its disk. A node that runs is restarted. */
  start(self: NodeId): void {
    this.stop(self);
    if (!this.#stores.has(self)) this.#stores.set(self, this.#createStore(self, 1));
    const store = this.store(self);
    store.crash();
    store.reopen();
    const boot = { self, members: this.#members, options: this.#options, store, rng: withoutJitter(self) };
    const { accepted } = singleLeader;
    const host = new TurnHost({ store, create: () => runnableModes['single-leader'].create(boot), accepted });
    this.#hosts.set(self, host);
    this.#carryOut(self, host.start({ now: this.#now, wall: this.#now }));
    this.#settle();
  }

  stop(...nodes: readonly NodeId[]): void {
    for (const node of nodes) this.#hosts.delete(node);
    for (const [key, { node }] of this.#timers) if (nodes.includes(node)) this.#timers.delete(key);
  }

  /** Boots the node from a new, empty disk. */
  wipe(node: NodeId): void {
    this.#stores.set(node, this.#createStore(node, incarnationOf(this.store(node).local.get().disk) + 1));
    this.start(node);
  }

  /** Starts the nodes that are new, and tells all running ones which members the cluster should have. */
  setMembers(...nodes: readonly NodeId[]): void {
    this.#members = nodes;
    for (const node of nodes) if (!this.#stores.has(node)) this.start(node);
    for (const node of this.#hosts.keys()) this.command(node, { kind: 'members', nodes });
  }

  setDiskFull(node: NodeId, isFull = true): void {
    this.store(node).setFull(isFull ? () => undefined : null);
  }

  delay(from: NodeId, to: NodeId, ms: number, ...classes: readonly Class[]): void {
    this.#links.push({ from, to, classes, ms });
  }

  /** The messages are lost, but `sent` and `last` still show them. */
  cut(from: NodeId, to: NodeId, ...classes: readonly Class[]): void {
    this.delay(from, to, Number.POSITIVE_INFINITY, ...classes);
  }

  isolate(node: NodeId): void {
    this.cut(node, '*');
    this.cut('*', node);
  }

  heal(): void {
    this.#links = [];
  }

  run(ms: number): void {
    this.runTo(this.#now + ms);
  }

  runTo(endMs: number): void {
    for (let next = this.#takeDue(endMs); next !== undefined; next = this.#takeDue(endMs)) {
      this.#now = Math.max(this.#now, next.atMs);
      this.#step(next.node, [next.input]);
    }
    this.#now = endMs;
  }

  /** Moves the clock and fires no timer, as if all processes were paused. */
  pause(ms: number): void {
    this.#now += ms;
  }

  /** Gives the inputs to a node in one transaction. */
  turn(node: NodeId, ...inputs: readonly Untimed<Input>[]): void {
    this.#step(node, inputs);
    this.#settle();
  }

  /** `from` names a disk, such as `n2` or `n2.2`. */
  message(from: string, message: SingleLeaderMessage): Untimed<Input> {
    const disk = parseDisk(from)!;
    const node = nodeOfDisk(disk);
    return {
      type: 'message',
      from: node,
      disk,
      boot: this.#stores.get(node)?.local.get().boot ?? 1,
      message,
    };
  }

  /** The messages pass any cut, and arrive in one turn. */
  deliver(from: string, to: NodeId, ...messages: readonly SingleLeaderMessage[]): void {
    this.turn(to, ...messages.map((message) => this.message(from, message)));
  }

  /** Several requests arrive in one turn. The answer is that of the last one. */
  request(node: NodeId, ...requests: readonly Request[]): Answer {
    this.turn(
      node,
      ...requests.map((request) => ({ type: 'request', id: (this.#lastId += 1), request }) as const),
    );
    return this.#answerToLast();
  }

  /** The code of the answer that the request gets without waiting. */
  ask(node: NodeId, request: Request): string {
    return codes(this.request(node, request));
  }

  /** For a command whose answer may come later. */
  order(node: NodeId, command: OperatorCommand): Answer {
    this.turn(node, { type: 'operator', id: (this.#lastId += 1), command });
    return this.#answerToLast();
  }

  command(node: NodeId, command: OperatorCommand): Outcome | undefined {
    return this.order(node, command)();
  }

  promote(node: NodeId, number: number): Outcome | undefined {
    return this.command(node, {
      kind: 'promote',
      epoch: { number, disk: this.store(node).local.get().disk },
    });
  }

  set(settings: ModeOptions, leader: NodeId = 'n1'): Outcome | undefined {
    return this.command(leader, { kind: 'set', settings });
  }

  status(node: NodeId): SingleLeaderStatus {
    return this.#hosts.get(node)!.replica!.status();
  }

  store(node: NodeId): MemoryStore {
    return this.#stores.get(node)!;
  }

  /** Where the log of the node ends, such as `1@n1/3`. */
  end(node: NodeId): string {
    return formatPosition(this.store(node).log.last());
  }

  /** The events with these names, such as `1000 n2 suspected node=n1 epoch=1@n1`. An order to shut down is one too. */
  events(...names: readonly string[]): string[] {
    return this.#events
      .filter(({ name }) => names.includes(name))
      .map(({ atMs, node, name, fields }) =>
        [atMs, node, name, ...Object.entries(fields).map(([key, value]) => `${key}=${value}`)].join(' '),
      );
  }

  sent<C extends Class>(from: NodeId, to: NodeId, kind: C): (MessageOf<C> & { atMs: number })[] {
    const wanted = `${from} ${to} ${kind}`;
    return this.#sent
      .filter(({ route }) => route === wanted)
      .map(({ atMs, message }) => ({ ...(message as MessageOf<C>), atMs }));
  }

  sentAt(from: NodeId, to: NodeId, kind: Class): number[] {
    return this.sent(from, to, kind).map(({ atMs }) => atMs);
  }

  last<C extends Class>(from: NodeId, to: NodeId, kind: C): MessageOf<C> {
    return this.#lastSent.get(`${from} ${to} ${kind}`) as MessageOf<C>;
  }

  /** From now on, `events` and `sent` show only what is new. */
  forget(): void {
    this.#sent = [];
    this.#events = [];
  }

  #answerToLast(): Answer {
    const id = this.#lastId;
    return () => this.#outcomes.get(id);
  }

  /** Delivers the messages that take no time, and those that they cause. */
  #settle(): void {
    while ((this.#travelling[0]?.atMs ?? Number.POSITIVE_INFINITY) <= this.#now) {
      const { node, input } = this.#travelling.shift()!;
      this.#step(node, [input]);
    }
  }

  /** A message goes before a timer of the same time. */
  #takeDue(endMs: number): Due | undefined {
    const [timer] = [...this.#timers].toSorted(
      ([a, one], [b, other]) => one.atMs - other.atMs || (a < b ? -1 : 1),
    );
    const timerMs = Math.max(this.#now, timer?.[1].atMs ?? Number.POSITIVE_INFINITY);
    const [message] = this.#travelling;
    if (message !== undefined && message.atMs <= Math.min(timerMs, endMs)) return this.#travelling.shift();
    if (timer === undefined || timerMs > endMs) return undefined;
    this.#timers.delete(timer[0]);
    return timer[1];
  }

  #step(node: NodeId, inputs: readonly Untimed<Input>[]): void {
    const clock = { now: this.#now, wall: this.#now };
    const timed = inputs.map((input) => Object.assign({}, input, clock));
    this.#carryOut(node, this.#hosts.get(node)?.turn(timed, clock) ?? []);
  }

  #carryOut(node: NodeId, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.type === 'reply') {
        if (this.#outcomes.has(effect.id)) throw new Error(`${node} has answered a request twice`);
        this.#outcomes.set(effect.id, effect.outcome);
      } else if (effect.type === 'send') {
        this.#send(node, effect.to, effect.message as SingleLeaderMessage);
      } else if (effect.type === 'timer') {
        const { name, at: atMs } = effect;
        if (atMs === null) this.#timers.delete(`${node} ${name}`);
        else this.#timers.set(`${node} ${name}`, { node, atMs, input: { type: 'timer', name } });
      } else if (effect.type === 'shut-down') {
        const fields = { node: effect.node, afterMs: effect.afterMs };
        this.#events.push({ atMs: this.#now, node, name: effect.type, fields });
      } else {
        const { name, fields } = effect.event;
        if (name === 'recovered') throw new Error(`a turn of ${node} has failed: ${JSON.stringify(fields)}`);
        this.#events.push({ atMs: this.#now, node, name, fields });
      }
    }
  }

  #send(from: NodeId, to: NodeId, message: SingleLeaderMessage): void {
    const route = `${from} ${to} ${message.class}`;
    this.#sent.push({ route, atMs: this.#now, message });
    this.#lastSent.set(route, message);

    let atMs = this.#now;
    for (const link of this.#links) {
      const isOnLink = ['*', from].includes(link.from) && ['*', to].includes(link.to);
      if (isOnLink && (link.classes.length === 0 || link.classes.includes(message.class))) atMs += link.ms;
    }
    if (atMs === Number.POSITIVE_INFINITY) return;

    const { disk, boot } = this.store(from).local.get();
    this.#travelling.push({ node: to, atMs, input: { type: 'message', from, disk, boot, message } });
    this.#travelling = this.#travelling.toSorted((a, b) => a.atMs - b.atMs);
  }

  #createStore(node: NodeId, incarnation: number): MemoryStore {
    const { log } = this.#options;
    const store = createMemoryStore(
      diskOf(node, incarnation),
      log === 'statement' || log === 'trigger' ? log : 'logical',
    );
    if (node !== 'n1') return store;
    const execute: State['execute'] = (op) => {
      this.ran.push(op.kind === 'sql' ? `${op.draft === undefined ? 'sql' : 'commit'} ${op.sql}` : op.kind);
      if (op.kind !== 'sql') return store.state.execute(op);
      // The store accepts an entry only for a change that it has made.
      store.state.execute({ kind: 'put', key: 'sql', value: op.sql });
      return { ok: true, result: this.sqlResult, body: this.sqlBody };
    };
    const draft: State['draft'] = ({ sql: text }) => {
      this.ran.push(`draft ${text}`);
      if (text === 'wrong') return { ok: false, code: 'sql-error', detail: 'syntax error' };
      return { ok: true, draft: { schema: 0, changes: [], result: this.sqlResult } };
    };
    return { ...store, state: { ...store.state, execute, draft } };
  }
}

/** The random part of a timeout is 0. The rounds of polls are drawn from a far larger range, and stay random. */
function withoutJitter(seed: string): Rng {
  const rng = createRng(seed);
  return { ...rng, below: (n) => (n < 1e6 ? 0 : rng.below(n)) };
}
