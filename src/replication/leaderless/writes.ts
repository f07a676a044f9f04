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
import { StandIns } from './stand-ins.ts';
import type { Task } from './task.ts';

/** A context moves the counter of a partition at most this far, so that the other keys never run out of numbers. */
const maxSkip = 2 ** 40;
/** With a wrong clock, every write of a load can lose. */
const conflictEventsPerSecond = 5;

/** Makes the versions that clients ask for. */
export class Writes {
  readonly #parts: LeaderlessParts;
  readonly #copies: WriteCopies;
  #made = 0;
  #overruled = { sinceMs: -Infinity, count: 0 };

  constructor(parts: LeaderlessParts, copies: WriteCopies) {
    this.#parts = parts;
    this.#copies = copies;
  }

  /** The number of versions that this node has made since its replica started. */
  get made(): number {
    return this.#made;
  }

  /** A home makes a write while its disk has room. A stand-in does so only if it suspects all homes. */
  canMake({ replicas, standIns, settings }: Task): boolean {
    const { core, detector } = this.#parts;
    if (core.store.local.isFull()) return false;
    if (replicas.includes(core.self) || settings.coordinator === 'any') return true;
    return standIns.includes(core.self) && replicas.every((home) => detector.isSuspected(home));
  }

  /**
   * A write without a context replaces the versions at the replicas, so it has to read them first. Only the put of a
   * client with a name is different: if this client has read nothing, its write replaces nothing.
   */
  needsRead({ op, request, context, settings }: Task): boolean {
    if (op.kind === 'del') return true;
    const isBlind = context === null && request.client === undefined;
    return isBlind && settings.versions !== 'lww';
  }

  begin(task: Task, read: FirstRead | null): void {
    const { core, keys, hints } = this.#parts;
    const { key, replicas, request, settings } = task;
    if (this.refuseIfHopeless(task)) return;
    // Stand-ins do not know the values on the homes, so these would all stay.
    if (task.op.kind === 'del' && task.context === null && read?.sources.copies === 0)
      return core.refuse(
        task.asker,
        `a deletion must read the key at one of ${nodeList(replicas)}`,
        replicas,
      );
    const old = replicas.includes(core.self) ? keys.get(key) : hints.get(key);
    const repeated = old.siblings.find((one) => isOf(one, request.client, request.seq));
    if (repeated !== undefined) this.#copies.begin(this.#describe(task, repeated, old));
    else if (read !== null && task.op.kind === 'del' && !isThere(read.seen, task.context, settings.versions))
      this.#keepDeleted(read);
    else this.#write(task, old, task.context ?? contextOf(read?.seen ?? null, old));
  }

  refuseIfHopeless(task: Task): boolean {
    const { core, detector } = this.#parts;
    const { asker, replicas, need, settings } = task;
    const suspects = replicas.filter((node) => detector.isSuspected(node));
    const standIns = new StandIns(this.#parts, task);
    standIns.choose(() => false);
    const unmet = unmetIn(need, (home) => !suspects.includes(home) || standIns.mayCover(home));
    if (unmet.length > 0) {
      const level = task.request.level ?? settings.writeLevel;
      const others = task.isSloppy ? '; too few nodes without the key are left to stand in' : '';
      core.refuse(
        asker,
        `the write needs ${describeQuorum(unmet)}${isRegional(level) ? ` for ${level}` : ''}, but ${core.self} suspects ${nodeList(suspects)}${others}`,
        suspects,
      );
      return true;
    }
    if (replicas.includes(core.self) || standIns.has(core.self) || settings.coordinator === 'any')
      return false;
    core.refuse(asker, `${core.self} has no replica of the key, and cannot stand in for one`, suspects);
    return true;
  }

  /**
   * Ends a deletion with nothing to remove. The versions that replaced a value may be on one home, for example if the
   * client repeats a deletion whose outcome was unknown. So they have to reach as many homes as a new one would.
   */
  #keepDeleted({ task, seen, sources }: FirstRead): void {
    const { core } = this.#parts;
    const newest = seen.siblings.at(-1);
    if (newest !== undefined) return this.#copies.begin(this.#describe(task, newest, seen, false));
    const context = core.formatContext(task.key, knownClock(seen));
    core.answer(task.asker, {
      type: 'ok',
      at: zeroPosition,
      ...sources,
      result: { kind: 'count', count: 0 },
      context,
    });
  }

