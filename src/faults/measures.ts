import { exactSize, parseSize } from '../lib/size.ts';

const minBytesPerSecond = 1000;
const maxBytesPerSecond = 10_000_000_000;

/** Parses a rate such as `1MB/s` (decimal units) to bytes per second. Null when it is not a valid rate for a link. */
export function parseRate(text: string): number | null {
  const bytes = text.endsWith('/s') ? parseSize(text.slice(0, -2)) : null;
  return bytes !== null && bytes >= minBytesPerSecond && bytes <= maxBytesPerSecond ? bytes : null;
}

/** The shortest text that parses back to the same rate. */
export function formatRate(bytesPerSecond: number): string {
  return `${exactSize(bytesPerSecond)}/s`;
}

/** Parses a percentage such as `1.5%`, from 0 to 100; null when it is not valid. */
export function parsePercent(text: string): number | null {
  const match = /^(\d{1,3}(?:\.\d{1,4})?)%$/.exec(text);
  const percent = match === null ? Number.NaN : Number(match[1]);
  return percent <= 100 ? percent : null;
}
