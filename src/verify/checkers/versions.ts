import type { Operation } from '../history/operation.ts';
import type { KeyStep } from '../history/steps.ts';
import { formatValue, isSiblings, type Siblings, type Value } from '../history/value.ts';
import type { Subject } from './subject.ts';
import { countBefore } from '../../lib/sorted.ts';

/** A value of a key, its possible writes and their time. The initial value has the time -1. */
export interface ValueVersion {
  readonly key: string;
  readonly value: Value;
  /** Empty if it is only the initial value, or if no operation wrote it. */
  readonly writers: readonly Operation[];
  /** The earliest start of these writes; of siblings, that of the newest one. */
  readonly from: number;
  /** The latest end of these writes. */
  readonly until: number;
}

/**
 * Compares two versions by real time: `a` is older if all its possible writes had ended before any write of `b`
 * began. In all other cases the order is not known.
 */
export function isOlder(a: ValueVersion, b: ValueVersion): boolean {
  return a.until < b.from;
}

/** The versions of registers, by key and value. */
export class ValueVersions {
  readonly #byKey = new Map<string, Map<string, ValueVersion>>();
  readonly #writes = new Map<string, Operation[]>();
  /** For each writer of a version, the latest end among the writers up to it. */
  readonly #latestEnds = new Map<ValueVersion, readonly number[]>();
  readonly #initial: Value;

  constructor({ operations, steps, initial }: Subject) {
    this.#initial = initial;
    for (const operation of operations) {
      if (operation.outcome === 'fail') continue;
      for (const step of steps[operation.id]!) {
        if (step.kind === 'read') continue;
        this.#add(step.key, step.value, operation);
        if (operation.outcome !== 'ok') continue;
        const acknowledged = this.#writes.get(step.key) ?? [];
        acknowledged.push(operation);
        this.#writes.set(step.key, acknowledged);
      }
    }
  }

  of(key: string, value: Value): ValueVersion {
    if (isSiblings(value)) return this.#together(key, value);
    return this.#byKey.get(key)?.get(formatValue(value)) ?? this.#unwritten(key, value);
  }

  /** The `until` of a value for a read that ended at `readEnd`: a write that began later cannot be the one that it shows. */
  findUntil(key: string, value: Value, readEnd: number): number {
    const version = this.of(key, value);
    const { writers, from, until } = version;
    if (isSiblings(value) || from > readEnd) return until;
    const begun = countBefore(writers.length, (i) => writers[i]!.start > readEnd);
    if (begun === writers.length) return until;
    let latest = -1;
    const ends = this.#latestEnds.get(version) ?? writers.map(({ end }) => (latest = Math.max(latest, end)));
    this.#latestEnds.set(version, ends);
    return ends[begun - 1] ?? -1;
  }

  /** Siblings are older than a version if all of them are, and newer than a version if one of them is. */
  #together(key: string, value: Siblings): ValueVersion {
    const each = value.siblings.map((one) => this.of(key, one));
    return {
      key,
      value,
      writers: each.flatMap(({ writers }) => writers),
      from: Math.max(...each.map(({ from }) => from)),
      until: Math.max(...each.map(({ until }) => until)),
    };
  }

  /** Acknowledged writes of a key, in order of invocation. */
  acknowledged(key: string): readonly Operation[] {
    return this.#writes.get(key) ?? [];
  }

  get keys(): Iterable<string> {
    return this.#byKey.keys();
  }

  #add(key: string, value: Value, operation: Operation): void {
    const versions = this.#byKey.get(key) ?? new Map<string, ValueVersion>();
    this.#byKey.set(key, versions);
    const text = formatValue(value);
    const known = versions.get(text) ?? (this.#isInitial(text) ? this.#unwritten(key, value) : undefined);
    versions.set(text, {
      key,
      value,
      writers: [...(known?.writers ?? []), operation],
      from: Math.min(known?.from ?? Infinity, operation.start),
      until: Math.max(known?.until ?? -Infinity, operation.end),
    });
  }

  #isInitial(text: string): boolean {
    return text === formatValue(this.#initial);
  }

  /**
   * The version of a value that no operation wrote: the initial value, or an unknown one, which cannot be compared
   * with any other.
   */
  #unwritten(key: string, value: Value): ValueVersion {
    const initial = this.#isInitial(formatValue(value));
    return { key, value, writers: [], from: -1, until: initial ? -1 : Infinity };
  }
}

/** The value of its key that a step showed; undefined: none. */
export function shownBy(step: KeyStep): Value | undefined {
  if (step.kind === 'read') return step.value;
  return step.kind === 'cas' ? step.from : undefined;
}
