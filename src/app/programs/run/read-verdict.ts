import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { count } from '../../../lib/text.ts';
import type { ReadGroup, ReadReport } from '../../../model/read-report.ts';

export interface ReadVerdict {
  readonly exit: ExitCode;
  readonly tone: 'good' | 'bad' | 'caution';
  readonly text: string;
}

/** `report` is null if the cluster could not give it. */
export function judgeReadReport(report: ReadReport | null): ReadVerdict {
  if (report === null) return leaveUndecided('the check has no result');
  const { stale, failed, unjudged, allowed, reads, commits, unread } = report;
  const among = `${count(reads, 'read')} at replicas`;
  const found = [
    ...(stale.length > 0 ? [`${sumReads(stale)} stale`] : []),
    ...(failed.length > 0 ? [`${sumReads(failed)} failed`] : []),
  ];
  if (found.length > 0)
    return { exit: exitCodes.violated, tone: 'bad', text: `${found.join(' and ')} of ${among}` };
  if (unread.length > 0) return leaveUndecided('replab could not read all traffic');
  if (unjudged.length > 0) return leaveUndecided(`${sumReads(unjudged)} of ${among} may be stale`);
  if (reads === 0 || commits === 0) {
    const why = reads === 0 ? 'no read went to a replica' : 'the program committed no write';
    return { exit: exitCodes.ok, tone: 'caution', text: `the check had nothing to judge: ${why}` };
  }
  const rest = allowed.length > 0 ? `, apart from ${sumReads(allowed)} allowed` : '';
  return { exit: exitCodes.ok, tone: 'good', text: `no stale read among ${among}${rest}` };
}

function leaveUndecided(why: string): ReadVerdict {
  return { exit: exitCodes.inconclusive, tone: 'caution', text: `stale reads not decided: ${why}` };
}

function sumReads(groups: readonly ReadGroup[]): number {
  return groups.reduce((sum, { times }) => sum + times, 0);
}
