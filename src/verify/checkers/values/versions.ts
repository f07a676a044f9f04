/**
 * Finds the writes that a read of a register may have seen, and when they happened. The possible writes of a value are
 * its *sources*, and a *version* is a value with its sources:
 *
 *     write x=1   write x=2   write x=1   read x → 1    two sources: the first write and the third
 *     write x=1   read x → 1   write x=1                one source: the second write began after the read had ended
 *
 * nil is a value like any other, and the beginning of the history is a source of the initial value. Times are indexes of
 * events.
 */
import type { Operation } from '../../history/operation.ts';
import type { KeyStep } from '../../history/steps.ts';
import { formatValue, isSiblings, type Value } from '../../history/value.ts';
import { oncePerSubject, type Subject } from '../subject.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { entry } from '../walk.ts';

/** A value of a key, its possible writes and their time. The initial value has the time -1. */
export interface ValueVersion {
  readonly key: string;
  readonly value: Value;
  /** Empty if it is only the initial value, or if no operation wrote it. */
  readonly writers: readonly Operation[];
  /** The number of its sources: its writes, and the beginning if it is the initial value. */
  readonly count: number;
  /** The earliest start of these writes; of siblings, that of the newest one. */
  readonly from: number;
  /** The latest end of these writes. */
  readonly until: number;
}

/**
 * Compares two versions by real time: `a` is older if all its possible writes had ended before any write of `b` began.
 * In all other cases the order is not known. A store that orders writes by its clocks may break this order, and its
 * users notice.
 */
export function isOlder(a: ValueVersion, b: ValueVersion): boolean {
  return a.until < b.from;
}

/** A version for each source of one value, in the order in which they began, and the latest end up to each. */
interface Sources {
  readonly each: ValueVersion[];
  readonly ends: number[];
}

/**
 * A version with several sources for one read: the first `before` sources of the value, which began before the read, and
 * those that began `during` it.
 */
export class AmbiguousVersion implements ValueVersion {
  readonly key: string;
  readonly value: Value;
  readonly count: number;
  readonly from: number;
  readonly until: number;
  readonly #sources: Sources;
  readonly #countBeforeRead: number;
  readonly #duringRead: readonly ValueVersion[];

  constructor(all: Sources, before: number, during: readonly ValueVersion[]) {
    this.#sources = all;
    this.#countBeforeRead = before;
    this.#duringRead = during;
    ({ key: this.key, value: this.value, from: this.from } = this.source(0));
    this.count = before + during.length;
    this.until = during.reduce((last, { until }) => Math.max(last, until), all.ends[before - 1] ?? -1);
  }

  /** Made on demand, because thousands of reads can each have thousands of writers. */
  get writers(): readonly Operation[] {
    return [...this.#sources.each.slice(0, this.#countBeforeRead), ...this.#duringRead].flatMap(
      ({ writers }) => writers,
    );
  }

  source(index: number): ValueVersion {
    return index < this.#countBeforeRead
      ? this.#sources.each[index]!
      : this.#duringRead[index - this.#countBeforeRead]!;
  }

  /** The number of leading sources that had all ended before a moment. */
  countEnded(moment: number): number {
    return countBefore(this.#countBeforeRead, (i) => this.#sources.ends[i]! >= moment);
  }
}

/** The versions of registers, by key and value. Each source has one object, so that callers can compare them. */
export class ValueVersions {
  readonly #byKey = new Map<string, Map<string, ValueVersion | Sources>>();
  readonly #acknowledged = new Map<string, Operation[]>();
  readonly #steps: Subject['steps'];
  readonly #initial: string;
  /** By the id of an operation: the result of `shownIn`, which each claim asks for. */
  readonly #shown: (readonly ValueVersion[] | undefined)[];
  #repeats = false;

