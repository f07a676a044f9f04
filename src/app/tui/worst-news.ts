import type { HealthFinding } from '../../replication/observer.ts';
import { widthOf } from './line.ts';

export type News = Pick<HealthFinding, 'level' | 'text'>;

/**
 * The grave findings, the most harmful first. They are known by their words, because the notes of a snapshot are plain
 * text, also in recordings. `test/app/tui/worst-news.test.ts` takes each of them from the code that words it.
 */
const harms: readonly RegExp[] = [
  /^(at least )?\d+ (acknowledged )?\w+ (is|are) lost/,
  /^\d+ leaders/,
  /^no node (is running|answers)/,
  /^no (leader|region has a leader)/,
  /^diverged/,
];

/** Findings that warn of a loss or of refused operations. They come before cuts and lag. */
const warnings =
  /^n\d+ (had at least|has entries that)|may (lack|have had) acknowledged|has no leader|^[\w ]+ refuses? |(is|are) lost$/;

/** Short forms of findings whose first clause is too long for a narrow screen, or is not their news. */
const briefs: readonly (readonly [RegExp, string])[] = [
  [/^cut into .*/, 'the network is cut'],
  [/^(epoch \S+) began without a handover.*/, '$1 may lack acknowledged writes'],
  [/^the old disks? .* may have had.*/, 'acknowledged writes may be gone with a disk'],
  [/^(n\d+) has .* from before a failover.*/, 'changes of $1 may be lost'],
  [/^without fencing, the safety catch shuts (n\d+).*/, 'the safety catch may shut $1 down'],
  [/^(n\d+ (waits for a majority|stays out)).*/, '$1'],
  [/([:;] |, (?!n\d)).*/, ''],
];

const shardPrefix = /^(shard \d+: )?/;

function rankHarm({ level, text }: News): number {
  const words = text.replace(shardPrefix, '');
  const known = harms.findIndex((harm) => harm.test(words));
  if (known >= 0) return known;
  return harms.length + { bad: 0, caution: warnings.test(words) ? 1 : 2, good: 3 }[level];
}

export function sortByHarm<T extends News>(findings: readonly T[]): readonly T[] {
  return findings.toSorted((a, b) => rankHarm(a) - rankHarm(b));
}

function abridge({ text }: News): string {
  const [prefix] = shardPrefix.exec(text)!;
  const words = text.slice(prefix.length);
  const brief = briefs.find(([form]) => form.test(words));
  return brief === undefined ? text : prefix + words.replace(...brief);
}

/**
 * Joins sorted findings to a line. The room goes first to the short forms of all grave findings, then to their details,
 * then to lesser findings. Problems that have no room are counted.
 */
export function fitFindings(findings: readonly News[], width: number, separator: string): string {
  const join = (texts: readonly string[]): string => {
    const left = findings.slice(texts.length).filter(({ level }) => level !== 'good').length;
    return [...texts, ...(left === 0 ? [] : [`+${left} more`])].join(separator);
  };
  let shown = [abridge(findings[0]!)];
  const show = (index: number, text: string): void => {
    const wanted = shown.toSpliced(index, 1, text);
    if (index <= shown.length && widthOf(join(wanted)) <= width) shown = wanted;
  };
  for (const [i, one] of findings.entries()) if (rankHarm(one) <= harms.length) show(i, abridge(one));
  for (const [i, { text }] of findings.entries()) show(i, text);
  return widthOf(join(shown)) <= width ? join(shown) : shown[0]!;
}
