import { createRng } from '../../../src/lib/rng.ts';
import { leaderless } from '../../../src/replication/leaderless/mode.ts';
import { firstLayout, type Layout } from '../../../src/replication/layout.ts';
import { Ring } from '../../../src/replication/leaderless/ring.ts';
import { leaderlessSettings } from '../../../src/replication/leaderless/settings.ts';
import type { LeaderlessMessage } from '../../../src/replication/leaderless/message.ts';
import type { LeaderlessStatus, RepairRound } from '../../../src/replication/leaderless/status.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { Effect, Input, ModeOptions } from '../../../src/replication/protocol.ts';
import type { Outcome, Request } from '../../../src/replication/requests/request.ts';
import { TurnHost } from '../../../src/replication/turn.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { runnableModes } from '../../../src/replication/replicas.ts';

export type Untimed<T> = T extends unknown ? Omit<T, 'now' | 'wall'> : never;

interface Due {
  readonly at: number;
  readonly node: NodeId;
  readonly input: Untimed<Input>;
}

export interface Sent {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: LeaderlessMessage;
}

/** Replicas in memory, in virtual time. A message takes 1 ms. */
export class Pump {
  readonly members: readonly NodeId[];
  /** Nodes that do nothing and hear nothing. */
  readonly down = new Set<NodeId>();
  /** How far the wall clock of a node is ahead. */
  readonly ahead = new Map<NodeId, number>();
  readonly sent: Sent[] = [];
  readonly events: object[] = [];
  /** How often a message arrives. */
  copies: (sent: Sent) => number = () => 1;
  #options: ModeOptions;
  #layout: Layout;
  readonly #stores;
  readonly #hosts = new Map<NodeId, TurnHost>();
  readonly #outcomes = new Map<number, Outcome>();
  readonly #timers = new Map<string, Due>();
  #flying: Due[] = [];
  #now = 0;
  #ids = 0;

  constructor(count: number, options: ModeOptions = {}, layout: Partial<Layout> = {}) {
    this.members = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    this.#options = options;
    this.#layout = { ...firstLayout(this.members), ...layout };
    this.#stores = new Map(this.members.map((node) => [node, createMemoryStore(diskOf(node))]));
    for (const node of this.members) this.#start(node);
  }

  /** The nodes that have this key, and then the others. */
  placesOf(key: string): { readonly homes: readonly NodeId[]; readonly others: readonly NodeId[] } {
    const homes = new Ring(this.#layout, leaderlessSettings(this.#options, this.members)).placeKey(
      key,
    ).readers;
    return { homes, others: this.members.filter((node) => !homes.includes(node)) };
  }

  status(node: NodeId): LeaderlessStatus {
    return this.#hosts.get(node)!.replica!.status() as LeaderlessStatus;
  }

