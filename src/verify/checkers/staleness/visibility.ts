/**
 * Measures how long each acknowledged write stayed invisible: the time from its acknowledgement to the start of the
 * last read that missed it.
 *
 *     write x=2 is acknowledged at 10 ms; reads at 15 ms and 40 ms show 1, and a read at 60 ms shows 2    30 ms
 *
 * The time is 0 if no read missed the write. These are lower bounds, because only a read can show that a write is
 * missing.
 */
import type { Operation } from '../../history/operation.ts';
import { Ancestry } from '../values/ancestry.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { judgeReads } from './staleness.ts';
import type { OutOfTime } from '../checker.ts';
import { byKey, elementsOf, type Subject, type TakenStep } from '../subject.ts';
import { shownBy, valueVersionsOf } from '../values/versions.ts';

/**
 * The times in ms, for each write of a register or set that a read followed. Null: out of time, or the keys are of
 * another kind.
 */
export function visibilityTimes(subject: Subject, outOfTime: OutOfTime): readonly number[] | null {
  if (subject.kind === 'set') return [...byKey(subject).values()].flatMap(timeElements);
  if (!subject.kind.endsWith('register')) return null;
  const judgedReads = judgeReads(subject, outOfTime);
  if (judgedReads === null) return null;

  const versions = valueVersionsOf(subject);
  const ancestry = new Ancestry(subject, versions);
  const times: number[] = [];
  for (const [key, reads] of Map.groupBy(judgedReads, ({ step }) => step.key)) {
    const lastReadStart = reads.reduce((last, { read }) => Math.max(last, read.start), -1);
    const writes = versions
      .acknowledged(key)
      .filter(({ end }) => end < lastReadStart)
      .toSorted((a, b) => a.start - b.start);

    // `Ancestry` puts the writes of a key into chains: one for each session if there are siblings, and otherwise only
    // one. For each chain, a read has a *horizon*: its value cannot have replaced a write that began after that moment.
    const stale = reads
      .filter(({ missed }) => missed > 0)
      .map(({ read, step }) => ({
        read,
        horizons: ancestry.horizonsOf(versions.of(key, shownBy(step)!, read, step), read),
      }))
      .toSorted((a, b) => b.read.start - a.read.start);

    for (const [chain, chainWrites] of Map.groupBy(writes, (write) => ancestry.chainOf(key, write))) {
      if (outOfTime()) return null;
      for (const ms of timeChain(chainWrites, chain, stale)) times.push(ms);
    }
  }
  return times;
}

/** The times for one set: the stable latency of Jepsen's set-full. Elements are compared as numbers and texts. */
function timeElements(keySteps: readonly TakenStep[]): readonly number[] {
  const done = keySteps.filter(({ operation }) => operation.outcome === 'ok');
  const latestFirst = done.filter(({ step }) => step.kind === 'read').toReversed();
  const lastStart = latestFirst[0]?.operation.start ?? -1;
  let pending = done.filter(({ operation, step }) => step.kind !== 'read' && operation.end < lastStart);
  const times = new Map(pending.map((add) => [add, 0]));

  // An addition stays pending while the reads show it. The first read that misses it gives its time.
  for (const { operation: read, step } of latestFirst) {
    const shown = new Set(elementsOf(step.value));
    pending = pending.filter((add) => {
      if (add.operation.end > read.start) return false;
      if (shown.has(add.step.value)) return true;
      times.set(add, read.startMs! - add.operation.endMs!);
      return false;
    });
  }
  return [...times.values()];
}

/** The times of the `writes` of one chain, which are sorted by start. `stale` has the latest read first. */
function timeChain(
  writes: readonly Operation[],
  chain: number,
  stale: readonly { readonly read: Operation; readonly horizons: ArrayLike<number> }[],
): readonly number[] {
  const times = writes.map(() => 0);
  // The latest read that missed a write gives the time, so each write is visited only once.
  const pending = new Skips(writes.length);
  for (const { read, horizons } of stale) {
    const firstMissed = countBefore(writes.length, (i) => writes[i]!.start > horizons[chain]!);
    for (let i = pending.from(firstMissed); i < writes.length; i = pending.from(i + 1)) {
      const write = writes[i]!;
      pending.skip(i);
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
