import { findBoundary } from '../../../lib/sorted.ts';
import type { LogPoint } from '../../log/log-point.ts';
import type { LossFinder, RecordedIncarnation } from '../../status/mode-page.ts';
import type { EpochView, PositionView } from '../../log/position-view.ts';
import { parsePosition, sameEpoch } from '../../log/position.ts';
import { findCommonOffset, findPoint, type Lineage } from './lineage.ts';

export type WriteOutcome = 'kept' | 'lost' | 'unknown';

/**
 * Whether the log that ends at `end` has a write. The recorded position may be later than the write, so the write is lost
 * for certain only if its branch had reached the fork before it began. `floors`: positions from before it began.
 */
export function judgeWriteByPoint(
  lineage: Lineage,
  end: LogPoint,
  write: { readonly f?: string | undefined; readonly at?: string | undefined },
  floors: readonly (string | undefined)[],
): WriteOutcome {
  const [point, ...earlier] = [write.at, ...floors].map((text) => {
    const position = parsePosition(text ?? '');
    return position && findPoint(lineage, position);
  });
  if (!point || lineage.some((one) => one.branch === point.branch && one.isRewritten)) return 'unknown';
  // On the leader's own branch, a later point is a write that came after the leader was asked.
  if (point.branch === end.branch) return 'kept';
  const common = findCommonOffset(lineage, end, point);
  if (common === null) return 'unknown';
  if (common >= point.offset) return 'kept';
  const reached = Math.max(...earlier.map((one) => (one && findCommonOffset(lineage, one, point)) ?? -1));
  // The deletion of an absent key adds nothing to a log.
  return reached >= common && reached < point.offset && write.f !== 'delete' ? 'lost' : 'unknown';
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
  const last = snapshots.findLast(({ tMs, leaders }) => tMs <= endMs && leaders?.some((one) => one.newest));
  const lineage = last?.branches ?? [];
  const [leader, newest] = [last?.leaders?.find((one) => one.newest), lineage.at(-1)];
  if (!leader || !newest || !sameEpoch(leader.epoch, newest.epoch)) return () => ({ outcome: 'unknown' });
  const end = { branch: newest.branch, offset: Infinity };
  const hasLeader = snapshots.findLast(({ tMs }) => tMs <= endMs) === last;
  const byEnd = incarnation.writes.toSorted((a, b) => a.endMs - b.endMs);
  return (write) => {
    const before = byEnd[findBoundary(byEnd, (one) => one.endMs < write.startMs) - 1];
    const nodes = snapshots[findBoundary(snapshots, ({ tMs }) => tMs < write.startMs) - 1]?.nodes ?? [];
    const outcome = judgeWriteByPoint(lineage, end, write, [
      before?.at,
      ...nodes.map((one) => one.received?.text),
    ]);
    if (outcome === 'lost') return { outcome, how: `${leader.id} took over without it` };
    if (outcome === 'unknown') return { outcome: 'doubtful' };
    // A leader that is gone may have had the only copy.
    return { outcome: hasLeader ? 'kept' : 'unknown' };
  };
}
