import type { StaleRead } from '../../verify/checkers/staleness/stale-reads.ts';
import { precedes, type Operation } from '../../verify/history/operation.ts';
import { isList } from '../../verify/history/value.ts';
import { sayDeed, sayKey, sayRead, sayElapsed, sayValue, sayWrite } from './plain-words.ts';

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
