/**
 * What the picture of a cluster in `watch` needs from this mode. For each replica it gives a *sketch*: its epoch, whom it
 * follows, the length of its log, its lag, and short notes such as `no lease` or `suspects n1`.
 */
import { noteIf, type ModePicture, type ReplicaSketch } from '../../status/mode-picture.ts';
import { compareEpochs, parsePosition } from '../../log/position.ts';
import { forecastHeirs } from './heirs.ts';
import { formatCopied } from './join-view.ts';
import type { LogReplicaReport } from './replica-view.ts';

/**
 * `unit`: what the log counts, such as `entry`. `canBypassSync`: a client can get an acknowledgement without the copies that
 * `sync` asks for, as in Redis without `WAIT`.
 */
export function createLeaderPicture(unit: string, canBypassSync = false): ModePicture {
  // The follower that the setting `sync` names gets a note.
  const listSetNotes: NonNullable<ModePicture['listSetNotes']> = (id, options) =>
    (options['sync'] ?? '').split(/\W+/).includes(id) ? ['synchronous'] : [];
  return {
    lagUnit: unit,
    defersApplying: (options) => options['apply'] === 'committed',
    listSetNotes,
    listFailoverCandidates: (shard) => forecastHeirs(shard, canBypassSync),
    sketch(replica, options, leader) {
      const report = replica as unknown as LogReplicaReport;
      const { role, lag, copy, hasSubset, suspects } = report;
      const distance = sketchLag(report);
      return {
        hasSubset,
        epoch: report.epoch.number,
        follows: report.leader,
        log: { length: report.applied.index, unit, isForked: lag.forked === true },
        logEnd: report.received.index,
        toDiscard: leader === undefined ? 0 : measureFork(report, leader as unknown as LogReplicaReport),
        lag: distance,
        ...(distance?.isLowerBound === true && { silentLeaderEnd: report.applied.index + distance.amount }),
        lagMs: lag.appliedMs,
        notes: [
          ...(copy?.phase === 'copying' ? noteIf(true, `has ${formatCopied(copy)}`) : []),
          ...noteIf(role === 'leader' && report.lease === false, 'no lease'),
          ...noteIf(role !== 'leader' && suspects.length > 0, `suspects ${suspects[0]}`),
          ...noteIf(report.candidate, 'asks for votes'),
          ...noteIf(report.degraded, 'waits for no copy'),
          ...noteIf(report.keptOut, 'kept out'),
          ...noteIf(report.errant !== undefined, 'errant transaction'),
          ...(role === 'leader' ? [] : listSetNotes(String(replica['id']), options)),
          ...(hasSubset ? ['has only a part'] : []),
        ],
      };
    },
    hasWrite(replica, at) {
      const { applied } = replica as unknown as LogReplicaReport;
      const write = parsePosition(at);
      if (write === null) return false;
      const order = compareEpochs(write.epoch, applied);
      // A write of an earlier epoch can be judged only in a log that counts entries. Other logs have no events that
      // show whether it is lost, and their offsets need not be comparable across epochs: Redis counts its bytes anew.
      if (order < 0 && unit !== 'entry') return null;
      return order <= 0 && write.index <= applied.index;
    },
  };
}

/** The exact lag if a leader answers, and else a lower bound from what a silent node had. Null if neither is known. */
function sketchLag(report: LogReplicaReport): NonNullable<ReplicaSketch['lag']> | null {
  const { lag, behind, shortfall, errant, received, applied } = report;
  // A follower with an errant transaction (a write of its own) still has a place in the leader's log, unlike one on an abandoned branch.
  if (behind === null || (lag.forked === true && errant === undefined)) return null;
  const hasLeader = lag.forked !== null;
  if (hasLeader) return { amount: behind, isLowerBound: false };

  // Without a leader, `behind` compares only the nodes that answer, so 0 proves nothing.
  const unapplied = received.index - applied.index;
  const amount = Math.max(behind, shortfall ? shortfall.atLeast + unapplied : 0);
  return amount > 0 ? { amount, isLowerBound: true } : null;
}

/** The part of a forked log after the fork. `behind` of such a replica counts from the fork too. */
function measureFork({ lag, behind, applied }: LogReplicaReport, leader: LogReplicaReport): number {
  if (lag.forked !== true || behind === null) return 0;
  const fork = leader.received.index - behind;
  return Math.max(0, applied.index - fork);
}
