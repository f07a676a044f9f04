/**
 * Decides from log offsets whether a write to a database server has survived the failovers since. The offset that a client
 * has recorded may be later than its write. Say the new leader's *branch* of the log forked from the old one at offset 90:
 *
 *     recorded at 80                                            kept
 *     recorded at 120, and the log was at 100 before the write  lost
 *     recorded at 120, and the log was at 70 before the write   unknown: the write may be before the fork, or after it
 */
import { findBoundary } from '../../../lib/sorted.ts';
import { isNamed } from '../../events/event.ts';
import type { LogPoint } from '../../log/log-point.ts';
import type { LossFinder, RecordedIncarnation } from '../../status/mode-page.ts';
import type { EpochView, PositionView } from '../../log/position-view.ts';
import { parsePosition, sameEpoch } from '../../log/position.ts';
import { describeLateAcknowledgement } from '../observer/late-acknowledgement.ts';
import { findCommonOffset, findPoint, type Lineage } from './lineage.ts';

export type WriteOutcome = 'kept' | 'lost' | 'unknown';

/**
 * Whether the log that ends at `end` has a write. `write` is what its client recorded: its kind `f`, such as `delete`,
 * the position `at`, and the offset `floor` that the server's log had reached just before. If that is missing, `floors`
 * help: other positions that logs had reached before the write began.
 */
export function judgeWriteByPoint(
  lineage: Lineage,
  end: LogPoint,
  write: {
    readonly f?: string | undefined;
    readonly at?: string | undefined;
    readonly floor?: number | undefined;
  },
  floors: readonly (string | undefined)[],
): WriteOutcome {
  const point = parsePoint(lineage, write.at);
  if (point === null) return 'unknown';
  // The offsets of such a branch may have been used again for other writes.
  if (lineage.some(({ branch, isRewritten }) => branch === point.branch && isRewritten)) return 'unknown';

  // The leader has each write of its own branch. One beyond `end` has only come after `end` was read.
  if (point.branch === end.branch) return 'kept';
  const forkOffset = findCommonOffset(lineage, end, point);
  if (forkOffset === null) return 'unknown';
  if (forkOffset >= point.offset) return 'kept';
  if (write.floor !== undefined && forkOffset <= write.floor && write.floor < point.offset) return 'lost';

  // The deletion of an absent key adds nothing to a log.
  if (write.f === 'delete') return 'unknown';

  // The write is lost for certain only if its branch had reached the fork before the write began, and grew after that.
  let offsetBefore = -1;
  for (const text of floors) {
    const floor = parsePoint(lineage, text);
    if (floor !== null) offsetBefore = Math.max(offsetBefore, findCommonOffset(lineage, floor, point) ?? -1);
  }
  return forkOffset <= offsetBefore && offsetBefore < point.offset ? 'lost' : 'unknown';
}

function parsePoint(lineage: Lineage, text: string | undefined): LogPoint | null {
  const position = parsePosition(text ?? '');
  return position && findPoint(lineage, position);
}

interface ServersSnapshot {
  readonly tMs: number;
  readonly branches?: Lineage;
  readonly leaders?: readonly { readonly id: string; readonly epoch: EpochView; readonly newest: boolean }[];
  readonly nodes?: readonly { readonly received?: PositionView | null }[];
}

/** Judges by the last leader that the recording shows. Unlike `replab lost`, it cannot ask for the value of a key. */
export function createServerLossFinder(incarnation: RecordedIncarnation): LossFinder {
  const snapshots: readonly ServersSnapshot[] = incarnation.snapshots;
  const lastSwitch = incarnation.events.findLast(({ name }) => name === 'up' || name === 'down');
  // While `down` stops the nodes, an old leader can be the last one that answers.
  const endMs = lastSwitch?.name === 'down' ? lastSwitch.tMs : Infinity;
  const lastLed = snapshots.findLast(
    ({ tMs, leaders }) => tMs <= endMs && leaders?.some(({ newest }) => newest),
  );
  const lineage = lastLed?.branches ?? [];
  const leader = lastLed?.leaders?.find(({ newest }) => newest);
  const lastBranch = lineage.at(-1);
  if (!leader || !lastBranch || !sameEpoch(leader.epoch, lastBranch.epoch))
    return () => ({ outcome: 'unknown' });

  const end = { branch: lastBranch.branch, offset: Infinity };
  const hasLeader = snapshots.findLast(({ tMs }) => tMs <= endMs) === lastLed;
  const promotions = incarnation.events.filter(isNamed('promoted'));
  const writesByEnd = incarnation.writes.toSorted((a, b) => a.endMs - b.endMs);
  return (write) => {
    // The last write and the last snapshot before this write show how far the log had come.
    const writeBefore = writesByEnd[findBoundary(writesByEnd, (other) => other.endMs < write.startMs) - 1];
    const snapshotBefore = snapshots[findBoundary(snapshots, ({ tMs }) => tMs < write.startMs) - 1];
    const logEnds = (snapshotBefore?.nodes ?? []).map(({ received }) => received?.text);
    const outcome = judgeWriteByPoint(lineage, end, write, [writeBefore?.at, ...logEnds]);
    if (outcome === 'lost') {
      const late = describeLateAcknowledgement(promotions, parsePosition(write.at)!, write.startMs);
      return { outcome, how: late ?? `${leader.id} took over without it` };
    }
    if (outcome === 'unknown') return { outcome: 'doubtful' };
    // A leader that is gone may have had the only copy.
    return { outcome: hasLeader ? 'kept' : 'unknown' };
  };
}
