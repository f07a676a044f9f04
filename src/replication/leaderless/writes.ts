import { exceedsJsonBytes } from '../../lib/text.ts';
import { maxEntryBytes } from '../limits.ts';
import { nodeList, type NodeId } from '../node-id.ts';
import { formatPosition, zeroPosition } from '../position.ts';
import type { Outcome, Result } from '../request.ts';
import type { LeaderlessCore } from './core.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { Keys } from './keys.ts';
import type { MessageOf, OperationId } from './message.ts';
import { partitionOf } from './ring.ts';
import {
  covers,
  includesClock,
  joinClocks,
  positionOfDot,
  valuesOf,
  writeVersion,
  type Dot,
  type KeyVersions,
  type Sibling,
  type VersionRule,
  type VersionVector,
} from './siblings.ts';
import type { Task } from './task.ts';
import { suspicionOf } from './suspicion.ts';
import { Waiting } from './waiting.ts';

const maxSiblings = 64;
/** A context moves the counter of a partition at most this far, so that the other keys never run out of numbers. */
const maxSkip = 2 ** 40;

/** A write that is on this node's disk, but not yet on as many disks as its client asked for. */
interface Write {
  readonly id: OperationId;
  readonly task: Task;
  readonly untilMs: number;
  readonly dot: Dot;
  /** The key at this node after the write. */
  readonly written: KeyVersions;
  /** False for a deletion that had nothing to remove, and copies the versions that it found. */
  readonly isChange: boolean;
  readonly holders: Set<NodeId>;
}

/** Carries out writes of keys that this node has, and copies them to the other replicas. */
export class Writes {
  readonly #core: LeaderlessCore;
  readonly #keys: Keys;
  readonly #detector: FailureDetector;
  readonly #waiting: Waiting<Write>;

  #made = 0;

  constructor(core: LeaderlessCore, keys: Keys, detector: FailureDetector) {
    this.#core = core;
    this.#keys = keys;
    this.#detector = detector;
    this.#waiting = new Waiting(core);
  }

  /** The number of versions that this node has made since its replica started. */
  get made(): number {
    return this.#made;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /**
   * A write without a context replaces the versions at the replicas, so it has to read them first. Only the put of a
   * client with a name is different: if this client has read nothing, its write replaces nothing.
   */
  needsRead({ op, request, context }: Task): boolean {
    if (op.kind === 'del') return true;
    const isBlind = context === null && request.client === undefined;
    return isBlind && this.#core.settings.versions === 'dotted';
  }

  /** `seen`: the versions at the replicas, if they were read. */
  begin(task: Task, seen: KeyVersions | null): void {
    const { key, replicas, need, request } = task;
    const suspects = replicas.filter((node) => this.#detector.isSuspected(node));
    if (replicas.length - suspects.length < need) {
      const why = suspicionOf(this.#core.self, suspects);
      const detail = `the write needs ${need} of the replicas ${nodeList(replicas)}, but ${why}`;
      this.#core.answer(task.asker, { type: 'refused', code: 'unavailable', detail });
      return;
    }
    const old = this.#keys.get(key);
    const repeated = old.siblings.find((one) => isOf(one, request.client, request.seq));
    if (repeated !== undefined) this.#replicate(task, repeated, old);
    else if (
      seen !== null &&
      task.op.kind === 'del' &&
      !isThere(seen, task.context, this.#core.settings.versions)
    )
      this.#keepDeleted(task, seen);
    else this.#write(task, old, task.context ?? contextOf(seen, old));
  }

  onStored(from: NodeId, { id }: MessageOf<'stored'>): void {
    const write = this.#waiting.get(id);
    if (write === undefined) return;
    write.holders.add(from);
    if (write.holders.size < write.task.need) return;
    this.#waiting.delete(id);
    this.#acknowledge(write);
  }

  /** Repeats messages that may have been lost, as long as a client waits for the result. */
  repeat(): void {
    for (const write of this.#waiting.takeSilent()) this.#store(write);
  }

  onDeadline(): void {
    for (const write of this.#waiting.takeDue()) {
      const { task, dot, holders } = write;
      const at = positionOfDot(dot);
      const known = { at, copies: holders.size, holders: [...holders], ...this.#contents(write) };
      this.#core.answer(task.asker, { type: 'unknown', code: 'not-replicated', ...known });
      const fields = { at: formatPosition(at), code: 'not-replicated', copies: holders.size };
      this.#core.trace('write-unknown', fields);
    }
  }

  /**
   * Ends a deletion with nothing to remove. The versions that replaced a value may be on one home, for example if the
   * client repeats a deletion whose outcome was unknown. So they have to reach as many homes as a new one would.
   */
  #keepDeleted(task: Task, seen: KeyVersions): void {
    const newest = seen.siblings.at(-1);
    if (newest === undefined) {
      this.#core.answer(task.asker, {
        type: 'ok',
        at: zeroPosition,
        copies: task.answers,
        result: { kind: 'count', count: 0 },
        context: this.#core.formatContext(task.key, seen.clock),
      });
    } else if (this.#keys.join(task.key, seen)) this.#replicate(task, newest, seen, false);
    else this.#refuseAsFull(task);
  }

  #refuseAsFull({ asker }: Task): void {
    const detail = `the disk of ${this.#core.self} is full`;
    this.#core.answer(asker, { type: 'refused', code: 'unavailable', detail });
  }

  #write(task: Task, old: KeyVersions, context: VersionVector): void {
    const { store, wall, settings } = this.#core;
    const { op, key, request } = task;
    const value = op.kind === 'put' ? op.value.toWellFormed() : null;
    if (settings.versions === 'dotted' && isFull(old, context, value)) {
      this.#core.answer(task.asker, { type: 'refused', code: 'too-many-siblings' });
      return;
    }
    if (store.local.isFull()) {
      this.#refuseAsFull(task);
      return;
    }
    const { disk } = store.local.get();
    // A context that was typed by hand can name versions that this disk has yet to make. They must not cover this one.
    const named = joinClocks(old.clock, context).find(([one]) => one === disk)?.[1] ?? 0;
    const known = Math.min(named, maxSkip);
    const version: Sibling = {
      actor: disk,
      counter: store.versions.nextCounter(partitionOf(key), known),
      wall: settings.versions === 'lww' ? timeAfter(old, wall) : wall,
      value,
      ...(request.client === undefined ? {} : { client: request.client }),
      ...(request.seq === undefined ? {} : { seq: request.seq }),
    };
    const written = writeVersion(old, version, context, settings.versions);
    this.#made += 1;
    this.#keys.set(key, old, written);
    this.#replicate(task, version, written);
  }

  #replicate(task: Task, dot: Dot, written: KeyVersions, isChange = true): void {
    const { self } = this.#core;
    const { id } = this.#core.newOperation();
    const write = { id, task, untilMs: task.untilMs, dot, written, isChange, holders: new Set([self]) };
    this.#store(write);
    if (task.need === 1) this.#acknowledge(write);
    else this.#waiting.add(id, write);
  }

  #store({ id, task, written, holders }: Write): void {
    for (const node of task.replicas) {
      if (holders.has(node)) continue;
      const life = this.#detector.lifeOf(node);
      this.#core.send(node, { class: 'store', id, for: life, key: task.key, versions: written });
    }
  }

