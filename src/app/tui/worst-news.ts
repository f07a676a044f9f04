import type { HealthFinding, HealthNote, HealthTopic } from '../../replication/observer.ts';
import { widthOf } from './line.ts';

export type News = HealthNote & Pick<HealthFinding, 'level'>;

/** The grave topics, the most harmful first. */
const harms: readonly (HealthTopic | undefined)[] = [
  'lost-writes',
  'several-leaders',
  'no-node',
  'no-leader',
  'diverged',
];

function rankHarm({ level, topic }: News): number {
  if (harms.includes(topic)) return harms.indexOf(topic);
  // Warnings of a loss or of refused operations come before cuts and lag.
  const isWarning = topic === 'writes-at-risk' || topic === 'refusal';
  return harms.length + { bad: 0, caution: isWarning ? 1 : 2, good: 3 }[level];
}

export function sortByHarm<T extends News>(findings: readonly T[]): readonly T[] {
  return findings.toSorted((a, b) => rankHarm(a) - rankHarm(b));
}

/** The short form of a finding. The default is its first clause, in which a comma may join the names of nodes. */
export function abridge({ text, brief }: HealthNote): string {
  return brief ?? text.replace(/([:;] |, (?!n\d)).*/, '');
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
