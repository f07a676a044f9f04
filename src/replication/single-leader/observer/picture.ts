import { noteIf, type ModePicture } from '../../status/mode-picture.ts';
import { compareEpochs, parsePosition } from '../../log/position.ts';
import { formatCopied } from './join-view.ts';
import type { LogReplicaReport } from './replica-view.ts';

/** `unit`: what the log counts, such as `entry`. */
export function createLeaderPicture(unit: string): ModePicture {
  const listSetNotes: NonNullable<ModePicture['listSetNotes']> = (id, options) =>
    (options['sync'] ?? '').split(/\W+/).includes(id) ? ['synchronous'] : [];
  return {
    lagUnit: unit,
    defersApplying: (options) => options['apply'] === 'committed',
    listSetNotes,
    sketch(replica, options) {
      const report = replica as unknown as LogReplicaReport;
      const { role, lag, copy, hasSubset, suspects } = report;
      return {
        hasSubset,
        epoch: report.epoch.number,
        follows: report.leader,
        log: { length: report.applied.index, unit, isForked: lag.forked === true },
        unreceived: lag.entries ?? lag.bytes,
        lagMs: lag.appliedMs,
        notes: [
          ...(copy?.phase === 'copying' ? noteIf(true, `has ${formatCopied(copy)}`) : []),
          ...noteIf(role === 'leader' && report.lease === false, 'no lease'),
          ...noteIf(role !== 'leader' && suspects.length > 0, `suspects ${suspects[0]}`),
          ...noteIf(report.candidate, 'asks for votes'),
          ...noteIf(report.degraded, 'waits for no copy'),
          ...noteIf(report.keptOut, 'kept out'),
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
      // Only the events of a log of entries show which writes of earlier epochs are lost. Redis even counts its bytes anew.
      return order < 0 && unit !== 'entry' ? null : order <= 0 && write.index <= applied.index;
    },
  };
}
