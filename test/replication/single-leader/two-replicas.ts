import { createRng } from '../../../src/lib/rng.ts';
import type { EntryBody } from '../../../src/replication/log/entry.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import type { Effect, Input, ModeOptions, OperatorCommand } from '../../../src/replication/protocol.ts';
import type { Outcome, Request } from '../../../src/replication/requests/request.ts';
import { singleLeader } from '../../../src/replication/single-leader/mode.ts';
import type { SingleLeaderStatus } from '../../../src/replication/single-leader/status.ts';
import type { HostStore, State } from '../../../src/replication/store/store.ts';
import { TurnHost } from '../../../src/replication/turn.ts';
import { createMemoryStore } from '../../../src/verify/sim/memory-store.ts';
import { runnableModes } from '../../../src/replication/replicas.ts';

type Untimed<T> = T extends unknown ? Omit<T, 'now' | 'wall'> : never;

const members = ['n1', 'n2'];
const sqlResult = { kind: 'sql', statements: [], warnings: [] } as const;

/**
 * n1 leads and n2 follows, and messages take no time. A disk in memory has no tables, so the leader only notes SQL in
 * `ran` and logs it as `sqlBody`, which the follower cannot apply.
 */
export class TwoReplicas {
  /** The calls that the store of n1 got, such as `draft A`, `sql A` and `put`. */
  readonly ran: string[] = [];
  readonly traces: string[] = [];
  sqlBody: EntryBody = { kind: 'statement', sql: 'DROP TABLE users' };
  readonly #options: ModeOptions;
  readonly #stores = new Map(members.map((node) => [node, this.#createStore(node)]));
  readonly #hosts = new Map<NodeId, TurnHost<SingleLeaderStatus>>();
  readonly #timers = new Map<string, { node: NodeId; name: string; at: number }>();
  readonly #inputs: (readonly [NodeId, Untimed<Input>])[] = [];
  readonly #outcomes = new Map<number, Outcome>();
  #now = 0;
  #lastId = 0;

  constructor(options: ModeOptions) {
    this.#options = { sync: 'none', ...options };
    for (const node of members) this.start(node);
    this.promote('n1', 1);
  }

  /** Creates the replica from its disk. */
  start(self: NodeId): void {
    const store = this.#stores.get(self)!;
    const boot = { self, members, options: this.#options, store, rng: createRng(self) };
    const { accepted } = singleLeader;
    const host = new TurnHost({ store, create: () => runnableModes['single-leader'].create(boot), accepted });
    this.#hosts.set(self, host);
    this.#carryOut(self, host.start({ now: this.#now, wall: this.#now }));
  }

  status(node: NodeId): SingleLeaderStatus {
    return this.#hosts.get(node)!.replica!.status();
  }

  /** The function returns the answer, or undefined while there is none. */
  request(node: NodeId, request: Request): () => Outcome | undefined {
    const id = (this.#lastId += 1);
    this.#step(node, { type: 'request', id, request });
    return () => this.#outcomes.get(id);
  }

  command(node: NodeId, command: OperatorCommand): Outcome | undefined {
    const id = (this.#lastId += 1);
    this.#step(node, { type: 'operator', id, command });
    return this.#outcomes.get(id);
  }

  promote(node: NodeId, number: number): Outcome | undefined {
    return this.command(node, { kind: 'promote', epoch: { number, disk: diskOf(node) } });
  }

  run(ms: number): void {
    const end = this.#now + ms;
    for (;;) {
      const [next] = [...this.#timers].toSorted(([, a], [, b]) => a.at - b.at);
      if (next === undefined || next[1].at > end) break;
      const [key, { node, name, at }] = next;
      this.#timers.delete(key);
      this.#now = Math.max(this.#now, at);
      this.#step(node, { type: 'timer', name });
    }
    this.#now = end;
  }

  #step(first: NodeId, firstInput: Untimed<Input>): void {
    const clock = { now: this.#now, wall: this.#now };
    this.#inputs.push([first, firstInput]);
    for (const [node, input] of this.#inputs)
      this.#carryOut(node, this.#hosts.get(node)!.turn([{ ...input, ...clock }], clock));
    this.#inputs.length = 0;
  }

  #carryOut(node: NodeId, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.type === 'reply') this.#outcomes.set(effect.id, effect.outcome);
      if (effect.type === 'trace') this.traces.push(`${node} ${effect.event.name}`);
      if (effect.type === 'send') {
        const { to, message } = effect;
        this.#inputs.push([to, { type: 'message', from: node, disk: diskOf(node), boot: 1, message }]);
      }
      if (effect.type !== 'timer') continue;
      const { name, at } = effect;
      if (at === null) this.#timers.delete(`${node} ${name}`);
      else this.#timers.set(`${node} ${name}`, { node, name, at });
    }
  }

  #createStore(node: NodeId): HostStore {
    const store = createMemoryStore(diskOf(node));
    if (node !== 'n1') return store;
    const execute: State['execute'] = (op) => {
      this.ran.push(op.kind === 'sql' ? `${op.draft === undefined ? 'sql' : 'commit'} ${op.sql}` : op.kind);
      if (op.kind !== 'sql') return store.state.execute(op);
      // The store accepts an entry only for a change that it has made.
      store.state.execute({ kind: 'put', key: 'sql', value: op.sql });
      return { ok: true, result: sqlResult, body: this.sqlBody };
    };
    const draft: State['draft'] = ({ sql }) => {
      this.ran.push(`draft ${sql}`);
      if (sql === 'wrong') return { ok: false, code: 'sql-error', detail: 'syntax error' };
      return { ok: true, draft: { schema: 0, changes: [], result: sqlResult } };
    };
    return { ...store, state: { ...store.state, execute, draft } };
  }
}