  /** Begins a request; its outcome comes with time. */
  ask(node: NodeId, request: Request): () => Outcome | undefined {
    const id = (this.#ids += 1);
    this.#turn(node, { type: 'request', id, request });
    return () => this.#outcomes.get(id);
  }

  /** Lets time pass until the request has its outcome. */
  run(node: NodeId, request: Request): Outcome {
    const outcome = this.ask(node, request);
    for (let steps = 0; steps < 10_000 && outcome() === undefined; steps += 1) this.#next();
    return outcome()!;
  }

  pass(ms: number): void {
    const until = this.#now + ms;
    while (this.#earliest().at <= until) this.#next();
    this.#now = until;
  }

  configure(options: ModeOptions, layout: Partial<Layout> | null = null): void {
    this.#options = { ...this.#options, ...options };
    if (layout !== null) this.#layout = { ...this.#layout, ...layout, number: this.#layout.number + 1 };
    const command = { kind: 'configure', options: this.#options, layout: this.#layout } as const;
    for (const node of this.members) this.#turn(node, { type: 'operator', id: (this.#ids += 1), command });
  }

  /** Lets this node pull from all others. */
  repair(node: NodeId, collect = true): RepairRound {
    const command = { kind: 'repair', id: `r${this.#ids}`, from: this.members, collect } as const;
    this.#turn(node, { type: 'operator', id: (this.#ids += 1), command });
    while (this.status(node).round!.running) this.#next();
    return this.status(node).round!;
  }

  /** Copies the disk of this node. The result starts the node with that copy. */
  save(node: NodeId): () => void {
    const copy = createMemoryStore(diskOf(node, 2));
    copy.load(this.#stores.get(node)!.copy());
    return () => {
      this.#stores.set(node, copy);
      this.#start(node);
    };
  }

  /** Stops these nodes, and waits until the others suspect them. */
  stop(...nodes: readonly NodeId[]): void {
    for (const node of nodes) this.down.add(node);
    this.pass(3000);
  }

  /** Whether the disk of this node takes no writes from now on. */
  fill(node: NodeId, full: boolean): void {
    this.#stores.get(node)!.setFull(full ? () => undefined : null);
  }

  /** A new process opens the disk of this node. */
  restart(node: NodeId): void {
    this.down.delete(node);
    this.#stores.get(node)!.crash();
    this.#stores.get(node)!.reopen();
    this.#start(node);
  }

  #start(node: NodeId): void {
    const store = this.#stores.get(node)!;
    const boot = { self: node, members: this.members, options: this.#options, store, rng: createRng(node) };
    const create = () => runnableModes.leaderless.create({ ...boot, layout: this.#layout });
    const host = new TurnHost({ store, create, accepted: leaderless.accepted });
    this.#hosts.set(node, host);
    this.#carryOut(node, host.start(this.#timeAt(node)));
  }

  #timeAt(node: NodeId): { readonly now: number; readonly wall: number } {
    return { now: this.#now, wall: 1_000_000 + this.#now + (this.ahead.get(node) ?? 0) };
  }

  #turn(node: NodeId, input: Untimed<Input>): void {
    if (this.down.has(node)) return;
    const time = this.#timeAt(node);
    this.#carryOut(node, this.#hosts.get(node)!.turn([{ ...input, ...time }], time));
  }

  #carryOut(node: NodeId, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.type === 'reply') this.#outcomes.set(effect.id, effect.outcome);
      else if (effect.type === 'trace') {
        const { name, fields } = effect.event;
        // The host would hide the error by creating the replica again.
        if (name === 'recovered') throw new Error(`a turn of ${node} failed: ${JSON.stringify(fields)}`);
        this.events.push({ name, ...fields });
      } else if (effect.type === 'send') {
        // As on the wire: nodes share no objects.
        const message = JSON.parse(JSON.stringify(effect.message)) as LeaderlessMessage;
        this.#send({ from: node, to: effect.to, message });
      } else if (effect.type === 'timer') {
        const input = { type: 'timer', name: effect.name } as const;
        if (effect.at === null) this.#timers.delete(`${node} ${effect.name}`);
        else this.#timers.set(`${node} ${effect.name}`, { at: effect.at, node, input });
      }
    }
  }

  #send(sent: Sent): void {
    const { from, to: node, message } = sent;
    this.sent.push(sent);
    const { disk, boot } = this.#stores.get(from)!.local.get();
    const input = { type: 'message', from, disk, boot, message } as const;
    for (let i = 0; i < this.copies(sent); i += 1) this.#flying.push({ at: this.#now + 1 + i, node, input });
  }

  #earliest(): Due {
    return [...this.#flying, ...this.#timers.values()].toSorted((a, b) => a.at - b.at)[0]!;
  }

  #next(): void {
    const due = this.#earliest();
    this.#now = Math.max(this.#now, due.at);
    this.#flying = this.#flying.filter((one) => one !== due);
    for (const [name, timer] of this.#timers) if (timer === due) this.#timers.delete(name);
    this.#turn(due.node, due.input);
  }
}
