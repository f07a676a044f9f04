/* oxlint-disable no-restricted-globals -- `Date` only converts given times here, and never reads the clock. */
/**
 * Replaces the times, UUIDs and JSON Web Tokens in a text by marks, because they differ between correct runs of a
 * program:
 *
 *     paid 2027-01-15 08:00:01, receipt 0b8f6c1e-5a2d-4c3b-9e7f-1a2b3c4d5e6f    becomes    paid <time>, receipt <uuid>
 */
import { createHashedSet } from './hashed-set.ts';
import type { DataItem, DataItems } from './items.ts';

export const timeMark = '<time>';
export const uuidMark = '<uuid>';
export const tokenMark = '<jwt>';

/** A JSON Web Token encodes the second in which it was made. */
const webTokens = /(?<![\w-])eyJ[\w-]+\.eyJ[\w-]+\.[\w-]*/g;
const uuids = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** ISO 8601 and SQL; then HTTP, and JavaScript's `String(date)`. */
const writtenTimes =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?|[A-Z][a-z]{2},? (?:\d\d \w{3}|\w{3} \d\d) \d{4} \d\d:\d\d:\d\d(?: GMT(?:[+-]\d{4})?)?/g;
/** From seconds to nanoseconds since 1970. The id of a stream's entry has a counter behind it. */
const epochTimes = /(?<![\d.])(\d{10})(?:\d{3}-\d+|(?:\d{3}){0,3}(?:\.\d+)?)(?!\d)/g;
/** A number counts as a Unix time only this near to the present. That includes the end of a subscription for a year. */
const nearSeconds = 400 * 86_400;

/**
 * Returns the function that masks a text. `runs`: the data at the start of a sweep, and after its two clean runs. A UUID
 * that is in the start or in both runs is not random, and stays.
 */
export function createTextMask(
  nowMs: number,
  runs: readonly [start: DataItems, first: DataItems, second: DataItems] | readonly [],
): (text: string) => string {
  const fixed = createHashedSet(() => (runs.length === 0 ? [] : listFixedUuids(...runs)));
  return (text) => {
    const withoutTokens = text.replaceAll(webTokens, tokenMark);
    const withoutUuids = withoutTokens.replaceAll(uuids, (uuid) => (fixed.has(uuid) ? uuid : uuidMark));
    return maskTimes(withoutUuids, nowMs);
  };
}

export function maskTimes(text: string, nowMs: number): string {
  const isNear = (seconds: string): boolean => Math.abs(Number(seconds) - nowMs / 1000) < nearSeconds;
  return text
    .replaceAll(writtenTimes, timeMark)
    .replaceAll(epochTimes, (number, seconds: string) => (isNear(seconds) ? timeMark : number));
}

export function splitOffUuids(text: string): { readonly uuids: readonly string[]; readonly rest: string } {
  return { uuids: text.match(uuids) ?? [], rest: text.replaceAll(uuids, ' ') };
}

function* listFixedUuids(start: DataItems, first: DataItems, second: DataItems): Generator<string> {
  const list = ({ text }: DataItem): readonly string[] => text.match(uuids) ?? [];
  for (const item of start) yield* list(item);
  const inSecond = new Set(second.contrast(start)[0].flatMap(list));
  const inFirst = first.contrast(start)[0].flatMap(list);
  yield* inFirst.filter((uuid) => inSecond.has(uuid));
}

/** Reads a text that the mask has replaced with `timeMark`. */
export function readTimeMs(text: string): number {
  if (/^\d{10}/.test(text)) return Number(text.slice(0, 10)) * 1000;
  return Date.parse(text.replace(/(?<=\d)T/, ' '));
}
