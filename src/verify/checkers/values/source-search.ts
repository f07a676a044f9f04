/**
 * Checks a session guarantee on registers whose values may repeat. A read then has several possible writes (*sources*),
 * and the guarantee holds if some choice of one source for each read satisfies it. For monotonic reads:
 *
 *     write x=1, write x=2, write x=1    at the same time as    read x → 1, read x → 2, read x → 1
 *
 * This is valid if the first read takes the first write of 1, and the last read the other one. Each read takes the
 * earliest source that it can, because that demands the least of later reads. If a read has none, the search goes back
 * to the last read that had a part in this (conflict-directed backjumping, Prosser 1993).
 */
import { countBefore } from '../../../lib/sorted.ts';
import type { Operation } from '../../history/operation.ts';
import { timeIsUp, unknown, violated, type Finding, type OutOfTime } from '../checker.ts';
import type { Subject } from '../subject.ts';
import { AmbiguousVersion, type ValueVersion, type ValueVersions } from './versions.ts';

/** A read of a register. Reads are numbered in the order in which they ended. */
export interface RegisterRead {
  readonly index: number;
  readonly operation: Operation;
  readonly version: ValueVersion;
}

/**
 * If the source of an earlier read leaves a later read without one, this says which other sources of the earlier read
 * would do the same, so that the search can skip them: none, the later writes of the same session, or all later writes.
 * Each level includes those before it.
 */
export const alike = { none: 0, laterOfSession: 1, later: 2 } as const;

/** Why a read cannot show a source. */
export interface Objection {
  /** The earlier reads that it rests on, each with a value of `alike`. */
  readonly reads: readonly (readonly [RegisterRead, number])[];
  /** The writes that it rests on, beside the sources of these reads. */
  readonly writes?: readonly Operation[];
  why(): readonly string[];
}

/** The demands of earlier reads on the source of a read. */
export interface SourceLimits {
  /** The source must not have ended before this moment. */
  readonly floor: number;
  /** The objection to a source that ended before `floor`. */
  tooOld(): Objection;
  /** Objects to a source that is known to be replaced, although real time does not show that. */
  replaced?(source: ValueVersion): Objection | null;
}

/**
 * A session guarantee, as the search sees it. It must store all that it learns in `ReadsByEnd`, so that the search can
 * undo it.
 */
export interface SourceRule {
  /** Null: this read could not show a violation. */
  limitsOf(read: RegisterRead): SourceLimits | null;
  /** Takes a read whose `version` is the one source that was chosen for it. */
  learn(read: RegisterRead, trail: Trail): void;
}

/** The undo log of the search: for each read that a rule has stored, the list that it went into. */
export type Trail = { removeLast(): void }[];

/** Reads in the order in which they ended. */
export class ReadsByEnd<T extends RegisterRead = RegisterRead> {
  readonly #reads: T[] = [];

  /** The last one that had ended before a moment. */
  before(moment: number): T | undefined {
    const reads = this.#reads;
    const last = reads.at(-1);
    if (last === undefined || last.operation.end < moment) return last;
    return reads[countBefore(reads.length, (i) => reads[i]!.operation.end >= moment) - 1];
  }

  add(read: T, trail: Trail): void {
    this.#reads.push(read);
    trail.push(this);
  }

