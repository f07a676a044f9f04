import type { Operation } from '../../history/operation.ts';
import { Ancestry } from '../values/ancestry.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { judgeReads } from './staleness.ts';
import type { OutOfTime } from '../checker.ts';
import { byKey, elementsOf, type Subject, type TakenStep } from '../subject.ts';
import { shownBy, valueVersionsOf } from '../values/versions.ts';

/**
 * For each acknowledged write of a register or a set that was followed by a read: the time in ms from its
 * acknowledgement to the last read that missed it; 0 if none did. These are lower bounds, because only a read can show
 * that a write is missing. Null: out of time, or the keys are of another kind.
 */
export function visibilityTimes(subject: Subject, outOfTime: OutOfTime): readonly number[] | null {
  if (subject.kind === 'set') return [...byKey(subject).values()].flatMap(timeElements);
  if (!subject.kind.endsWith('register')) return null;
  const judgedReads = judgeReads(subject, outOfTime);
  if (judgedReads === null) return null;
  const versions = valueVersionsOf(subject);
  const ancestry = new Ancestry(subject, versions);
  const times: number[] = [];
  for (const [key, seen] of Map.groupBy(judgedReads, ({ step }) => step.key)) {
    const lastRead = seen.reduce((last, { read }) => Math.max(last, read.start), -1);
    const writes = versions
      .acknowledged(key)
      .filter(({ end }) => end < lastRead)
      .toSorted((a, b) => a.start - b.start);
    const stale = seen
      .filter(({ missed }) => missed > 0)
      .map(({ read, step }) => ({
        read,
        horizons: ancestry.horizonsOf(versions.of(key, shownBy(step)!, read, step), read),
      }))
      .toSorted((a, b) => b.read.start - a.read.start);
    for (const [chain, own] of Map.groupBy(writes, (write) => ancestry.chainOf(key, write))) {
      if (outOfTime()) return null;
      for (const ms of timeChain(own, chain, stale)) times.push(ms);
    }
  }
  return times;
}

/** The stable latency of Jepsen's set-full, for one set. Elements are compared as numbers and texts. */
function timeElements(taken: readonly TakenStep[]): readonly number[] {
  const done = taken.filter(({ operation }) => operation.outcome === 'ok');
  const reads = done.filter(({ step }) => step.kind === 'read').toReversed();
  const lastStart = reads[0]?.operation.start ?? -1;
  let adds = done.filter(({ operation, step }) => step.kind !== 'read' && operation.end < lastStart);
  const times = new Map(adds.map((add) => [add, 0]));
  for (const { operation: read, step } of reads) {
    const shown = new Set(elementsOf(step.value));
    adds = adds.filter((add) => {
      if (add.operation.end > read.start) return false;
      if (shown.has(add.step.value)) return true;
      times.set(add, read.startMs! - add.operation.endMs!);
      return false;
    });
  }
  return [...times.values()];
}

/** `writes`: those of one chain, in the order in which they began. `stale`: the latest read first. */
function timeChain(
  writes: readonly Operation[],
  chain: number,
  stale: readonly { readonly read: Operation; readonly horizons: ArrayLike<number> }[],
): readonly number[] {
  const times = writes.map(() => 0);
  // The latest read that missed a write gives the time, so each write is visited only once.
  const left = new Skips(writes.length);
  for (const { read, horizons } of stale) {
    const newer = countBefore(writes.length, (i) => writes[i]!.start > horizons[chain]!);
    for (let i = left.from(newer); i < writes.length; i = left.from(i + 1)) {
      const write = writes[i]!;
      left.skip(i);
      // If the write had not ended before this read, no earlier read could miss it either.
      if (write.end < read.start) times[i] = Math.max(0, read.startMs! - write.endMs!);
    }
  }
  return times;
}

/** Finds the next number that was not skipped, in almost constant time (a union-find structure). */
class Skips {
  readonly #next: number[];

  constructor(length: number) {
    this.#next = Array.from({ length: length + 1 }, (_, i) => i);
  }

  from(index: number): number {
    let root = index;
    while (this.#next[root] !== root) root = this.#next[root]!;
    for (let at = index; this.#next[at] !== root && at !== root;) {
      const next = this.#next[at]!;
      this.#next[at] = root;
      at = next;
    }
    return root;
  }

  skip(index: number): void {
    this.#next[index] = index + 1;
  }
}
