/**
 * Coordinates a put or a deletion: makes the new version of the key, and passes it to `WriteCopies`, which replicates it.
 * Each version has a unique *dot* (who made it, and a counter). A write brings a *context*: the version vector of what its
 * client has read. It replaces the versions that the context covers, and concurrent ones stay as *siblings*:
 *
 *     write at n1   context   new dot   values of the key
 *     put milk      empty     n1:1      milk
 *     put eggs      n1:1      n1:2      eggs
 *     put ham       n1:1      n1:3      eggs, ham (this client has not read eggs)
 */
import { exceedsJsonBytes } from '../../lib/text.ts';
import { describeQuorum, isRegional, unmetIn } from '../requests/levels.ts';
import { maxEntryBytes, maxSiblings } from '../requests/limits.ts';
import { nodeList } from '../node-id.ts';
import { zeroPosition } from '../log/position.ts';
import type { Result } from '../requests/request.ts';
import {
  counterIn,
  formatDot,
  covers,
  includesClock,
  joinClocks,
  positionOfDot,
  type Dot,
  type VersionVector,
} from '../causality/version-vector.ts';
import type { MadeWrite, WriteCopies } from './copies.ts';
import type { LeaderlessParts } from './parts.ts';
import type { FirstRead } from './reads.ts';
import { partitionOf } from './ring.ts';
import {
  highestCounter,
  knownClock,
  valuesOf,
  writeVersion,
  type KeyVersions,
  type Sibling,
  type VersionRule,
} from './siblings.ts';
import { FallbackNodes } from './fallback-nodes.ts';
import type { Task } from './task.ts';

/** A context cannot raise a partition's counter beyond this, or the partition's other keys could run out of numbers. */
const maxSkip = 2 ** 40;
/** Limits the `conflict` events: under `lww`, every write of a node whose clock is behind can cause one. */
const conflictEventsPerSecond = 5;

/** The caller forwards a write unless `canMake`. Otherwise it reads the key if `needsRead`, and then calls `begin`. */
export class Writes {
  readonly #parts: LeaderlessParts;
  readonly #copies: WriteCopies;
  #made = 0;
  /** The writes that have lost at once under `lww`, in the current second. */
  #overruled = { sinceMs: -Infinity, count: 0 };

  constructor(parts: LeaderlessParts, copies: WriteCopies) {
    this.#parts = parts;
    this.#copies = copies;
  }

  /** The number of versions that this node has made since its replica started. */
  get made(): number {
    return this.#made;
  }

  /**
   * Whether this node may coordinate the write. A fallback node, which replaces a suspected replica in a sloppy quorum, may
   * only if it suspects all replicas. With `coordinator=any`, every node may, and keeps no copy unless it is a replica.
   */
  canMake({ replicas, fallbacks, settings }: Task): boolean {
    const { core, detector } = this.#parts;
    if (core.store.local.isFull()) return false;
    if (replicas.includes(core.self) || settings.coordinator === 'any') return true;
    return fallbacks.includes(core.self) && replicas.every((replica) => detector.isSuspected(replica));
  }

  /**
   * Whether the key must first be read from its replicas. A deletion must know what there is to remove. A blind put (no
   * context and no client name, as from a Redis client) is to replace whatever the replicas have, except under `lww`,
   * where its timestamp alone decides. A named client without a context has read nothing, so its put replaces nothing.
   */
  needsRead({ op, request, context, settings }: Task): boolean {
    if (op.kind === 'del') return true;
    const isBlind = context === null && request.client === undefined;
    return isBlind && settings.versions !== 'lww';
  }

  /** Carries out the write, or refuses it. `read` is what the replicas showed, or null if the write needed no read. */
  begin(task: Task, read: FirstRead | null): void {
    const { core, keys, hints } = this.#parts;
    const { asker, key, replicas, request, settings } = task;
    if (this.refuseIfHopeless(task)) return;

    // If only fallback nodes have responded, the read has missed the values on the replicas, which would survive the
    // deletion.
    const isDeletion = task.op.kind === 'del';
    if (isDeletion && task.context === null && read?.sources.copies === 0)
      return core.refuse(asker, `a deletion must read the key at one of ${nodeList(replicas)}`, replicas);

    // A retry gets the version that its first attempt has made, unless a later write has replaced that version here.
    const old = replicas.includes(core.self) ? keys.get(key) : hints.get(key);
    const repeated = old.siblings.find((version) => isMadeBy(version, request.client, request.seq));
    if (repeated !== undefined) this.#copies.begin(this.#prepareReply(task, repeated, old));
    else if (isDeletion && read !== null && !hasSomethingToDelete(read.seen, task.context, settings.versions))
      this.#finishEmptyDeletion(read);
    else this.#write(task, old, task.context ?? inferContext(read?.seen ?? null, old));
  }