  /** Adds a read only if its source began after the sources of all stored reads. */
  addIfNewer(read: T, trail: Trail): void {
    if (read.version.from > (this.#reads.at(-1)?.version.from ?? -Infinity)) this.add(read, trail);
  }

  removeLast(): void {
    this.#reads.pop();
  }
}

/** The state of a read to which the search came back. */
interface Retry {
  /** The first source that is left to try. */
  next: number;
  /** Sessions whose remaining writes need no try. */
  readonly sessions: Set<string | undefined>;
  /** By the index of an earlier read that had a part in the failures: a value of `alike`. */
  readonly blamed: Map<number, number>;
}

/** The source that the search has chosen for a read, and what it needs to come back to that read. */
interface Choice {
  readonly source: number;
  /** The length of the trail before the choice. */
  readonly trailLength: number;
  /** Whether the read could have shown a violation. */
  readonly isLimited: boolean;
  readonly retry: Retry | null;
}

/** Checks the guarantee `rule`. If all values are unique, the search takes each read once and never goes back. */
export function searchSources(
  subject: Subject,
  versions: ValueVersions,
  rule: SourceRule,
  outOfTime: OutOfTime,
): Finding {
  const reads = listReads(subject, versions);
  const trail: Trail = [];
  const choices: Choice[] = [];
  let retry: Retry | null = null;
  // For the witness: the operations of all conflicts, and the explanation of the first.
  const involved = new Set<Operation>();
  let why: readonly string[] | null = null;
  let hadChoice = false;

  while (choices.length < reads.length) {
    if (outOfTime()) return unknown(timeIsUp);

    // Go forward if the next read has a source.
    const read = reads[choices.length]!;
    const limits = rule.limitsOf(read);
    const source = findSource(read.version, limits, retry);
    if (source !== null) {
      choices.push({ source, trailLength: trail.length, isLimited: limits !== null, retry });
      rule.learn(read.version.count > 1 ? { ...read, version: sourceAt(read.version, source) } : read, trail);
      retry = null;
      continue;
    }

    // Otherwise blame the earlier reads that rule out its sources, and that could have chosen otherwise.
    const blamed: Map<number, number> = retry?.blamed ?? new Map<number, number>();
    if (why === null) for (const write of read.version.writers) involved.add(write);
    involved.add(read.operation);
    for (const objection of listObjections(read.version, limits)) {
      hadChoice ||= why !== null;
      why ??= objection.why();
      for (const write of objection.writes ?? []) involved.add(write);
      for (const [{ index, operation, version }, scope] of objection.reads) {
        involved.add(operation);
        for (const write of version.writers) involved.add(write);
        if (reads[index]!.version.count > 1) blame(blamed, index, scope);
      }
    }
    if (blamed.size === 0) return violated(null, hadChoice ? [...why!, noOtherChoice] : why!, [...involved]);

    // Jump back to the last of them, and undo all that the rule has learned since.
    hadChoice = true;
    const target = [...blamed.keys()].reduce((a, b) => Math.max(a, b));
    const failed = choices[target]!;
    choices.length = target;
    while (trail.length > failed.trailLength) trail.pop()!.removeLast();
    retry = ruleOut(reads[target]!, failed.source, blamed, failed.retry);
  }
  return { verdict: 'valid', seen: choices.filter(({ isLimited }) => isLimited).length };
}

function listReads({ operations }: Subject, versions: ValueVersions): readonly RegisterRead[] {
  const byEnd = operations.filter(({ outcome }) => outcome === 'ok').toSorted((a, b) => a.end - b.end);
  const reads: RegisterRead[] = [];
  for (const operation of byEnd) {
    for (const version of versions.shownIn(operation))
      reads.push({ index: reads.length, operation, version });
  }
  return reads;
}

const noOtherChoice =
  'equal values have several sources here: this takes the earliest one that each read can show, and every other choice fails too';

function sourceAt(version: ValueVersion, index: number): ValueVersion {
  return version instanceof AmbiguousVersion ? version.source(index) : version;
}

function countTooOld(version: ValueVersion, floor: number): number {
  return version instanceof AmbiguousVersion ? version.countEnded(floor) : 0;
}

/** The index of the earliest source that the limits allow and that is not ruled out. Null: there is none. */
function findSource(version: ValueVersion, limits: SourceLimits | null, retry: Retry | null): number | null {
  const floor = limits?.floor ?? -1;
  for (let i = retry?.next ?? countTooOld(version, floor); i < Math.max(1, version.count); i += 1) {
    const source = sourceAt(version, i);
    if (source.until < floor || retry?.sessions.has(source.writers[0]?.session) === true) continue;
    if ((limits?.replaced?.(source) ?? null) === null) return i;
  }
  return null;
}

function listObjections(version: ValueVersion, limits: SourceLimits | null): readonly Objection[] {
  if (limits === null) return [];
  const objections: Objection[] = [];
  const first = countTooOld(version, limits.floor);
  let hasOld = first > 0;
  for (let i = first; i < Math.max(1, version.count); i += 1) {
    const source = sourceAt(version, i);
    const isOld = source.until < limits.floor;
    hasOld ||= isOld;
    const objection = isOld ? null : (limits.replaced?.(source) ?? null);
    if (objection !== null) objections.push(objection);
  }
  return hasOld ? [...objections, limits.tooOld()] : objections;
}

function blame(blamed: Map<number, number>, index: number, scope: number): void {
  blamed.set(index, Math.min(scope, blamed.get(index) ?? scope));
}

/** Rules out a source of a read that led to a dead end, and those that would lead to the same one. */
function ruleOut(
  read: RegisterRead,
  source: number,
  blamed: ReadonlyMap<number, number>,
  earlierRetry: Retry | null,
): Retry {
  const retry: Retry = earlierRetry ?? { next: 0, sessions: new Set(), blamed: new Map() };
  const ownScope = blamed.get(read.index);
  retry.next = ownScope === alike.later ? Infinity : source + 1;
  if (ownScope === alike.laterOfSession)
    retry.sessions.add(sourceAt(read.version, source).writers[0]!.session);
  for (const [index, scope] of blamed) if (index !== read.index) blame(retry.blamed, index, scope);
  return retry;
}
