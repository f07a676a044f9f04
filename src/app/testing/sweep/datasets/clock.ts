/* oxlint-disable no-restricted-globals -- `Date` only converts given times here, and never reads the clock. */
/**
 * Tells which differences between the data of two runs the passing of time explains. A text that only looks like a time
 * may be a plain value: `01:00:00` may be an interval, and a long number an amount. So such a pair counts as two
 * readings of the clock only if the clock has moved that far. If a sweep began at 08:00:00, and the compared run ended
 * at 08:01:40:
 *
 *     clean run    compared run
 *     08:00:01     08:01:30        readings of the clock, which a comparison hides
 *     08:00:01     08:05:00        a real difference
 */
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
/** The units to which programs round a time. */
const roundingsMs = [1, 5, 10, 15, 30, 60, 1440].map((minutes) => minutes * minuteMs);
const farthestDeadlineMs = 11 * 365 * dayMs;

/** A date, a time of day, or a long number. Unlike a timestamp, each is usually a plain value, such as an interval. */
export const clockLikeTexts: RegExp =
  /(?<!\d)(?:\d{4}-\d\d-\d\d(?:[T:-]\d\d){0,3}|\d\d?(?::\d\d){1,2}(?!:\d)|\d{8}[T_-]\d{6}|\d{6,14})(?!\d)/g;

/** The search for pairs is quadratic, and a short scenario reads the clock far less often. */
const maxReadings = 1000;

/** The clock-like texts of a run and of a clean run that are as far apart as the clock has moved. */
export function findClockReadings(found: string, clean: string, span: ClockSpan): ReadonlySet<string> {
  const [inRun, inClean] = [found, clean].map((texts) =>
    [...new Set(texts.match(clockLikeTexts))]
      .flatMap((text) => readClock(text, span) ?? [])
      .slice(0, maxReadings),
  );

  const readings = new Set<string>();
  for (const earlier of inClean!) {
    const maxStepMs = findLongestStep(earlier, span);
    for (const later of inRun!) {
      // 00:00:30 and 00:01:00 look like times just after midnight, but may be an interval that was added twice.
      if (later.ms === 2 * earlier.ms) continue;
      const stepMs = later.form === 'time' ? modulo(later.ms - earlier.ms, dayMs) : later.ms - earlier.ms;
      if (later.form === earlier.form && stepMs > 0 && stepMs <= maxStepMs)
        readings.add(later.text).add(earlier.text);
    }
  }
  return readings;
}

interface ClockReading {
  readonly text: string;
  /** `time` is a time of day. `window` is a Unix time divided by a number of seconds, as in the key of a rate limit. */
  readonly form: 'time' | 'date' | 'unix' | 'window';
  readonly ms: number;
}

/** Reads a text as a time, in the first form that fits. Null: it is no time near the sweep. */
function readClock(text: string, { startMs, endMs }: ClockSpan): ClockReading | null {
  if (/^\d\d?:/.test(text)) {
    const [hour, minute, second = 0] = text.split(':').map(Number);
    return { text, form: 'time', ms: Date.UTC(1970, 0, 1, hour, minute, second) };
  }

  // A date, perhaps with its time: 2027-01-15 or 20270115080001. The digits must survive a round trip, unlike those of
  // a 13th month.
  const [century, year, month, ...rest] = text.match(/\d\d/g)!.map(Number);
  const dateMs = Date.UTC(century! * 100 + year!, month! - 1, ...rest);
  const isDate = new Date(dateMs).toISOString().replaceAll(/\D/g, '').startsWith(text.replaceAll(/\D/g, ''));
  if (isDate && Math.abs(dateMs - startMs) < farthestDeadlineMs) return { text, form: 'date', ms: dateMs };

  // A deadline as a Unix time, in seconds or milliseconds.
  const ms = Number(text) * (text.length === 13 ? 1 : 1000);
  if (ms > startMs && ms < startMs + farthestDeadlineMs) return { text, form: 'unix', ms };

  // The number of a window that was open during the sweep. Its size gives the length of the window.
  const windowSeconds = Math.round(startMs / ms);
  const isCurrent = (ms + 1000) * windowSeconds > startMs && ms * windowSeconds <= endMs;
  return isCurrent ? { text, form: 'window', ms: ms * windowSeconds } : null;
}

/** How far the clock can have moved a value of the clean run. */
function findLongestStep({ form, ms }: ClockReading, { startMs, cleanMs, endMs }: ClockSpan): number {
  if (form === 'window') return endMs - ms;
  // Time zones and most deadlines add whole minutes, so an exact reading has the seconds of its run, give or take one.
  const isExact = modulo(ms - startMs + 1000, minuteMs) <= cleanMs - startMs + 2000;

  // A rounded time jumps by its unit whenever the clock passes a boundary, in UTC or in the local zone.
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

/** The number of multiples of `unitMs` that the clock passes between two times. */
function countTicks(fromMs: number, toMs: number, unitMs: number): number {
  return Math.floor(toMs / unitMs) - Math.floor(fromMs / unitMs);
}

function modulo(value: number, period: number): number {
  return ((value % period) + period) % period;
}