  #write(task: Task, old: KeyVersions, context: VersionVector): void {
    const { core, keys } = this.#parts;
    const { asker, op, key, request } = task;
    const rule = task.settings.versions;
    const value = op.kind === 'put' ? op.value.toWellFormed() : null;
    if (rule !== 'lww' && hasTooMany(old, context, value))
      return core.answer(asker, { type: 'refused', code: 'too-many-siblings' });
    if (core.store.local.isFull()) return core.refuse(asker, `the disk of ${core.self} is full`);
    const isHome = task.replicas.includes(core.self);
    // A context that was typed by hand can name versions that this disk has yet to make. They must not cover this one.
    const named = joinClocks(knownClock(old), context);
    const { actor, counter } = core.clocks.nextDot(partitionOf(key), isHome, (own) =>
      Math.min(rule === 'single' ? highestCounter(named) : counterIn(named, own), maxSkip),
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
    this.#made += 1;
    if (isHome) keys.set(key, written);
    this.#copies.begin(this.#describe(task, version, written), isHome ? [core.self] : []);
  }

  /** The client gets "ok" and no message has the version, so only this event shows that a write lost at once. */
  #reportOverruled(key: string, version: Sibling, winner: Sibling): void {
    const { core } = this.#parts;
    if (winner === version) return;
    if (core.now - this.#overruled.sinceMs >= 1000) this.#overruled = { sinceMs: core.now, count: 0 };
    if ((this.#overruled.count += 1) > conflictEventsPerSecond) return;
    core.trace('conflict', {
      key: key.slice(0, 100),
      versions: `${formatDot(version)} ${formatDot(winner)}`,
      resolution: 'the last write by the wall clock wins',
      losers: formatDot(version),
      timestamps: `${version.wall} ${winner.wall}`,
    });
  }

  /** `isChange` is false for a deletion that had nothing to remove, and copies the versions that it found. */
  #describe(task: Task, dot: Dot, written: KeyVersions, isChange = true): MadeWrite {
    const { result, context } = this.#contents(task, written, isChange);
    return { task, written, answer: { at: positionOfDot(dot), result, context } };
  }

  /**
   * The key after the write, for the client. The client's next write must not replace values that it has never seen. So
   * the answer to a put shows all values, and the context of a deletion marks those that are left as hidden.
   */
  #contents(task: Task, written: KeyVersions, isChange: boolean): Omit<MadeWrite['answer'], 'at'> {
    const { core } = this.#parts;
    const values = valuesOf(written);
    const context = core.formatContext(task.key, written.clock);
    if (task.op.kind === 'put') return { result: { kind: 'siblings', values }, context };
    const isOverruled = task.settings.versions === 'lww' && values.length > 0;
    const result: Result = { kind: 'count', count: isChange && !isOverruled ? 1 : 0 };
    if (values.length === 0) return { result, context };
    const seen = isOverruled ? [] : (task.context ?? []);
    return { result, context: core.formatContext(task.key, seen, written.clock) };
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
    !includesClock(knownClock(seen), context ?? [])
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
/** The step between two tied timestamps. It is shorter than any write, so a busy key stays within `tieMs` of the clock. */
const tieStepMs = 1 / 1024;

function timeAfter({ siblings }: KeyVersions, wall: number): number {
  const newest = siblings.at(-1)?.wall ?? -Infinity;
  return newest >= wall && newest - wall < tieMs ? newest + tieStepMs : wall;
}

/** True if the write would leave too many versions, or versions that are too large for one message. */
function hasTooMany(old: KeyVersions, context: VersionVector, value: string | null): boolean {
  const kept = old.siblings.filter((version) => !covers(context, version));
  // The size of the new value is checked already.
  if (kept.length === 0) return false;
  if (kept.length >= maxSiblings) return true;
  return exceedsJsonBytes(kept.map((version) => version.value ?? '').join('') + (value ?? ''), maxEntryBytes);
}
