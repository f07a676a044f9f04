import { exactDuration, parseDuration } from '../lib/duration.ts';
import type { LatencyMatrix } from './regions.ts';
import { respellWords } from '../lib/spelling.ts';

/** The round trip between two regions, in ms; null if it is not known. */
type RoundTrip = (a: string, b: string) => number | null;

interface Preset {
  readonly summary: string;
  /** The regions that the preset knows; null: any regions. */
  readonly names: readonly string[] | null;
  readonly roundTripMs: RoundTrip;
}

/**
 * Mean round trips between regions of a public cloud, in ms, rounded to even numbers. They were measured between
 * instances of AWS in 2016, and published as "Latency Between AWS Global Regions"
 * (https://acomputerscientistlearnsaws.blogspot.com/2017/04/aws-regions.html). `us` is N. Virginia, `eu` Ireland, `ap`
 * Singapore, `au` Sydney, and `sa` São Paulo. Such latencies change slowly: tables of other years and clouds
 * (https://www.cloudping.co, Azure's "network round-trip latency statistics") differ by about a tenth.
 */
const continents = {
  'us eu': 80,
  'us ap': 216,
  'us au': 230,
  'us sa': 120,
  'eu ap': 238,
  'eu au': 310,
  'eu sa': 192,
  'ap au': 176,
  'ap sa': 328,
  'au sa': 322,
} as const satisfies Readonly<Record<`${string} ${string}`, number>>;

const anywhereMs = 100;

export const latencyPresets = {
  continents: {
    summary: 'for us, eu, ap, au, sa: 80 ms (us-eu) to 328 ms (ap-sa), as between AWS regions',
    names: ['us', 'eu', 'ap', 'au', 'sa'],
    roundTripMs: between(continents),
  },
  // In the same table, Ireland and Frankfurt are 19.6 ms apart.
  near: { summary: 'for any regions: 20 ms, as within a continent', names: null, roundTripMs: () => 20 },
  // Zones are 0.25 to 3.4 ms apart: https://www.xkyle.com/Measuring-AWS-Region-and-AZ-Latency/.
  zones: {
    summary: 'for any regions: 2 ms, as between zones of one region',
    names: null,
    roundTripMs: () => 2,
  },
} as const satisfies Readonly<Record<string, Preset>>;

const presets: Readonly<Record<string, Preset>> = latencyPresets;
const longestMs = 10_000;

/** The default matrix: `continents` if that preset knows all regions, else round trips of 100 ms. */
export function defaultLatency(regions: readonly string[]): LatencyMatrix {
  const { names, roundTripMs } = latencyPresets.continents;
  const known: readonly string[] = names;
  const one: RoundTrip = regions.every((region) => known.includes(region)) ? roundTripMs : () => anywhereMs;
  return matrixOf(regions, (a, b) => one(a, b)!);
}

/**
 * Parses the name of a preset; `150ms` for all pairs; pairs such as `eu:us=80ms,eu:ap=238ms`, where `eu:eu=1ms` is the
 * latency within a region; or the pairs as JSON, `{"eu:us": "80ms"}`. All of them are round trips, and each direction
 * takes half. Returns a text with the reason if it is not valid.
 */
export function parseLatency(text: string, regions: readonly string[]): LatencyMatrix | string {
  const preset = Object.hasOwn(presets, text) ? presets[text] : undefined;
  if (preset !== undefined) {
    const stranger = regions.find((region) => preset.names !== null && !preset.names.includes(region));
    if (stranger !== undefined)
      return `${text} does not know ${stranger}; it knows ${preset.names!.join(', ')}`;
    return matrixOf(regions, (a, b) => preset.roundTripMs(a, b)!);
  }
  const words = wordsOf(text);
  if (typeof words === 'string') return words;
  const all = words.length === 1 ? parseDuration(words[0]!) : null;
  if (all !== null) return all > longestMs ? tooLong(words[0]!) : matrixOf(regions, () => all);
  const pairs = pairsOf(words);
  return typeof pairs === 'string' ? pairs : fromPairs(pairs, regions);
}

