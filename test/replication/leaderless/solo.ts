import { createRng } from '../../../src/lib/rng.ts';
import { formatContext } from '../../../src/replication/causality/context.ts';
import { firstLayout, type Layout } from '../../../src/replication/layout.ts';
import type { LeaderlessMessage } from '../../../src/replication/leaderless/message.ts';
import { LeaderlessReplica } from '../../../src/replication/leaderless/replica.ts';
import type { KeyVersions } from '../../../src/replication/leaderless/siblings.ts';
import type { LeaderlessStatus } from '../../../src/replication/leaderless/status.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { Input, ModeOptions, OperatorCommand } from '../../../src/replication/protocol.ts';
import type { Outcome, Request } from '../../../src/replication/requests/request.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/verify/sim/memory-store.ts';
import type { Untimed } from './pump.ts';

/** Its rendezvous order is n1 to n5. With n = 3, its homes are n1, n2 and n3, and n4 and n5 can stand in. */
export const key = 'k2';
/** Another key of the same partition. */
export const neighbour = 'k305';
export const threeNodes = ['n1', 'n2', 'n3'];
export const fiveNodes = [...threeNodes, 'n4', 'n5'];

/** A key whose only version is the write with this number of `node`. A value of null is a tombstone. */
export function version(node: NodeId, counter: number, value: string | null, wall = 0): KeyVersions {
  const actor = diskOf(node);
  return { clock: [[actor, counter]], siblings: [{ actor, counter, wall, value }] };
}

/** The context of a client that has read these versions of `key`. */
export function having({ clock }: KeyVersions): { readonly context: string } {
  return { context: formatContext(key, { clusterId: '', seen: clock, hidden: [] }) };
}

interface Sender {
  readonly disk?: number;
  readonly boot?: number;
}

/**
 * One replica of five, whose peers the test plays. Both clocks begin at 0. The peers send a heartbeat every 100 ms, and
 * nothing else by themselves. The election timeout is 300 ms, without a random part.
 */
export class Solo {
  /** The answers to clients. */
  readonly outcomes: Outcome[] = [];
  readonly events: object[] = [];
  /** All messages except heartbeats. */
  readonly sent: (LeaderlessMessage & { readonly to: NodeId })[] = [];
  /** Peers that send no heartbeats. */
  readonly silent: Set<NodeId>;
  now = 0;
  readonly #self: NodeId;
  readonly #store: MemoryStore;
  readonly #timers = new Map<string, number>();
  #options: ModeOptions;
  #layout: Layout;
  #replica!: LeaderlessReplica;
  #reported = 0;

  constructor(
    self: NodeId,
    options: ModeOptions = {},
    { silent = [], ...layout }: Partial<Layout> & { readonly silent?: readonly NodeId[] } = {},
  ) {
    this.#self = self;
    this.#store = createMemoryStore(diskOf(self));
    this.#options = { 'election-timeout': '300ms', ...options };
    this.#layout = { ...firstLayout(fiveNodes), ...layout };
    this.silent = new Set(silent);
    this.recreate();
  }

  get status(): LeaderlessStatus {
    return this.#replica.status();
  }

  /** The messages since the last call, each as its class and receiver: `store n2`. */
  news(): readonly string[] {
    const news = this.sent.slice(this.#reported);
    this.#reported = this.sent.length;
    return news.map((message) => `${message.class} ${message.to}`);
  }

  ask(request: Request): void {
    this.#step({ type: 'request', id: 1, request });
  }

  /** The outcome of a request that needs no other node. */
  read(request: Request): Outcome {
    this.ask(request);
    return this.outcomes.pop()!;
  }

  obey(command: OperatorCommand): Outcome {
    this.#step({ type: 'operator', id: 0, command });
    return this.outcomes.pop()!;
  }

  configure(options: ModeOptions, layout: Partial<Layout> | null = null): void {
    this.#options = { ...this.#options, ...options };
    if (layout !== null) this.#layout = { ...this.#layout, number: this.#layout.number + 1, ...layout };
    this.obey({ kind: 'configure', options: this.#options, layout: this.#layout });
  }

  hear(from: NodeId, message: LeaderlessMessage, { disk = diskOf(from), boot = 1 }: Sender = {}): void {
    this.#step({ type: 'message', from, disk, boot, message });
  }

  /** Answers the last message to `from`. */
  reply(from: NodeId, fields: object, sender: Sender = {}): void {
    const { id } = this.sent.findLast(({ to }) => to === from) as { id: string };
    this.hear(from, { id, ...fields } as LeaderlessMessage, sender);
  }

  confirm(...peers: readonly NodeId[]): void {
    for (const peer of peers) this.reply(peer, { class: 'stored' });
  }

  show(from: NodeId, versions: KeyVersions): void {
    this.reply(from, { class: 'fetched', versions });
  }

  /** Gives the node a write of n2, or with `home` a hint. Its confirmation is no news. */
  receive(versions: KeyVersions, where: { readonly key?: string; readonly home?: NodeId } = {}): void {
    const { home } = where;
    const write = { id: 'given', for: null, key: where.key ?? key, versions };
    this.hear('n2', home === undefined ? { class: 'store', ...write } : { class: 'hint', home, ...write });
    this.news();
  }

  pass(ms: number): void {
    const until = this.now + ms;
    for (;;) {
      const [name, at] = [...this.#timers].toSorted((a, b) => a[1] - b[1])[0]!;
      if (at > until) break;
      this.now = at;
      this.#timers.delete(name);
      if (name === 'heartbeat') this.#hearPeers();
      this.#step({ type: 'timer', name });
    }
    this.now = until;
  }

  /** These peers fall silent, and the 400 ms pass after which the node suspects them. */
  suspect(...peers: readonly NodeId[]): void {
    for (const peer of peers) this.silent.add(peer);
    this.pass(400);
  }

  fill(isFull = true): void {
    this.#store.setFull(isFull ? () => undefined : null);
  }

  /** Creates the replica again from its disk, in the same process. */
  recreate(layout: Partial<Layout> = {}): void {
    this.#layout = { ...this.#layout, ...layout };
    this.#timers.clear();
    this.#replica = new LeaderlessReplica({
      self: this.#self,
      members: this.#layout.nodes,
      options: this.#options,
      layout: this.#layout,
      store: this.#store,
      rng: { ...createRng(this.#self), below: () => 0 },
    });
    this.#step({ type: 'start' });
    this.#hearPeers();
  }

  #hearPeers(): void {
    for (const peer of fiveNodes) {
      if (!this.silent.has(peer)) this.hear(peer, { class: 'heartbeat', sentAt: this.now, startedAt: 0 });
    }
  }

  #step(input: Untimed<Input>): void {
    this.#store.begin();
    const effects = this.#replica.step({ ...input, now: this.now, wall: this.now });
    this.#store.commit();
    for (const effect of effects) {
      if (effect.type === 'reply') this.outcomes.push(effect.outcome);
      else if (effect.type === 'timer') this.#timers.set(effect.name, effect.at!);
      else if (effect.type === 'trace') this.events.push({ name: effect.event.name, ...effect.event.fields });
      else if (effect.type === 'send' && effect.message.class !== 'heartbeat')
        this.sent.push({ to: effect.to, ...(effect.message as LeaderlessMessage) });
    }
  }
}
