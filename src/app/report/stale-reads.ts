import { precedes, type Operation } from '../../verify/history/operation.ts';
import { formatValue, isList, valuesIn } from '../../verify/history/value.ts';
import { findBoundary } from '../../lib/sorted.ts';
import { namePerson, sayDeed, sayKey, sayRead, sayElapsed, sayValue, sayWrite } from './plain-words.ts';

/** The label of each kind of stale read, the worst first. A client can notice all but the last by itself. */
export const staleLabels = {
  order: 'out of order',
  own: 'misses own write',
  back: 'back in time',
  plain: 'stale',
} as const;

export interface StaleRead {
  readonly kind: keyof typeof staleLabels;
  readonly read: Operation;
  /** The first write that it lacks, although that was acknowledged before it began. */
  readonly missed: Operation;
  /** For `order` and `back`: the earlier read of the same person that showed more. */
  readonly before?: Operation;
}

/** A load can have very many stale reads, so each is compared only with the last reads of its client. */
const mostEarlier = 8;

export function showsWrite(read: Operation, { key, input }: Operation): boolean {
  if (read.f !== 'read' || read.outcome !== 'ok' || read.key !== key || input === null) return false;
  return (isList(read.output) ? read.output : valuesIn(read.output)).includes(input);
}

/** Returns a function that finds the kind of a stale read among these operations of one history. */
export function createStaleSorter(
  operations: readonly Operation[],
): (read: Operation, missed: Operation) => StaleRead {
  const reads = Map.groupBy(
    operations.filter((one) => one.f === 'read' && one.outcome === 'ok' && namePerson(one) !== null),
    ({ session }) => session,
  );
  const writes = Map.groupBy(
    operations.filter(({ f, input }) => f === 'write' && input !== null),
    ({ key, input }) => formatValue([key, input]),
  );
  return (read, missed) => {
    const own = reads.get(read.session);
    if (own === undefined) return { kind: 'plain', read, missed };
    if (missed.session === read.session) return { kind: 'own', read, missed };
    const end = findBoundary(own, ({ start }) => start < read.start);
    const earlier = own.slice(Math.max(0, end - mostEarlier), end).filter((one) => precedes(one, read));
    const same = earlier.findLast((one) => showsWrite(one, missed));
    if (same !== undefined) return { kind: 'back', read, missed, before: same };
    const before = earlier.findLast(
      ({ key, output }) =>
        !isList(output) && writes.get(formatValue([key, output]))?.every((one) => precedes(missed, one)),
    );
    if (before === undefined) return { kind: 'plain', read, missed };
    return { kind: before.key === read.key ? 'back' : 'order', read, missed, before };
  };
}

/** A sentence without its capital letter and full stop. */
export function sayStaleRead({ kind, read, missed, before }: StaleRead): string {
  const later = sayGap(before ?? missed, read);
  const isWhole = read.f === 'read' && !isList(read.output);
  // Without quotes, a value such as `old` would read as a word of the sentence.
  const value = sayValue(read.output).replace(/^(?!nothing$)\p{Ll}+$/u, '"$&"');
  if (before === undefined) {
    const reader = kind === 'own' ? sayRead(read).replace("'s read", "'s own read") : sayRead(read);
    return `${sayWrite(missed)} was confirmed; ${later} ${reader} still ${isWhole ? `returned ${value}` : 'lacked it'}`;
  }
  if (kind === 'back') return `${sayDeed(before)}; ${later} ${sayRead(read)} went back to ${value}`;
  return `${sayDeed(before)}, but then got ${value} for ${sayKey(read)}, although ${sayWrite(missed)} came first`;
}

/** `740 ms later`, from the end of `a` to the start of `b`, which did not start before `a`. */
export function sayGap(a: Operation, b: Operation): string {
  if (!precedes(a, b)) return a.outcome === 'info' ? 'then' : 'meanwhile';
  return a.endMs === null || b.startMs === null ? 'later' : `${sayElapsed(b.startMs - a.endMs)} later`;
}
