import { formatDuration, parseDuration } from '../../lib/duration.ts';
import type { OptionSpec } from '../mode.ts';
import type { ModeOptions } from '../protocol.ts';

const hourMs = 3_600_000;

/** Accepts one of these words. */
export function oneWordOf(...words: readonly string[]): OptionSpec['check'] {
  return (text) => (words.includes(text) ? null : words.join(', '));
}

/** Accepts a duration from `lowMs` to one hour. */
export function durationFrom(lowMs: number): OptionSpec['check'] {
  const expected = `a duration from ${formatDuration(lowMs)} to ${formatDuration(hourMs)}`;
  return (text) => {
    const ms = parseDuration(text);
    if (ms === null && /^[1-9]\d*$/.test(text))
      return `${expected}, with a unit: ${text}${Number(text) < 100 ? 's' : 'ms'}`;
    return ms !== null && ms >= lowMs && ms <= hourMs ? null : expected;
  };
}

/** An option of every mode whose nodes send heartbeats. */
export const electionTimeout: OptionSpec = {
  name: 'election-timeout',
  placeholder: 'DURATION',
  summary: 'how long a node may be unresponsive before others suspect it has failed',
  fallback: '1500ms',
  live: false,
  // Nodes send heartbeats every 100 ms, or less often.
  check: durationFrom(300),
};

export const sqlTimeLimit: OptionSpec = {
  name: 'sql-time-limit',
  placeholder: 'DURATION',
  summary: 'the timeout for an SQL request',
  fallback: '10s',
  live: false,
  changesAtStart: true,
  check: durationFrom(100),
};

export function readSqlTimeLimit(options: ModeOptions): number {
  return parseDuration(options[sqlTimeLimit.name] ?? sqlTimeLimit.fallback)!;
}

export function liveDuration(name: string, fallback: string, summary: string): OptionSpec {
  return { name, placeholder: 'DURATION', summary, fallback, live: true, check: durationFrom(1) };
}

/** A live option that takes one of some words. The first word is the default. */
export function wordOption(name: string, words: readonly string[], summary: string): OptionSpec {
  return {
    name,
    placeholder: words.join('|'),
    summary,
    fallback: words[0]!,
    live: true,
    check: oneWordOf(...words),
  };
}

/** Like `wordOption`, for an option that only `up` sets. */
export function fixedWordOption(
  name: string,
  words: readonly [string, ...string[]],
  summary: string,
): OptionSpec {
  return { ...wordOption(name, words, summary), live: false };
}
