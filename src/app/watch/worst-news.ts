import type { HealthFinding, HealthNote, HealthTopic } from '../../replication/status/observer.ts';
import { takeCells } from '../../lib/cells.ts';
import { widthOf } from '../text/line.ts';

export type News = HealthNote & Pick<HealthFinding, 'level' | 'kind'>;

/** The lower the rank, the more harm. Warnings of a loss or of refused operations come before cuts and lag. */
const levelRanks = { bad: 5, caution: 7, good: 9 } as const;
/** A suspicion only repeats a cut or a death, so it comes after all other warnings. */
const suspicionRank = 8;
const topicRanks: Readonly<Record<HealthTopic, number>> = {
  'lost-writes': 0,
  'several-leaders': 1,
  'no-node': 2,
  'no-leader': 3,
  'no-writes': 3,
  diverged: 4,
  'writes-at-risk': 6,
  refusal: 6,
  cut: levelRanks.caution,
  behind: levelRanks.caution,
};

function rankHarm({ level, topic, kind }: News): number {
  if (kind === 'suspected') return suspicionRank;
  return Math.min(levelRanks[level], topic === undefined ? Infinity : topicRanks[topic]);
}

export function sortByHarm<T extends News>(findings: readonly T[]): readonly T[] {
  return findings.toSorted((a, b) => rankHarm(a) - rankHarm(b));
}

const minCells = 20;

function abridge({ text, brief }: News): string {
  return brief ?? text;
}

export interface FittedFindings {
  readonly line: string;
  /** The texts in the line. That of a finding is missing if the finding is shortened, cut or only counted. */
  readonly texts: readonly string[];
}

/**
 * Joins sorted findings to a line. The room goes first to the short forms of all grave findings, then to their details,
 * then to each lesser finding that fits. Problems that have no room are counted.
 */
export function fitFindings(
  findings: readonly News[],
  width: number,
  separator: string,
  ellipsis = '…',
): FittedFindings {
  /** The text of each finding in the line; null if it is left out. */
  type Shown = readonly (string | null)[];
  const countHidden = (shown: Shown): number =>
    findings.filter(({ level }, i) => level !== 'good' && shown[i] === null).length;
  const join = (shown: Shown): FittedFindings => {
    const texts = shown.filter((text) => text !== null);
    const hidden = countHidden(shown);
    return { line: [...texts, ...(hidden === 0 ? [] : [`+${hidden} more`])].join(separator), texts };
  };
  const fits = (shown: Shown): boolean => widthOf(join(shown).line) <= width;

  const worst = abridge(findings[0]!);
  let shown: Shown = findings.map((_, i) => (i === 0 ? worst : null));
  const show = (index: number, text: string): void => {
    if (fits(shown.with(index, text))) shown = shown.with(index, text);
  };
  for (const [i, one] of findings.entries()) if (rankHarm(one) <= levelRanks.bad) show(i, abridge(one));
  for (const [i, one] of findings.entries()) {
    // Good news must not stand where a problem had no room.
    if (one.level === 'good' && countHidden(shown) > 0) break;
    show(i, abridge(one));
    show(i, one.text);
  }
  if (fits(shown)) return join(shown);

  // A text without a short form gives up its end, so that the count has room.
  const room = width - widthOf(join(shown.with(0, ellipsis)).line);
  const mayCut = findings[0]!.brief === undefined && room >= minCells;
  if (mayCut) return join(shown.with(0, takeCells(worst, room) + ellipsis));
  return { line: worst, texts: widthOf(worst) <= width ? [worst] : [] };
}