  #acknowledge(write: Write): void {
    const { task, dot, holders } = write;
    const at = positionOfDot(dot);
    this.#core.answer(task.asker, { type: 'ok', at, copies: holders.size, ...this.#contents(write) });
  }

  /**
   * The key after the write, for the client. The client's next write must not replace values that it has never seen. So
   * the answer to a put shows all values, and the context of a deletion marks those that are left as hidden.
   */
  #contents({
    task,
    written,
    isChange,
  }: Write): Pick<Extract<Outcome, { type: 'ok' }>, 'result' | 'context'> {
    const values = valuesOf(written);
    const context = this.#core.formatContext(task.key, written.clock);
    if (task.op.kind === 'put') return { result: { kind: 'siblings', values }, context };
    const isOverruled = this.#core.settings.versions === 'lww' && values.length > 0;
    const result: Result = { kind: 'count', count: isChange && !isOverruled ? 1 : 0 };
    if (values.length === 0) return { result, context };
    const seen = isOverruled ? [] : (task.context ?? []);
    return { result, context: this.#core.formatContext(task.key, seen, written.clock) };
  }
}

function isOf(version: Sibling, client: string | undefined, seq: number | undefined): boolean {
  return client !== undefined && seq !== undefined && version.client === client && version.seq === seq;
}

/**
 * True if there is something to delete: replicas showed a value that the deletion replaces, or the client has seen more
 * versions than they have.
 */
function isThere(seen: KeyVersions, context: VersionVector | null, rule: VersionRule): boolean {
  const isRemoved = (one: Sibling): boolean => context === null || rule === 'lww' || covers(context, one);
  return (
    seen.siblings.some((one) => one.value !== null && isRemoved(one)) ||
    !includesClock(seen.clock, context ?? [])
  );
}

/**
 * The context of a write that brought none. It covers the versions that were read, and those that have come to this
 * node since then. So blind writes through one node never leave siblings.
 */
function contextOf(seen: KeyVersions | null, old: KeyVersions): VersionVector {
  return seen === null ? [] : joinClocks(seen.clock, old.clock);
}

/**
 * Times have milliseconds, and clocks differ a little. If a write follows a version within this time, it gets a later
 * time than the version, so that it wins.
 */
const tieMs = 10;
/** Less than a write takes. With a larger step, the times of a busy key would run more than `tieMs` ahead of the clock. */
const tieStepMs = 1 / 1024;

function timeAfter({ siblings }: KeyVersions, wall: number): number {
  const newest = siblings.at(-1)?.wall ?? -Infinity;
  return newest >= wall && newest - wall < tieMs ? newest + tieStepMs : wall;
}

/** True if the write would leave too many versions, or versions that are too large for one message. */
function isFull(old: KeyVersions, context: VersionVector, value: string | null): boolean {
  const kept = old.siblings.filter((version) => !covers(context, version));
  if (kept.length >= maxSiblings) return true;
  return exceedsJsonBytes(kept.map((version) => version.value ?? '').join('') + (value ?? ''), maxEntryBytes);
}
