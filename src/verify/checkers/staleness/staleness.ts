/**
 * Counts the acknowledged writes that each read has missed.
 *
 *     write x=1   write x=2   write x=3   read x → 1    stale: it misses 2 writes
 *
 * The counts are lower bounds, because a write that is concurrent with the one that was read never counts. Only a
 * multi-value register has to show such a write too, or a value that may have replaced it. The figures count every
 * stale read, and the witness is the worst.
 */
import type { Operation } from '../../history/operation.ts';
import type { KeyStep } from '../../history/steps.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { Ancestry } from '../values/ancestry.ts';
import {
  type Checker,
  type Figures,
  type OutOfTime,
  nameAlike,
  timeIsUp,
  unknown,
  violated,
} from '../checker.ts';
import { copiesIn, countCopies } from '../values/copies.ts';
import { Deletions } from '../values/deletions.ts';
import { isCollection } from '../values/provenance.ts';
import { Replacements } from '../values/replacements.ts';
import { countBefore } from '../../../lib/sorted.ts';
import type { Subject, TakenStep } from '../subject.ts';
import { valueVersionsOf, shownBy, type ValueVersion } from '../values/versions.ts';
import { describeOperation } from '../words.ts';

export const staleness: Checker = {
  name: 'staleness',
  claim: 'No read misses a write that was acknowledged before the read began.',
  source:
    'Golab et al., Client-centric Benchmarking of Eventual Consistency, 2014 (k and Δ); Bailis et al., Probabilistically Bounded Staleness, 2012 (time until visible)',
  takes: ['register', 'cas-register', 'multi-value-register', 'set', 'list'],
  transactions: true,
  isSmall: true,
  minimum: { count: 1, of: 'read after an acknowledged write of the key' },
  check(subject, outOfTime) {
    const judgedReads = judgeReads(subject, outOfTime);
    if (judgedReads === null) return unknown(timeIsUp);
    const figures = { ...figuresOf(judgedReads), ...countSiblings(subject) };

    let worst: JudgedRead | null = null;
    for (const judged of judgedReads) if (judged.missed > (worst?.missed ?? 0)) worst = judged;
    if (worst === null) return { verdict: 'valid', seen: judgedReads.length, figures };

    const { read, missed, first, ms } = worst;
    const age = ms === null ? '' : `, the first of them for ${Math.round(ms)} ms`;
    const why = `${describeOperation(read)} missed ${missed === 1 ? 'a write' : `${missed} writes`} acknowledged before it began${age}: ${describeOperation(first!)}`;
    return { ...violated('stale read', [why], [first!, read, ...findPremises(subject, worst)]), figures };
  },
};

/** The other writes that make a read stale: those of the value that it shows, or of the earlier copies in a list. */
function findPremises(subject: Subject, { read, step, first }: JudgedRead): readonly Operation[] {
  if (subject.kind === 'set') return [];
  const versions = valueVersionsOf(subject);
  if (subject.kind !== 'list') return nameAlike(versions.of(step.key, shownBy(step)!, read, step).writers);
  return subject.steps[first!.id]!.flatMap(({ kind, key, value }) =>
    kind === 'read' || key !== step.key
      ? []
      : nameAlike(versions.of(key, value, read).writers.filter(({ end }) => end < first!.end)),
  );
}

/**
 * A read that could have missed a write: how many acknowledged writes it missed, and the first of them that ended.
 */
export interface JudgedRead {
  readonly read: Operation;
  readonly step: KeyStep;
  readonly missed: number;
  readonly first: Operation | null;
  /**
   * The time from the end of `first` to the start of the read; null: the read missed nothing, or times are not known.
   */
  readonly ms: number | null;
}

/** Finds every read that could have missed a write. Null: out of time. */
export function judgeReads(subject: Subject, outOfTime: OutOfTime): readonly JudgedRead[] | null {
  return isCollection(subject.kind)
    ? judgeCollections(subject, outOfTime)
    : judgeRegisters(subject, outOfTime);
}

/** The final reads of a load are no reads of its clients, so figures count them separately. */
export function isStaleForClient({ read, missed }: JudgedRead): boolean {
  return missed > 0 && !read.final;
}

