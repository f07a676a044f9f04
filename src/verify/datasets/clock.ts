/* oxlint-disable no-restricted-globals -- `Date` only converts given times here, and never reads the clock. */
/** Tells which differences between two runs the clock explains. */
import { readTimeMs } from './text-mask.ts';

/** The times at which replab read the start, the data of the last clean run, and those of the compared run. */
export interface ClockSpan {
  readonly startMs: number;
  readonly cleanMs: number;
  readonly endMs: number;
}

export const minuteMs = 60_000;
const dayMs = 1440 * minuteMs;
/** Time zones differ by multiples of this. */
const zoneStepMs = 15 * minuteMs;
const roundingsMs = [1, 5, 10, 15, 30, 60, 1440].map((minutes) => minutes * minuteMs);
const farthestDeadlineMs = 11 * 365 * dayMs;

/** A date, a time of day, or a long number. Unlike a timestamp, each is more often a plain value, such as an interval. */
export const clockLikeTexts: RegExp =
  /(?<!\d)(?:\d{4}-\d\d-\d\d(?:[T:-]\d\d){0,3}|\d\d?(?::\d\d){1,2}(?!:\d)|\d{8}[T_-]\d{6}|\d{6,14})(?!\d)/g;

/** The search for pairs is quadratic, and a short scenario reads the clock far less often. */
const maxReadings = 1000;

/** The clock-like texts of a run and of a clean run that are as far apart as the clock has moved. */
export function findClockReadings(found: string, clean: string, span: ClockSpan): ReadonlySet<string> {
  const [here, there] = [found, clean].map((all) =>
    [...new Set(all.match(clockLikeTexts))]
      .flatMap((text) => readClock(text, span) ?? [])
      .slice(0, maxReadings),
  );
  const readings = new Set<string>();
  for (const then of there!) {
    const maxMs = findLongestStep(then, span);
    for (const now of here!) {
      // An interval that was added twice looks like a time just after midnight.
      if (now.ms === 2 * then.ms) continue;
      const stepMs = now.form === 'time' ? modulo(now.ms - then.ms, dayMs) : now.ms - then.ms;
      if (now.form === then.form && stepMs > 0 && stepMs <= maxMs) readings.add(now.text).add(then.text);
    }
  }
  return readings;
}

interface ClockReading {
  readonly text: string;
  /** `window`: a Unix time that is divided by a number of seconds, as in the key of a rate limit. */
  readonly form: 'time' | 'date' | 'unix' | 'window';
  readonly ms: number;
}

function readClock(text: string, { startMs, endMs }: ClockSpan): ClockReading | null {
  if (/^\d\d?:/.test(text)) {
    const [hour, minute, second = 0] = text.split(':').map(Number);
    return { text, form: 'time', ms: Date.UTC(1970, 0, 1, hour, minute, second) };
  }
  const [century, year, month, ...rest] = text.match(/\d\d/g)!.map(Number);
  const dateMs = Date.UTC(century! * 100 + year!, month! - 1, ...rest);
  const isDate = new Date(dateMs).toISOString().replaceAll(/\D/g, '').startsWith(text.replaceAll(/\D/g, ''));
  if (isDate && Math.abs(dateMs - startMs) < farthestDeadlineMs) return { text, form: 'date', ms: dateMs };
  const ms = Number(text) * (text.length === 13 ? 1 : 1000);
  if (ms > startMs && ms < startMs + farthestDeadlineMs) return { text, form: 'unix', ms };
  const seconds = Math.round(startMs / ms);
  const isCurrent = (ms + 1000) * seconds > startMs && ms * seconds <= endMs;
  return isCurrent ? { text, form: 'window', ms: ms * seconds } : null;
}

/** How far the clock can have moved a value of the clean run. */
function findLongestStep({ form, ms }: ClockReading, { startMs, cleanMs, endMs }: ClockSpan): number {
  if (form === 'window') return endMs - ms;
  // Time zones and most deadlines add whole minutes, so an exact reading has the seconds of its run, give or take one.
  const isExact = modulo(ms - startMs + 1000, minuteMs) <= cleanMs - startMs + 2000;
  const zonesMs = [0, new Date(endMs).getTimezoneOffset() * minuteMs];
  const jumpsMs = roundingsMs
    .filter((unitMs) => ms % unitMs === 0)
    .flatMap((unitMs) =>
      zonesMs.map((zoneMs) => unitMs * countTicks(startMs - zoneMs, endMs - zoneMs, unitMs)),
    );
  return Math.max(isExact ? endMs - startMs + 1000 : 0, ...jumpsMs);
}

/** Whether two timestamps are further apart than the later start of the run explains. */
export function outrunsClock(foundMs: number, cleanMs: number, span: ClockSpan, slackMs: number): boolean {
  const stepMs = foundMs - cleanMs;
  // A time that is rounded, say to the hour or to 23:59:59, jumps when the clock passes a boundary in any time zone.
  const isRounded = stepMs > 0 && stepMs <= 25 * 60 * minuteMs && stepMs % minuteMs === 0;
  const isAtBoundary = modulo(-cleanMs, minuteMs) <= 1000;
  if (isRounded && isAtBoundary && countTicks(span.startMs, span.endMs, Math.min(stepMs, zoneStepMs)) > 0)
    return false;
  return stepMs < -slackMs || stepMs > span.endMs - span.startMs + slackMs;
}

/** Whether a timestamp lies between two times. Without a zone, it may be in UTC or in local time. */
export function isStampedBetween(text: string, fromMs: number, toMs: number): boolean {
  const ms = readTimeMs(text);
  return [ms, ms - new Date(ms).getTimezoneOffset() * minuteMs].some(
    (one) => one > fromMs - minuteMs && one <= toMs + 1000,
  );
}

function countTicks(fromMs: number, toMs: number, unitMs: number): number {
  return Math.floor(toMs / unitMs) - Math.floor(fromMs / unitMs);
}

function modulo(value: number, period: number): number {
  return ((value % period) + period) % period;
}
