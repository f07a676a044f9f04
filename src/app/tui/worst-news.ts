import type { HealthFinding, HealthNote, HealthTopic } from '../../replication/status/observer.ts';
import { takeCells } from '../../lib/cells.ts';
import { widthOf } from './line.ts';

export type News = HealthNote & Pick<HealthFinding, 'level'>;

/** The lower the rank, the more harm. Warnings of a loss or of refused operations come before cuts and lag. */
const levelRanks = { bad: 5, caution: 7, good: 8 } as const;
const topicRanks: Readonly<Record<HealthTopic, number>> = {
  'lost-writes': 0,
  'several-leaders': 1,
  'no-node': 2,
  'no-leader': 3,
  diverged: 4,
  'writes-at-risk': 6,
  refusal: 6,
  cut: levelRanks.caution,
  behind: levelRanks.caution,
};

function rankHarm({ level, topic }: News): number {
  return Math.min(levelRanks[level], topic === undefined ? Infinity : topicRanks[topic]);
}

export function sortByHarm<T extends News>(findings: readonly T[]): readonly T[] {
  return findings.toSorted((a, b) => rankHarm(a) - rankHarm(b));
}

const minCells = 20;

function abridge({ text, brief }: News): string {
  return brief ?? text;
}

/**
 * Joins sorted findings to a line. The room goes first to the short forms of all grave findings, then to their details,
 * then to lesser findings. Problems that have no room are counted.
 */
export function fitFindings(
  findings: readonly News[],
  width: number,
  separator: string,
  ellipsis = '…',
): string {
  const join = (texts: readonly string[]): string => {
    const left = findings.slice(texts.length).filter(({ level }) => level !== 'good').length;
    return [...texts, ...(left === 0 ? [] : [`+${left} more`])].join(separator);
  };
  let shown = [abridge(findings[0]!)];
  const show = (index: number, text: string): void => {
    const wanted = shown.toSpliced(index, 1, text);
    if (index <= shown.length && widthOf(join(wanted)) <= width) shown = wanted;
  };
  for (const [i, one] of findings.entries()) if (rankHarm(one) <= levelRanks.bad) show(i, abridge(one));
  for (const [i, { text }] of findings.entries()) show(i, text);
  if (widthOf(join(shown)) <= width) return join(shown);
  // A text without a short form gives up its end, so that the count has room.
  const room = width - widthOf(join([ellipsis]));
  const mayCut = findings[0]!.brief === undefined && room >= minCells;
  return mayCut ? join([takeCells(shown[0]!, room) + ellipsis]) : shown[0]!;
}