  /** Refuses the write, and returns true, if suspected nodes leave no quorum or this node has no place for the key. */
  refuseIfHopeless(task: Task): boolean {
    const { core, detector } = this.#parts;
    const { asker, replicas, writeQuorum, settings } = task;
    const suspects = replicas.filter((node) => detector.isSuspected(node));
    const fallbacks = new FallbackNodes(this.#parts, task);
    fallbacks.choose(/* hasResponded */ () => false);

    const unmet = unmetIn(
      writeQuorum,
      (replica) => !suspects.includes(replica) || fallbacks.mayCover(replica),
    );
    if (unmet.length > 0) {
      const level = task.request.level ?? settings.writeLevel;
      const needed = describeQuorum(unmet) + (isRegional(level) ? ` for ${level}` : '');
      const others = task.isSloppy ? '; too few nodes without the key are left to stand in' : '';
      const why = `the write needs ${needed}, but ${core.self} suspects ${nodeList(suspects)}${others}`;
      core.refuse(asker, why, suspects);
      return true;
    }

    if (replicas.includes(core.self) || fallbacks.has(core.self) || settings.coordinator === 'any')
      return false;
    core.refuse(asker, `${core.self} has no replica of the key, and cannot stand in for one`, suspects);
    return true;
  }

  /**
   * Ends a deletion with nothing to remove: it makes no tombstone, and counts 0 keys. But the versions that it found must
   * still reach a write quorum. They may be on one replica only, as when a client repeats a deletion whose outcome was
   * unknown.
   */
  #finishEmptyDeletion({ task, seen, sources }: FirstRead): void {
    const { core } = this.#parts;
    const newest = seen.siblings.at(-1);
    if (newest !== undefined) return this.#copies.begin(this.#prepareReply(task, newest, seen, false));

    const context = core.formatContext(task.key, knownClock(seen));
    core.answer(task.asker, {
      type: 'ok',
      at: zeroPosition,
      ...sources,
      result: { kind: 'count', count: 0 },
      context,
    });
  }

  /** Makes the new version (for a deletion, a tombstone) from `old`, this node's copy. A replica stores it at once. */
  #write(task: Task, old: KeyVersions, context: VersionVector): void {
    const { core, keys } = this.#parts;
    const { asker, op, key, request } = task;
    const rule = task.settings.versions;
    const value = op.kind === 'put' ? op.value.toWellFormed() : null;
    if (rule !== 'lww' && hasTooManySiblings(old, context, value))
      return core.answer(asker, { type: 'refused', code: 'too-many-siblings' });
    if (core.store.local.isFull()) return core.refuse(asker, `the disk of ${core.self} is full`);

    // The new counter exceeds this node's counter in the context. A context that was typed by hand can name versions
    // that this node has yet to make, and it must not cover the new version. Under `single`, all nodes share one
    // sequence of version numbers.
    const isReplica = task.replicas.includes(core.self);
    const known = joinClocks(knownClock(old), context);
    const { actor, counter } = core.clocks.nextDot(partitionOf(key), isReplica, (ownActor) =>
      Math.min(rule === 'single' ? highestCounter(known) : counterIn(known, ownActor), maxSkip),
    );
    const version: Sibling = {
      actor,
      counter,
      wall: rule === 'lww' ? timeAfter(old, core.wall) : core.wall,
      value,
      ...(request.client === undefined ? {} : { client: request.client }),
      ...(request.seq === undefined ? {} : { seq: request.seq }),
    };