function judgedRead(read: Operation, step: KeyStep, missed: number, first: Operation | null): JudgedRead {
  const known = first !== null && first.endMs !== null && read.startMs !== null;
  return { read, step, missed, first, ms: known ? Math.max(0, read.startMs - first.endMs) : null };
}

/**
 * Checks registers key by key, in real time. `Ancestry` puts the writes of a key into chains: one for each session if
 * there are siblings, and otherwise only one. In each chain, a value has a *horizon*: it cannot have replaced a write
 * that began after that moment. So a read of the value has missed each such write that was acknowledged before it.
 */
function judgeRegisters(subject: Subject, outOfTime: OutOfTime): readonly JudgedRead[] | null {
  const versions = valueVersionsOf(subject);
  const replacements = subject.kind === 'multi-value-register' ? new Replacements(subject) : null;
  const ancestry = new Ancestry(subject, versions);
  const deletions = new Deletions(subject);
  const judgedReads: JudgedRead[] = [];
  for (const [key, reads] of readsByKey(subject)) {
    const byEnd = versions.acknowledged(key).toSorted((a, b) => a.end - b.end);
    const chains = Map.groupBy(byEnd, (write) => ancestry.chainOf(key, write));
    // By chain: the starts of the writes that have ended so far, each labelled with its index in `byEnd`.
    const endedWrites = new Map(
      [...chains].map(([chain, writes]) => [chain, new FenwickTree(writes.map(({ start }) => start))]),
    );
    let endedCount = 0;

    for (const { operation, step, value } of reads.toSorted(
      (a, b) => a.operation.start - b.operation.start,
    )) {
      if (outOfTime()) return null;
      while (endedCount < byEnd.length && byEnd[endedCount]!.end < operation.start) {
        const write = byEnd[endedCount]!;
        endedWrites.get(ancestry.chainOf(key, write))!.add(write.start, endedCount);
        endedCount += 1;
      }
      if (endedCount === 0) continue;

      const version = versions.of(key, value, operation, step);
      if (deletions.has(key)) {
        const acknowledged = byEnd.slice(0, endedCount);
        const judged = judgeAfterDeletions(
          { operation, step, version },
          acknowledged,
          deletions,
          replacements!,
        );
        if (judged !== null) judgedReads.push(judged);
        continue;
      }

      const horizons = ancestry.horizonsOf(version, operation);
      let missed = 0;
      let firstIndex = Infinity;
      for (const [chain, tree] of endedWrites) {
        const { count, min } = tree.after(horizons[chain]!);
        missed += count;
        firstIndex = Math.min(firstIndex, min);
      }
      judgedReads.push(judgedRead(operation, step, missed, missed === 0 ? null : byEnd[firstIndex]!));
    }
  }
  return judgedReads;
}

/**
 * Checks each write by itself, since a deletion can leave siblings that are older than what it removed. Null: the read
 * could not have shown that any of these writes is missing.
 */
function judgeAfterDeletions(
  { operation, step, version }: TakenStep & { readonly version: ValueVersion },
  acknowledged: readonly Operation[],
  deletions: Deletions,
  replacements: Replacements,
): JudgedRead | null {
  const shown = new Set(valuesIn(version.value).map(formatValue));
  const judged = acknowledged.flatMap((write) => {
    const isBehind = deletions.isBehind(version, operation, write, true);
    const hasToStay = replacements.from(write) > operation.end;
    if (isBehind === null && !hasToStay) return [];
    return [{ write, isMissing: isBehind === true || (hasToStay && !shown.has(formatValue(write.input))) }];
  });
  if (judged.length === 0) return null;
  const missing = judged.filter(({ isMissing }) => isMissing);
  return judgedRead(operation, step, missing.length, missing[0]?.write ?? null);
}

