import { nodeList, type NodeId } from '../node-id.ts';
import { isWrite, type Result, type Version } from '../request.ts';
import type { LeaderlessCore } from './core.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { Keys } from './keys.ts';
import type { MessageOf, OperationId } from './message.ts';
import {
  joinClocks,
  joinVersions,
  newestPosition,
  noVersions,
  oneValueOf,
  positionOfDot,
  sameVersions,
  valuesOf,
  type KeyVersions,
} from './siblings.ts';
import type { Task } from './task.ts';
import { suspicionOf } from './suspicion.ts';
import { Waiting } from './waiting.ts';

interface Read {
  readonly id: OperationId;
  readonly task: Task;
  readonly untilMs: number;
  /** The nodes that were asked: all that were not suspected. */
  readonly asked: readonly NodeId[];
  /** The number of answers that the read needs. */
  readonly need: number;
  /** The versions at each node that has answered. After a repair was sent, these include the repaired ones. */
  readonly held: Map<NodeId, KeyVersions>;
  /** The join of all answers. */
  joined: KeyVersions;
  /** The versions for the client: the join of the first answers. Null until there are enough answers. */
  shown: KeyVersions | null;
  /** Nodes that are known to have all versions of `shown` on their disks. */
  readonly holders: Set<NodeId>;
  answered: boolean;
}

/** A write that had to read its context first, and the result of this read. */
export interface Prepared {
  readonly task: Task;
  readonly seen: KeyVersions;
}

/** Reads a key at several replicas, and repairs those that have less than others. */
export class Reads {
  readonly #core: LeaderlessCore;
  readonly #keys: Keys;
  readonly #detector: FailureDetector;
  readonly #waiting: Waiting<Read>;

  constructor(core: LeaderlessCore, keys: Keys, detector: FailureDetector) {
    this.#core = core;
    this.#keys = keys;
    this.#detector = detector;
    this.#waiting = new Waiting(core);
  }

