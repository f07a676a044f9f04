import { assert, unreachable } from '../../lib/assert.ts';
import { zeroPosition } from '../position.ts';
import type { Boot, Effect, Input, MessageInput, Replica } from '../protocol.ts';
import { isWrite, type Request, type Result } from '../request.ts';
import { LeaderlessCore } from './core.ts';
import { FailureDetector } from './failure-detector.ts';
import { Forwards } from './forwards.ts';
import { Keys } from './keys.ts';
import type { Asker, LeaderlessMessage, MessageOf } from './message.ts';
import { Reads, type Prepared } from './reads.ts';
import { noRepairCounts } from './repair-counts.ts';
import type { LeaderlessStatus } from './status.ts';
import { taskOf, type Task } from './task.ts';
import { Writes } from './writes.ts';

/** One node of a cluster without a leader. Rules: README.md. */
export class LeaderlessReplica implements Replica<LeaderlessStatus> {
  readonly #core: LeaderlessCore;
  readonly #keys: Keys;
  readonly #detector: FailureDetector;
  readonly #reads: Reads;
  readonly #writes: Writes;
  readonly #forwards: Forwards;

  constructor(boot: Boot) {
    this.#core = new LeaderlessCore(boot);
    this.#keys = new Keys(this.#core);
    this.#detector = new FailureDetector(this.#core);
    this.#reads = new Reads(this.#core, this.#keys, this.#detector);
    this.#writes = new Writes(this.#core, this.#keys, this.#detector);
    this.#forwards = new Forwards(this.#core, this.#detector);
  }

  step(input: Input): readonly Effect[] {
    this.#core.now = input.now;
    this.#core.wall = input.wall;
    switch (input.type) {
      case 'start':
        this.#core.startedAt = input.now;
        this.#detector.start();
        break;
      case 'message':
        if (this.#core.peers.includes(input.from)) this.#onMessage(input);
        break;
      case 'request':
        this.#onRequest({ kind: 'client', id: input.id }, input.request);
        break;
      case 'timer':
        this.#onTimer(input.name);
        break;
      case 'appended':
        break;
      case 'operator':
        this.#core.answer(
          { kind: 'client', id: input.id },
          { type: 'refused', code: 'unsupported', detail: 'this mode has no leader and no live settings' },
        );
        break;
      default:
        unreachable(input);
    }
    return this.#core.takeEffects();
  }

  status(): LeaderlessStatus {
    return {
      keys: this.#keys.size,
      suspects: this.#detector.suspects,
      stopped: null,
      pending: this.#writes.size + this.#forwards.size,
      written: this.#writes.made,
      repairs: this.#keys.repairs,
      heard: this.#detector.heard,
      shared: this.#keys.shared,
      layout: 1,
      tombstones: 0,
      leftover: 0,
      hints: { held: {}, created: 0, delivered: 0, expired: 0, moved: 0 },
      round: null,
      antiEntropy: { ...noRepairCounts, rounds: 0 },
    };
  }

  #onMessage(input: MessageInput): void {
    const { from } = input;
    const message = input.message as LeaderlessMessage;
    switch (message.class) {
      case 'heartbeat':
        this.#detector.onHeartbeat(input, message);
        return;
      case 'store':
        if (this.#store(message)) this.#core.send(from, { class: 'stored', id: message.id });
        return;
      case 'stored':
        this.#writes.onStored(from, message);
        this.#reads.onStored(from, message);
        return;
      case 'fetch':
        this.#core.send(from, { class: 'fetched', id: message.id, versions: this.#keys.get(message.key) });
        return;
      case 'fetched':
        this.#write(this.#reads.onFetched(from, message));
        return;
      case 'forward':
        if (this.#forwards.isNew(input, message)) this.#onForward(input, message);
        return;
      case 'forwarded':
        this.#forwards.onForwarded(message);
        return;
      default:
        unreachable(message);
    }
  }

  /** False: this node does not take the versions. */
  #store({ for: life, key, versions }: MessageOf<'store'>): boolean {
    if (life === 'repair') return this.#keys.join(key, versions, true);
    if (life !== null && !this.#core.isSameProcess(life)) return false;
    return this.#keys.join(key, versions);
  }

  #onForward({ from }: MessageInput, { id, request, withinMs }: MessageOf<'forward'>): void {
    const task = taskOf(this.#core, { kind: 'node', node: from, id }, request, this.#core.now + withinMs);
    if ('type' in task) {
      this.#core.answer({ kind: 'node', node: from, id }, task);
      return;
    }
    assert(task.replicas.includes(this.#core.self), 'a write is forwarded to a replica of its key');
    this.#carryOut(task);
  }

  #onRequest(asker: Asker, request: Request): void {
    const result = this.#readHere(request);
    if (result !== null) {
      const part = (['level', 'replicas', 'context'] as const).find((one) => request[one] !== undefined);
      const detail = `this operation reads only its own node, so it does not follow \`${part}\``;
      if (part === undefined) this.#core.answer(asker, { type: 'ok', at: zeroPosition, copies: 1, result });
      else this.#core.answer(asker, { type: 'refused', code: 'unsupported', detail });
      return;
    }
    const task = taskOf(this.#core, asker, request, this.#core.now + this.#core.settings.writeTimeoutMs);
    if ('type' in task) this.#core.answer(asker, task);
    else if (isWrite(task.op) && !this.#canMake(task)) this.#forwards.begin(task);
    else this.#carryOut(task);
  }

  /** Only a replica of the key makes a write, and only while its disk has room. */
  #canMake({ replicas }: Task): boolean {
    return replicas.includes(this.#core.self) && !this.#core.store.local.isFull();
  }

  /** Reads of all keys that this node has. Null: the operation is about single keys. */
  #readHere({ op }: Request): Result | null {
    switch (op.kind) {
      case 'size':
        return { kind: 'count', count: this.#keys.size };
      case 'scan':
        return this.#keys.scan(op.after, op.limit);
      case 'scan-versions':
        return this.#keys.scanVersions(op.after, op.limit);
      default:
        return null;
    }
  }

  #carryOut(task: Task): void {
    if (!isWrite(task.op) || this.#writes.needsRead(task)) this.#write(this.#reads.begin(task));
    else this.#writes.begin(task, null);
  }

  /** Goes on with a write whose context has been read. */
  #write(prepared: Prepared | null): void {
    if (prepared !== null) this.#writes.begin(prepared.task, prepared.seen);
  }

  #onTimer(name: string): void {
    if (name === 'heartbeat') {
      if (this.#detector.onTimer()) this.#reads.onSuspicion();
      this.#core.large.forgetArrived(this.#core.now);
      this.#reads.repeat();
      this.#writes.repeat();
      return;
    }
    this.#core.woken();
    this.#reads.onDeadline();
    this.#writes.onDeadline();
    this.#forwards.onDeadline();
  }
}
