import { deadline } from '../../verify/checkers/checker.ts';
import { reasonNotApplicable } from '../../verify/checkers/judge.ts';
import { partsOf } from '../../verify/checkers/parts.ts';
import { isStaleForClient, judgeReads, staleness } from '../../verify/checkers/staleness.ts';
import { kinds } from '../../verify/checkers/subject.ts';
import { precedes, type History, type Operation } from '../../verify/history/operation.ts';
import { formatValue } from '../../verify/history/value.ts';
import type { AnswerDetails } from './answer-details.ts';

export interface MissedWrite {
  readonly read: Operation;
  /** A write that the read lacks, although it was acknowledged before the read began. */
  readonly missed: Operation;
}

const budgetMs = 10_000;

/** Null: stale reads have no meaning for this history, or there was no time to find them. */
export function listMissedWrites(history: History, details: AnswerDetails): readonly MissedWrite[] | null {
  const kind = kinds.find((one) => one === history.header.model);
  const outOfTime = deadline(() => performance.now(), budgetMs);
  const reads = partsOf(history, kind === undefined ? {} : { kind })
    .parts.filter(({ subject }) => reasonNotApplicable(staleness, subject) === null)
    .map(({ subject }) => judgeReads(subject, outOfTime));
  const ofCounters = [...Map.groupBy(history.operations, ({ key }) => key).values()].flatMap((own) =>
    listMissedIncrements(own, details),
  );
  if (reads.length + ofCounters.length === 0 || reads.includes(null)) return null;
  const stale = reads.flatMap((part) => part!.filter(isStaleForClient));
  return [...stale.map(({ read, first }) => ({ read, missed: first! })), ...ofCounters];
}

/** The checker of staleness takes no counters. But if one node has counted, its answers are the versions of the key. */
function listMissedIncrements(ofKey: readonly Operation[], details: AnswerDetails): readonly MissedWrite[] {
  const writes = ofKey.filter(({ f, outcome }) => f !== 'read' && outcome !== 'fail');
  if (!writes.some(({ f }) => f === 'incr') || writes.some(({ node }) => node !== writes[0]!.node)) return [];
  const byValue = Map.groupBy(writes, (one) =>
    one.f === 'write' || one.f === 'delete' ? formatValue(one.input) : details.findResult(one),
  );
  if (byValue.has(undefined)) return [];
  return ofKey.flatMap((read) => {
    if (read.f !== 'read' || read.outcome !== 'ok') return [];
    const sources = (byValue.get(formatValue(read.output)) ?? []).filter((one) => !precedes(read, one));
    if (sources.length === 0 && read.output !== null) return [];
    const missed = writes.find(
      (write) => precedes(write, read) && sources.every((one) => precedes(one, write)),
    );
    return missed === undefined ? [] : [{ read, missed }];
  });
}
