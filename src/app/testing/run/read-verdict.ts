import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { hasReaderFailed, readerFailure } from '../../../model/commit.ts';
import type { ReadGroup } from '../../../model/read-report.ts';
import type { ReviewedReads } from './accept-reads.ts';

export interface ReadVerdict {
  readonly exit: ExitCode;
  readonly tone: 'good' | 'bad' | 'caution';
  readonly text: string;
}

/**
 * `report` is null if the cluster could not give it. Correct programs also make reads that replab cannot judge, so these are
 * only a warning unless the user has named the check.
 */
export function judgeReadReport(report: ReviewedReads | null, isNamed: boolean): ReadVerdict {
  const doubt = isNamed ? leaveUndecided : warn;
  if (report === null) return doubt('the check of reads has no result');
  const {
    stale,
    failed,
    unjudged,
    uncommitted,
    recovered,
    allowed,
    accepted = [],
    reads,
    commits,
    unread,
  } = report;
  if (hasReaderFailed(unread)) return leaveUndecided(readerFailure);
  const among = `${count(reads, 'read')} at replicas`;
  const found = [
    ...(stale.length > 0 ? [`${sumReads(stale)} stale`] : []),
    ...(failed.length > 0 ? [`${sumReads(failed)} failed`] : []),
  ];
  if (found.length > 0)
    return { exit: exitCodes.violated, tone: 'bad', text: `${found.join(' and ')} of ${among}` };
  if (accepted.length > 0 && report.unlisted > 0)
    return leaveUndecided('replab could not list all statements');
  if (unread.length > 0) return doubt('replab could not read all traffic, so a read may be stale');
  if (unjudged.length > 0) return doubt(`${sumReads(unjudged)} of ${among} may be stale`);
  if (uncommitted.length > 0)
    return warn(`${sumReads(uncommitted)} of ${among} may have missed an uncommitted write`);
  const excused = Object.entries({ recovered, allowed, accepted }).flatMap(([word, groups]) =>
    groups.length > 0 ? [`${sumReads(groups)} ${word}`] : [],
  );
  if (excused.length === 0 && (reads === 0 || commits === 0)) {
    const why = reads === 0 ? 'no read went to a replica' : 'the program committed no write';
    return { exit: exitCodes.ok, tone: 'caution', text: `the check of reads had nothing to judge: ${why}` };
  }
  const rest = excused.length > 0 ? `, apart from ${joinWithAnd(excused)}` : '';
  return { exit: exitCodes.ok, tone: 'good', text: `no stale read among ${among}${rest}` };
}

function leaveUndecided(why: string): ReadVerdict {
  return { exit: exitCodes.inconclusive, tone: 'caution', text: `stale reads not decided: ${why}` };
}

function warn(what: string): ReadVerdict {
  return { exit: exitCodes.ok, tone: 'caution', text: `warning: ${what}` };
}

function sumReads(groups: readonly ReadGroup[]): number {
  return groups.reduce((sum, { times }) => sum + times, 0);
}