function judgeCollections(subject: Subject, outOfTime: OutOfTime): readonly JudgedRead[] | null {
  const judgedReads: JudgedRead[] = [];
  const versions = valueVersionsOf(subject);
  for (const [key, reads] of readsByKey(subject)) {
    const writes = [...new Set(versions.acknowledged(key))].toSorted((a, b) => a.end - b.end);
    const nextCopy = countCopies(subject.kind);
    // For each write, the elements that it added. The second 7 in a list has another name than the first.
    const added = writes.map(({ id }) =>
      subject.steps[id]!.flatMap((step) =>
        step.key === key && step.kind !== 'read' ? [nextCopy(step.value)] : [],
      ),
    );

    for (const { operation, step, value } of reads) {
      if (outOfTime()) return null;
      const endedCount = countBefore(writes.length, (i) => writes[i]!.end >= operation.start);
      if (endedCount === 0) continue;
      const shown = copiesIn(value, subject.kind);
      let missed = 0;
      let first: Operation | null = null;
      for (let i = 0; i < endedCount; i += 1) {
        if (added[i]!.every((text) => shown.has(text))) continue;
        missed += 1;
        first ??= writes[i]!;
      }
      judgedReads.push(judgedRead(operation, step, missed, first));
    }
  }
  return judgedReads;
}

function readsByKey({ operations, steps }: Subject) {
  const reads = operations.flatMap((operation) => {
    if (operation.outcome !== 'ok') return [];
    return steps[operation.id]!.flatMap((step) => {
      const value = shownBy(step);
      return value === undefined ? [] : [{ operation, step, key: step.key, value }];
    });
  });
  return Map.groupBy(reads, ({ key }) => key);
}

/**
 * `reads` and `stale` leave out final reads, so that one is a share of the other.
 *
 * `versionsMax`: the most writes that one read missed (k in the literature). The age of a stale read is the time since
 * its first missed write was acknowledged (t). `visibleMs` is the greatest age: how long it took until all later reads
 * saw every write.
 */
function figuresOf(judgedReads: readonly JudgedRead[]): Figures {
  const stale = judgedReads.filter(isStaleForClient);
  const staleFinal = judgedReads.filter(({ read, missed }) => read.final && missed > 0).length;
  const ages = stale.flatMap(({ ms }) => (ms === null ? [] : [ms])).toSorted((a, b) => a - b);
  const quantile = (share: number): number | null => ages[Math.ceil(ages.length * share) - 1] ?? null;
  const timed = judgedReads.some(({ read }) => read.startMs !== null);
  return {
    reads: judgedReads.filter(({ read }) => !read.final).length,
    stale: stale.length,
    ...(staleFinal > 0 && { staleFinal }),
    versionsMax: stale.reduce((max, { missed }) => Math.max(max, missed), 0),
    staleMsMedian: quantile(0.5),
    staleMsP99: quantile(0.99),
    visibleMs: timed ? (quantile(1) ?? 0) : null,
  };
}

function countSiblings({ kind, operations }: Subject): Figures {
  if (kind !== 'multi-value-register') return {};
  const counts = operations.flatMap(({ f, outcome, final, output }) =>
    f === 'read' && outcome === 'ok' && !final ? [valuesIn(output).length] : [],
  );
  return {
    readsWithSiblings: counts.filter((count) => count > 1).length,
    siblingsMax: counts.reduce((max, count) => Math.max(max, count), 0),
  };
}

/**
 * A set of numbers with labels, as a Fenwick tree. It finds how many numbers are greater than a given one, and the
 * least label among them, in O(log n). All possible numbers are known from the beginning.
 */
class FenwickTree {
  readonly #numbers: readonly number[];
  readonly #counts: Int32Array;
  readonly #min: Float64Array;

  constructor(numbers: readonly number[]) {
    this.#numbers = numbers.toSorted((a, b) => a - b);
    this.#counts = new Int32Array(numbers.length + 1);
    this.#min = new Float64Array(numbers.length + 1).fill(Infinity);
  }

  add(number: number, label: number): void {
    for (let i = this.#fromEnd(number); i < this.#counts.length; i += i & -i) {
      this.#counts[i]! += 1;
      this.#min[i] = Math.min(this.#min[i]!, label);
    }
  }

  after(number: number): { readonly count: number; readonly min: number } {
    let count = 0;
    let min = Infinity;
    const greater =
      this.#numbers.length - countBefore(this.#numbers.length, (i) => this.#numbers[i]! > number);
    for (let i = greater; i > 0; i -= i & -i) {
      count += this.#counts[i]!;
      min = Math.min(min, this.#min[i]!);
    }
    return { count, min };
  }

  /** The index of a number in the tree. The greatest number has index 1. */
  #fromEnd(number: number): number {
    return this.#numbers.length - countBefore(this.#numbers.length, (i) => this.#numbers[i]! >= number);
  }
}
