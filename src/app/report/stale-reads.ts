import { precedes, type Operation } from '../../verify/history/operation.ts';
import { formatValue, isList, valuesIn } from '../../verify/history/value.ts';
import { findBoundary } from '../../lib/sorted.ts';
import type { AnswerDetails } from './answer-details.ts';
import type { MissedWrite } from './missed-writes.ts';
import { namePerson, sayDeed, sayKey, sayRead, sayElapsed, sayValue, sayWrite } from './plain-words.ts';

/** The label of each kind of stale read, the worst first. A client can notice all but the last by itself. */
export const staleLabels = {
  order: 'wrong order',
  own: 'misses own write',
  back: 'back in time',
  plain: 'stale',
} as const;

/** The terms with which `watch` begins its sentence. */
export const staleTerms = {
  order: 'wrong order',
  own: 'stale read',
  back: 'back in time',
  plain: 'stale read',
} as const;

export interface StaleRead extends MissedWrite {
  readonly kind: keyof typeof staleLabels;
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
  losses: ReadonlyMap<number, string>,
  details: AnswerDetails,
): (read: Operation, missed: Operation) => StaleRead {
  const reads = Map.groupBy(
    operations.filter((one) => one.f === 'read' && one.outcome === 'ok' && namePerson(one) !== null),
    ({ session }) => session,
  );
  const writes = operations.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  const byValue = Map.groupBy(
    writes.filter(({ f }) => f === 'write' || f === 'delete' || f === 'incr'),
    (one) => formatValue([one.key, one.f === 'incr' ? Number(details.findResult(one)) : one.input]),
  );
  const byAuthor = Map.groupBy(
    writes.filter(({ outcome, line }) => outcome === 'ok' && !losses.has(line)),
    ({ key, session }) => formatValue([key, session]),
  );
  /** True if the read shows `missed` or a later write. A value can be written twice, so the value alone is no proof. */
  const hasPassed = (read: Operation, missed: Operation): boolean => {
    if (isList(read.output)) return showsWrite(read, missed);
    const isNewer = (write: Operation): boolean => write === missed || precedes(missed, write);
    return (read.output === null ? [null] : valuesIn(read.output)).some((value) => {
      const sources = (byValue.get(formatValue([read.key, value])) ?? []).filter(
        (one) => !precedes(read, one),
      );
      if (value !== null && sources.length > 0 && sources.every(isNewer)) return true;
      return sources.some(
        (one) =>
          isNewer(one) && (details.hasApplied(read, one) || (one.node === read.node && precedes(one, read))),
      );
    });
  };
  return (read, missed) => {
    const own = reads.get(read.session);
    if (own === undefined) return { kind: 'plain', read, missed };
    if (missed.session === read.session) return { kind: 'own', read, missed };
    const written = byAuthor.get(formatValue([read.key, read.session])) ?? [];
    const last = written[findBoundary(written, (one) => precedes(one, read)) - 1];
    if (last !== undefined && precedes(missed, last) && !showsWrite(read, last))
      return { kind: 'own', read, missed: last };
    const end = findBoundary(own, ({ start }) => start < read.start);
    const ahead = own
      .slice(Math.max(0, end - mostEarlier), end)
      .filter((one) => precedes(one, read) && hasPassed(one, missed));
    const before = ahead.findLast(({ key }) => key === read.key) ?? ahead.at(-1);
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
    const reader = sayRead(read, kind === 'own' ? 'own read' : 'read');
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
