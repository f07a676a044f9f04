import { exactDuration, parseDuration } from './duration.ts';
import { exactSize, parseSize } from './size.ts';

/** Changes only A to Z, so that no other letter, such as the Kelvin sign, turns into one of them. */
export function lowerAscii(text: string): string {
  return text.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** The word that differs from `typed` at most in letter case and in what joins its parts: `Multi_Leader`. */
export function findSpelled<T extends string>(typed: string, words: readonly T[]): T | null {
  const wanted = squash(typed);
  return words.find((word) => word === typed) ?? words.find((word) => squash(word) === wanted) ?? null;
}

function squash(word: string): string {
  return lowerAscii(word)
    .replaceAll(/(?<=[a-z])[-_ ](?=[a-z])/g, '')
    .replace(/isable$/, 'izable');
}

/** `1,500` is no number here: it is 1.5 in some countries and 1500 in others. */
const number = String.raw`(?:\d{1,15}(?:\.\d+|,\d{1,2})?|0,\d+|\.\d+)`;
const term = String.raw`(${number})\s?([a-zµμ%/]+)`;
const terms = new RegExp(term, 'gi');
const amounts = new RegExp(String.raw`(?<=(?:^|[=:])[-+]?)${term}(?:\s?${term}){0,3}(?=$|[,\s])`, 'gi');

/**
 * Writes durations, sizes, rates and percentages as their parsers read them: `2 Sec` becomes `2s`. An amount stands at
 * the start of the text, or after `=` or `:`. Everything else stays. `isSize`: `10M` means megabytes, and not minutes.
 */
function respellAmounts(text: string, isSize = false): string {
  return text.replaceAll(amounts, (typed) => {
    if (parseSize(typed) !== null) return typed;
    const parts = Array.from(typed.matchAll(terms), ([, digits, unit]) =>
      respellTerm(digits!.replace(',', '.').replace(/^\./, '0.'), unit!, isSize),
    );
    if (parts.length === 1) return parts[0] ?? typed;
    const ms = parts.reduce((sum, part) => sum + (parseDuration(part ?? '') ?? Number.NaN), 0);
    return Number.isNaN(ms) ? typed : exactDuration(ms);
  });
}

/** The spellings of a unit, the unit that replaces them, and the factor between the two. */
const units: readonly (readonly [RegExp, string, number?])[] = [
  [/^(?:[uµμ]s|usecs?|microseconds?)$/, 'ms', 0.001],
  [/^(?:ms|msecs?|millis|milliseconds?)$/, 'ms'],
  [/^(?:s|secs?|seconds?)$/, 's'],
  [/^(?:m|mins?|minutes?)$/, 'm'],
  [/^(?:h|hrs?|hours?)$/, 'h'],
  [/^(?:d|days?)$/, 'h', 24],
  [/^(?:%|pct|percent)$/, '%'],
  [/^(?:(?:ops?|req|requests)?\/s|rps|qps|hz)$/, '/s'],
];

function respellTerm(digits: string, typed: string, isSize: boolean): string | null {
  const unit = lowerAscii(typed.replace(/Bps$/, 'B/s'))
    .replace(/bps$/, 'bit/s')
    .replace(/\/sec(?:ond)?$/, '/s');
  const row = isSize ? undefined : units.find(([spellings]) => spellings.test(unit));
  if (row === undefined) return respellSize(Number(digits), unit);
  const [, name, factor] = row;
  return `${factor === undefined ? digits : Number((Number(digits) * factor).toPrecision(12))}${name}`;
}

function respellSize(amount: number, unit: string): string | null {
  const match = /^(?:(k|m|g|t|kilo|mega|giga|tera)(i)?)?(b|bytes?|bits?)?(\/s)?$/.exec(unit);
  const [, prefix, binary, base, perSecond = ''] = match ?? [];
  // `2k/s` may count operations.
  if (base === undefined && (prefix === undefined || perSecond !== '')) return null;
  const factor = (binary === undefined ? 1000 : 1024) ** ('kmgt'.indexOf(prefix?.[0] ?? '-') + 1);
  return exactSize(Math.round((amount * factor) / (base?.startsWith('bit') === true ? 8 : 1))) + perSecond;
}

/** A text that has only a program's own words and amounts, in small letters and with the usual units. */
export function respellWords(text: string, isSize = false): string {
  const tight = text
    .trim()
    .replaceAll(/ +/g, ' ')
    .replaceAll(/ ?([,:=/]) ?/g, '$1');
  return lowerAscii(respellAmounts(tight, isSize)).replace(/^[\d.]+[kmg]?b(?=$|\/s$)/, (size) =>
    // Kept data may hold `1kB`, and settings are compared as text.
    parseSize(tight) === null ? size.toUpperCase() : tight,
  );
}

/** True if a word ends with a bare number, and the next word is a unit. */
export function isUnitOf(word: string, next: string): boolean {
  return /(?:^|[=:])[-+]?[\d.,]+$/.test(word) && respellTerm('1', next, false) !== null;
}