/**
 * The round trips of a matrix, with one word for each pair, such as `eu:us=80ms`. A region without a latency of its own
 * has no word.
 */
export function formatLatency(matrix: LatencyMatrix): readonly string[] {
  const names = Object.keys(matrix);
  return names.flatMap((a, i) =>
    names.slice(i).flatMap((b) => {
      const ms = matrix[a]![b]! + matrix[b]![a]!;
      return a === b && ms === 0 ? [] : [`${a}:${b}=${exactDuration(ms)}`];
    }),
  );
}

/** The regions that a valid table names and the cluster lacks. One table may serve several clusters. */
export function listUnusedRegions(text: string, regions: readonly string[]): readonly string[] {
  const words = wordsOf(text);
  const pairs = typeof words === 'string' ? words : pairsOf(words);
  const named = typeof pairs === 'string' ? [] : [...pairs.keys()].map((pair) => pair.split(' ')[0]!);
  return [...new Set(named)].filter((region) => !regions.includes(region));
}

/** True if `text` is a latency, and not the path of a file that contains one. */
export function isLatency(text: string): boolean {
  return Object.hasOwn(presets, text) || text.includes('=') || parseDuration(text) !== null;
}

function wordsOf(text: string): readonly string[] | string {
  if (!text.trimStart().startsWith('{')) {
    return text
      .split('\n')
      .flatMap((line) => respellWords(line.replace(/#.*/, '')).split(/[\s,]+/))
      .filter((word) => word !== '');
  }
  try {
    const object = JSON.parse(text) as Readonly<Record<string, unknown>>;
    // JSON.parse keeps only the last of two equal keys, so the text has to show a pair that is given twice.
    const keys = [...text.matchAll(/("(?:[^"\\]|\\.)*")(\s*:)?/g)].filter((match) => match[2] !== undefined);
    return keys
      .map(([, key]) => JSON.parse(key!) as string)
      .map((pair) => respellWords(`${pair}=${String(object[pair])}`));
  } catch {
    return 'it is not valid JSON';
  }
}

type Pairs = ReadonlyMap<string, number>;

function pairsOf(words: readonly string[]): Pairs | string {
  const pairs = new Map<string, number>();
  for (const word of words) {
    const [, a, b, duration] = /^([^:=]+):([^:=]+)=(.+)$/.exec(word) ?? [];
    const ms = duration === undefined ? null : parseDuration(duration);
    if (a === undefined || b === undefined || ms === null)
      return `${JSON.stringify(word)} is not a round trip between two regions, such as eu:us=80ms`;
    if (ms > longestMs) return tooLong(word);
    if (pairs.has(`${a} ${b}`))
      return `the round trip between ${a} and ${b} is given twice; it is the same in both directions`;
    pairs.set(`${a} ${b}`, ms).set(`${b} ${a}`, ms);
  }
  return pairs;
}

function fromPairs(pairs: Pairs, regions: readonly string[]): LatencyMatrix | string {
  for (const a of regions) {
    for (const b of regions) {
      if (a !== b && !pairs.has(`${a} ${b}`))
        return `the round trip between ${a} and ${b} is missing, such as ${a}:${b}=80ms`;
    }
  }
  return matrixOf(
    regions,
    (a, b) => pairs.get(`${a} ${b}`)!,
    (a) => pairs.get(`${a} ${a}`) ?? 0,
  );
}

function tooLong(word: string): string {
  return `${word} is longer than ten seconds`;
}

function between(table: Readonly<Record<string, number>>): RoundTrip {
  return (a, b) => table[`${a} ${b}`] ?? table[`${b} ${a}`] ?? null;
}

/** Builds the matrix from round trips. Each direction takes half. */
function matrixOf(
  regions: readonly string[],
  apart: (a: string, b: string) => number,
  within: (a: string) => number = () => 0,
): LatencyMatrix {
  const row = (a: string): Readonly<Record<string, number>> =>
    Object.fromEntries(regions.map((b) => [b, (a === b ? within(a) : apart(a, b)) / 2]));
  return Object.fromEntries(regions.map((a) => [a, row(a)]));
}