    const written = writeVersion(old, version, context, rule);
    if (rule === 'lww') this.#reportOverruled(key, version, written.siblings[0]!);
    // Under `lww`, the write of a client without a name reads nothing first, and is meant to replace any value.
    const isBlind = rule === 'lww' && task.context === null && request.client === undefined;
    if (rule !== 'dotted' && !isBlind) core.discards.noteReplaced(partitionOf(key), old, context, written);
    this.#made += 1;
    if (isReplica) keys.set(key, written);
    this.#copies.begin(this.#prepareReply(task, version, written), isReplica ? [core.self] : []);
  }

  /**
   * Under `lww` (last write wins), only the newest timestamp stays, so the write of a node whose clock is behind can lose at
   * once. Its client gets "ok", so only this report shows the loss.
   */
  #reportOverruled(key: string, version: Sibling, winner: Sibling): void {
    const { core } = this.#parts;
    if (winner === version) return;
    core.discards.note(partitionOf(key), version);
    if (core.now - this.#overruled.sinceMs >= 1000) this.#overruled = { sinceMs: core.now, count: 0 };
    this.#overruled.count += 1;
    if (this.#overruled.count > conflictEventsPerSecond) return;

    core.trace('conflict', {
      key: key.slice(0, 100),
      versions: `${formatDot(version)} ${formatDot(winner)}`,
      resolution: 'the last write by the wall clock wins',
      losers: formatDot(version),
      timestamps: `${version.wall} ${winner.wall}`,
    });
  }

  /** `isChange` is false for a deletion that had nothing to remove, and copies the versions that it found. */
  #prepareReply(task: Task, dot: Dot, written: KeyVersions, isChange = true): MadeWrite {
    const { result, context } = this.#showKey(task, written, isChange);
    return { task, written, answer: { at: positionOfDot(dot), result, context } };
  }

  /**
   * The key after the write, for the client. The client's next write must not replace values that it has never seen. So
   * the answer to a put shows all values, and the context of a deletion marks those that are left as hidden, which
   * keeps the next write from replacing them. The session's later reads must still cover the hidden versions.
   */
  #showKey(task: Task, written: KeyVersions, isChange: boolean): Omit<MadeWrite['answer'], 'at'> {
    const { core } = this.#parts;
    const values = valuesOf(written);
    const context = core.formatContext(task.key, written.clock);
    if (task.op.kind === 'put') return { result: { kind: 'siblings', values }, context };

    // Under `lww`, a value that outlives the deletion was newer than the tombstone.
    const isOverruled = task.settings.versions === 'lww' && values.length > 0;
    const result: Result = { kind: 'count', count: isChange && !isOverruled ? 1 : 0 };
    if (values.length === 0) return { result, context };
    const seen = isOverruled ? [] : (task.context ?? []);
    return { result, context: core.formatContext(task.key, seen, written.clock) };
  }
}

function isMadeBy(version: Sibling, client: string | undefined, seq: number | undefined): boolean {
  return client !== undefined && seq !== undefined && version.client === client && version.seq === seq;
}

/**
 * True if the read (`seen`) showed a value that the deletion replaces, or if the client's context has versions that the
 * read has missed.
 */
function hasSomethingToDelete(seen: KeyVersions, context: VersionVector | null, rule: VersionRule): boolean {
  const isRemoved = (version: Sibling): boolean =>
    context === null || rule === 'lww' || covers(context, version);
  if (seen.siblings.some((version) => version.value !== null && isRemoved(version))) return true;
  return !includesClock(knownClock(seen), context ?? []);
}

/**
 * The context of a write that brought none. It covers the versions that were read, and those that have come to this
 * node since then. So blind writes through one node never leave siblings.
 */
function inferContext(seen: KeyVersions | null, old: KeyVersions): VersionVector {
  return seen === null ? [] : joinClocks(seen.clock, old.clock);
}

/** Timestamps this close count as tied, because clocks count whole milliseconds and differ a little. */
const tieMs = 10;
/** The step between tied timestamps. A write takes longer, so a busy key's timestamps stay within `tieMs` of now. */
const tieStepMs = 1 / 1024;

/**
 * The timestamp of an `lww` write: the wall clock. In a tie it is just after the stored version, so that the later write
 * wins. With nearly equal clocks, a later write therefore loses only if this node lacks the earlier one.
 */
function timeAfter({ siblings }: KeyVersions, wall: number): number {
  const newest = siblings.at(-1)?.wall ?? -Infinity;
  return newest >= wall && newest - wall < tieMs ? newest + tieStepMs : wall;
}

/** True if the write would leave more than `maxSiblings` versions, or versions that are too large for one message. */
function hasTooManySiblings(old: KeyVersions, context: VersionVector, value: string | null): boolean {
  const kept = old.siblings.filter((version) => !covers(context, version));
  // The size of the new value is checked already.
  if (kept.length === 0) return false;
  if (kept.length >= maxSiblings) return true;
  const keptText = kept.map((version) => version.value ?? '').join('');
  return exceedsJsonBytes(keptText + (value ?? ''), maxEntryBytes);
}