  /** The result is for writes only, and null until enough replicas have answered. */
  begin(task: Task): Prepared | null {
    const { replicas, untilMs, answers: need } = task;
    const asked = replicas.filter((node) => !this.#detector.isSuspected(node));
    const read: Read = {
      id: this.#core.newOperation().id,
      task,
      untilMs,
      asked,
      need,
      held: new Map(),
      joined: noVersions,
      shown: null,
      holders: new Set(),
      answered: false,
    };
    if (this.#refuseIfHopeless(read)) return null;
    this.#waiting.add(read.id, read);
    this.#fetch(read);
    if (asked.includes(this.#core.self)) return this.#take(read, this.#core.self, this.#keys.get(task.key));
    this.#advance(read);
    return null;
  }

  onFetched(from: NodeId, { id, versions }: MessageOf<'fetched'>): Prepared | null {
    const read = this.#waiting.get(id);
    return read === undefined || read.held.has(from) ? null : this.#take(read, from, versions);
  }

  /** A repaired replica has confirmed that the versions are on its disk. */
  onStored(from: NodeId, { id }: MessageOf<'stored'>): void {
    const read = this.#waiting.get(id);
    if (read === undefined) return;
    read.holders.add(from);
    this.#advance(read);
  }

  /** Some reads may now wait for a suspected node. */
  onSuspicion(): void {
    for (const read of this.#waiting.all()) {
      if (!read.answered && this.#refuseIfHopeless(read)) this.#waiting.delete(read.id);
      else this.#advance(read);
    }
  }

  /** Repeats messages that may have been lost, as long as a client waits for the result. */
  repeat(): void {
    for (const read of this.#waiting.takeSilent()) {
      if (read.answered) continue;
      this.#fetch(read);
      for (const node of read.held.keys()) {
        const isOther = node !== this.#core.self;
        if (isOther && read.shown !== null && !read.holders.has(node)) this.#store(read, node);
      }
    }
  }

  onDeadline(): void {
    for (const read of this.#waiting.takeDue()) {
      if (read.answered) continue;
      if (read.task.op.kind === 'versions') this.#answer(read, read.joined);
      else if (read.shown === null) this.#refuse(read, `only ${nodeList([...read.held.keys()])} answered`);
      else this.#refuse(read, `only ${nodeList([...read.holders])} confirmed to have the newest versions`);
    }
  }

  #take(read: Read, from: NodeId, versions: KeyVersions): Prepared | null {
    const { task, held } = read;
    held.set(from, versions);
    read.joined = joinVersions(read.joined, versions, this.#core.settings.versions);
    if (isWrite(task.op)) {
      if (held.size < read.need) return null;
      this.#waiting.delete(read.id);
      return { task, seen: read.joined };
    }
    if (read.shown !== null && this.#contains(versions, read.shown)) read.holders.add(from);
    this.#advance(read);
    return null;
  }

  /** Answers, repairs and ends a read, as far as that is possible now. */
  #advance(read: Read): void {
    const { task, held, asked } = read;
    const isComplete = asked.every((node) => held.has(node) || this.#detector.isSuspected(node));
    if (task.op.kind === 'versions') {
      if (isComplete) this.#answer(read, read.joined);
    } else if (held.size >= read.need) {
      read.shown ??= this.#show(read);
      if (this.#core.settings.readRepair !== 'off') this.#repair(read);
      const isHeld = read.shown.clock.length === 0 || read.holders.size >= this.#holdersNeeded(read);
      if (!read.answered && isHeld) this.#answer(read, read.shown);
    }
    if (isComplete && read.answered) this.#waiting.delete(read.id);
  }

  #show(read: Read): KeyVersions {
    for (const [node, versions] of read.held) {
      if (this.#contains(versions, read.joined)) read.holders.add(node);
    }
    return read.joined;
  }

  #contains(versions: KeyVersions, others: KeyVersions): boolean {
    return sameVersions(joinVersions(versions, others, this.#core.settings.versions), versions);
  }

  #repair(read: Read): void {
    const { task, held, joined, holders } = read;
    for (const [node, versions] of held) {
      if (sameVersions(versions, joined)) continue;
      held.set(node, joined);
      if (node !== this.#core.self) this.#store(read, node);
      else if (this.#keys.join(task.key, joined, true)) holders.add(node);
    }
  }

  #fetch({ id, task, asked, held }: Read): void {
    for (const node of asked) {
      const isOther = node !== this.#core.self && !held.has(node);
      if (isOther) this.#core.send(node, { class: 'fetch', id, key: task.key });
    }
  }

  #store({ id, task, joined }: Read, node: NodeId): void {
    this.#core.send(node, { class: 'store', id, for: 'repair', key: task.key, versions: joined });
  }

  /**
   * The number of replicas that must have the shown versions before the client gets its answer. With synchronous
   * repair, there are so many that every later read includes one of them. A read of named replicas involves only these.
   */
  #holdersNeeded({ task, need }: Read): number {
    const { readRepair, n } = this.#core.settings;
    return readRepair === 'sync' && !isWrite(task.op) ? Math.min(task.replicas.length, n - need + 1) : 0;
  }

  /** Refuses a read if too few replicas are left that can answer. */
  #refuseIfHopeless(read: Read): boolean {
    const { task, asked, held, need } = read;
    if (task.op.kind === 'versions') return false;
    const left = asked.filter((node) => held.has(node) || !this.#detector.isSuspected(node));
    if (left.length >= Math.max(need, this.#holdersNeeded(read))) return false;
    const suspects = task.replicas.filter((node) => !left.includes(node));
    this.#refuse(read, suspicionOf(this.#core.self, suspects));
    return true;
  }

  #refuse(read: Read, why: string): void {
    const { task, need } = read;
    const count = Math.max(need, this.#holdersNeeded(read));
    const writes = task.op.kind === 'del' ? 'a deletion' : 'a write without a context';
    const operation = isWrite(task.op) ? `${writes} reads the key first, and` : 'the read';
    const detail = `${operation} needs ${count} of the replicas ${nodeList(task.replicas)}, but ${why}`;
    this.#core.answer(task.asker, { type: 'refused', code: 'unavailable', detail });
  }

  #answer(read: Read, shown: KeyVersions): void {
    const { task, held } = read;
    const { key, op } = task;
    // Other reads do not show all values, and a write replaces everything that its context covers.
    const showsAll = op.kind === 'get' || op.kind === 'versions';
    const context = this.#core.formatContext(key, joinClocks(shown.clock, task.context ?? []));
    read.answered = true;
    this.#core.answer(task.asker, {
      type: 'ok',
      at: newestPosition(shown),
      copies: held.size,
      result: this.#resultOf(read, shown),
      ...(showsAll ? { context } : {}),
    });
  }

  #resultOf({ task, held }: Read, shown: KeyVersions): Result {
    const values = valuesOf(shown);
    switch (task.op.kind) {
      case 'mget':
        return { kind: 'values', values: [oneValueOf(shown)] };
      case 'exists':
        return { kind: 'count', count: values.length > 0 ? 1 : 0 };
      case 'versions':
        return {
          kind: 'replicas',
          replicas: task.replicas.map((node) => ({ node, versions: versionsAt(held.get(node)) })),
        };
      default:
        return { kind: 'siblings', values };
    }
  }
}

function versionsAt(held: KeyVersions | undefined): readonly Version[] | null {
  return held?.siblings.map((one) => ({ at: positionOfDot(one), value: one.value })) ?? null;
}
