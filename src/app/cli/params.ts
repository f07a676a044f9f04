import { exactDuration, formatDuration, parseDuration, waitable, longestForMs } from '../../lib/duration.ts';
import type { Arg, Option } from './command.ts';
import { nodeWords } from './cluster-words.ts';
import { fixed, type Completes } from './completes.ts';

/** The input cannot be used. The message says what was expected, as a phrase after "expected". */
export class UsageError extends Error {
  override name = 'UsageError';
  /** The possible words. The error text suggests the one that is closest to the input. */
  readonly words: readonly string[];

  /** The intended word, where it is certain. */
  readonly meant: string | null;

  constructor(expected: string, words: readonly string[] = [], meant: string | null = null) {
    super(expected);
    this.words = words;
    this.meant = meant;
  }
}

type Parse<T> = (text: string) => T;

const asGiven: Parse<string> = (given) => given;

export function required(placeholder: string, summary: string): Arg<string>;
export function required<T>(placeholder: string, summary: string, parse: Parse<T>): Arg<T>;
export function required(
  placeholder: string,
  summary: string,
  parse: Parse<unknown> = asGiven,
): Arg<unknown> {
  return { placeholder, summary, required: true, several: false, parse: ([word]) => parse(word!) };
}

export function optional(placeholder: string, summary: string): Arg<string | null> {
  return { placeholder, summary, required: false, several: false, parse: ([word]) => word ?? null };
}

/** Any number of words, or at least one if `atLeastOne` is true. */
export function several(placeholder: string, summary: string, atLeastOne: boolean): Arg<readonly string[]> {
  return { placeholder, summary, required: atLeastOne, several: true, parse: (words) => words };
}

/** All words that follow, at least one, without changes. Words that look like options belong to them. */
export function verbatim(placeholder: string, summary: string, atLeastOne = true): Arg<readonly string[]> {
  return mayBeEmpty({ ...several(placeholder, summary, atLeastOne), verbatim: true });
}

/** The same argument, but it accepts an empty word, as in `put x ''`. */
export function mayBeEmpty<T extends Arg<unknown>>(arg: T): T {
  return { ...arg, mayBeEmpty: true };
}

/** The same argument or option, with completion. */
export function withCompletion<T extends Arg<unknown> | Option<unknown>>(completes: Completes, of: T): T {
  return { ...of, completes };
}

export function flag(summary: string): Option<boolean> {
  return { placeholder: null, summary, fallback: null, parse: (given) => given !== undefined };
}

/** The value is null if the option is absent. */
export function parsedOption<T>(placeholder: string, summary: string, parse: Parse<T>): Option<T | null> {
  return {
    placeholder,
    summary,
    fallback: null,
    parse: (given) => (given === undefined ? null : parse(given)),
  };
}

/** The same option, with a value for its absence. `shown`: this value in the help. */
export function withFallback<T>(option: Option<T | null>, value: T, shown = String(value)): Option<T> {
  return { ...option, fallback: shown, parse: (given) => option.parse(given) ?? value };
}

/** The same option, which users may give several times. Its value is the list of all, in their order. */
export function repeated<T>(option: Option<T | null>): Option<readonly T[]> {
  return {
    ...option,
    repeats: true,
    parse: (given) => (given === undefined ? [] : [option.parse(given) as T]),
  };
}

export function text(placeholder: string, summary: string, parse = asGiven): Option<string | null> {
  return parsedOption(placeholder, summary, parse);
}

export function integer(
  placeholder: string,
  summary: string,
  min: number,
  max: number,
): Option<number | null> {
  return parsedOption(placeholder, summary, (given) => parseInteger(given, min, max));
}

export function integerOr(summary: string, min: number, max: number, fallback: number): Option<number> {
  return withFallback(integer('N', summary, min, max), fallback);
}

function parseInteger(given: string, min: number, max: number): number {
  const number = /^-?\d{1,15}$/.test(given) ? Number(given) : Number.NaN;
  if (number >= min && number <= max) return number;
  const range = max === Number.MAX_SAFE_INTEGER ? `, ${min} or more` : ` from ${min} to ${max}`;
  throw new UsageError(`a whole number${range}`);
}

/** The longest time to wait for something. */
export function duration(summary: string, fallbackMs: number): Option<number> {
  const option = parsedOption('DURATION', summary, (given) => waitable(parseDurationOption(given)));
  return withFallback(option, fallbackMs, formatDuration(fallbackMs));
}

/** A time that passes in full. Unlike a deadline, it cannot be cut to what a timer takes. */
export function span(summary: string, fallbackMs: number): Option<number> {
  const option = duration(summary, fallbackMs);
  return {
    ...option,
    parse(given) {
      const ms = option.parse(given);
      if (given === undefined || parseDurationOption(given) <= ms) return ms;
      throw new UsageError(`a duration of at most ${exactDuration(ms)}`);
    },
  };
}

/** `--for`: the time after which something ends by itself. Null if absent: it does not end by itself. */
export function lasting(summary: string): Option<number | null> {
  return parsedOption('DURATION', summary, (given) => {
    const ms = Math.round(parseDurationOption(given));
    if (ms >= 1 && ms <= longestForMs) return ms;
    throw new UsageError(`a duration from 1ms to ${exactDuration(longestForMs)}`);
  });
}

function parseDurationOption(given: string): number {
  const ms = parseDuration(given);
  // A number without a unit probably means seconds.
  const inSeconds = /^\d+(\.\d+)?$/.test(given) ? [`${given}s`] : [];
  if (ms === null) throw new UsageError('a duration such as 250ms, 10s or 1m', inSeconds);
  return ms;
}

/** Expects one of these words. The error text suggests the closest one. */
export function notOneOf(words: readonly string[]): UsageError {
  return new UsageError(words.length === 1 ? words[0]! : `one of ${words.join(', ')}`, words);
}

export function parseWordOf<T extends string>(...words: readonly T[]): Parse<T> {
  return (given) => {
    const found = words.find((one) => one === given);
    if (found === undefined) throw notOneOf(words);
    return found;
  };
}

export function oneOf<const T extends string>(
  placeholder: string,
  summary: string,
  values: readonly T[],
  fallback: T,
): Option<T> {
  return withFallback(choice(placeholder, summary, values), fallback);
}

/** An option whose value is one of these words, which completion offers. */
export function choice<T extends string>(
  placeholder: string,
  summary: string,
  words: readonly T[],
): Option<T | null> {
  return withCompletion(fixed(...words), parsedOption(placeholder, summary, parseWordOf(...words)));
}

/** The same for an argument. */
export function requiredChoice<T extends string>(
  placeholder: string,
  summary: string,
  words: readonly T[],
): Arg<T> {
  return withCompletion(fixed(...words), required(placeholder, summary, parseWordOf(...words)));
}

/** The same argument, which users may leave out. */
export function withDefault<T>(arg: Arg<T>, value: T): Arg<T> {
  return {
    ...arg,
    required: false,
    parse: (words) => (words.length === 0 ? value : arg.parse(words)),
  };
}

export const nodeArg = withCompletion(nodeWords, required('NODE', 'a node, or a selector that matches one'));

export function nodeOption(summary: string): Option<string | null> {
  return withCompletion(nodeWords, text('NODE', summary));
}

export function optionalNode(summary: string): Arg<string | null> {
  return withCompletion(nodeWords, optional('NODE', summary));
}

export function severalNodes(summary: string, atLeastOne: boolean): Arg<readonly string[]> {
  return withCompletion(nodeWords, several('NODE', summary, atLeastOne));
}