  constructor({ operations, steps, initial }: Subject) {
    this.#steps = steps;
    this.#shown = steps.map(() => undefined);
    this.#initial = formatValue(initial);
    for (const operation of operations) {
      if (operation.outcome === 'fail') continue;
      for (const step of steps[operation.id]!) {
        if (step.kind === 'read') continue;
        this.#add(step.key, step.value, operation);
        if (operation.outcome === 'ok') entry(this.#acknowledged, step.key, () => []).push(operation);
      }
    }
  }

  /** Whether some value has several sources. */
  get repeats(): boolean {
    return this.#repeats;
  }

  /**
   * The version that an operation saw. A write that began after its end cannot be the source, and neither can its own
   * writes from `step` on. If that leaves none, the first write of the value counts.
   */
  of(key: string, value: Value, read: Operation, step?: KeyStep): ValueVersion {
    if (isSiblings(value)) {
      return joinSiblings(
        key,
        value,
        value.siblings.map((sibling) => this.of(key, sibling, read, step)),
      );
    }
    const text = formatValue(value);
    const stored = entry(this.#ofKey(key), text, () => this.#unwritten(key, value));
    if (!('each' in stored)) return stored;

    const { each } = stored;
    const countBegunBy = (moment: number): number => countBefore(each.length, (i) => each[i]!.from >= moment);
    const before = countBegunBy(read.start);

    // A transaction can read its own writes, but only those of its earlier steps.
    const steps = this.#steps[read.id]!;
    const earlierOwnWrites = steps
      .slice(0, step === undefined ? undefined : steps.indexOf(step))
      .filter(
        (earlier) => earlier.kind !== 'read' && earlier.key === key && formatValue(earlier.value) === text,
      ).length;
    const during = each
      .slice(before, countBegunBy(read.end))
      .filter(({ writers }, i) => writers[0] !== read || i < earlierOwnWrites);

    if (before + during.length > 1) return new AmbiguousVersion(stored, before, during);
    return during[0] ?? each[0]!;
  }

  /** The versions that an operation saw, in the order of its steps. */
  shownIn(operation: Operation): readonly ValueVersion[] {
    return (this.#shown[operation.id] ??= this.#steps[operation.id]!.filter(
      (step) => shownBy(step) !== undefined,
    ).map((step) => this.of(step.key, shownBy(step)!, operation, step)));
  }

  /** All operations that may have written a value, in order of invocation. */
  writersOf(key: string, value: Value): readonly Operation[] {
    const stored = this.#byKey.get(key)?.get(formatValue(value));
    if (stored === undefined) return [];
    return 'each' in stored ? stored.each.flatMap(({ writers }) => writers) : stored.writers;
  }

  /** Acknowledged writes of a key, in order of invocation. */
  acknowledged(key: string): readonly Operation[] {
    return this.#acknowledged.get(key) ?? [];
  }

  #ofKey(key: string): Map<string, ValueVersion | Sources> {
    return entry(this.#byKey, key, () => new Map<string, ValueVersion | Sources>());
  }

  #add(key: string, value: Value, write: Operation): void {
    const versions = this.#ofKey(key);
    const text = formatValue(value);
    const version = { key, value, writers: [write], count: 1, from: write.start, until: write.end };
    const stored = versions.get(text) ?? (text === this.#initial ? this.#unwritten(key, value) : undefined);
    if (stored === undefined) {
      versions.set(text, version);
      return;
    }
    const sources = 'each' in stored ? stored : { each: [stored], ends: [stored.until] };
    sources.each.push(version);
    sources.ends.push(Math.max(sources.ends.at(-1)!, write.end));
    versions.set(text, sources);
    this.#repeats = true;
  }

  /**
   * The version of a value that no operation wrote: the initial value, or an unknown one, which cannot be compared
   * with any other.
   */
  #unwritten(key: string, value: Value): ValueVersion {
    const initial = formatValue(value) === this.#initial;
    return { key, value, writers: [], count: initial ? 1 : 0, from: -1, until: initial ? -1 : Infinity };
  }
}

export const valueVersionsOf = oncePerSubject((subject) => new ValueVersions(subject));

/** One version for all siblings. They are older than another version if all of them are, and newer if one of them is. */
function joinSiblings(key: string, value: Value, each: readonly ValueVersion[]): ValueVersion {
  return {
    key,
    value,
    writers: each.flatMap(({ writers }) => writers),
    count: each.reduce((sum, { count }) => sum + count, 0),
    from: Math.max(...each.map(({ from }) => from)),
    until: Math.max(...each.map(({ until }) => until)),
  };
}

/** The value of its key that a step showed; undefined: none. */
export function shownBy(step: KeyStep): Value | undefined {
  if (step.kind === 'read') return step.value;
  return step.kind === 'cas' ? step.from : undefined;
}
