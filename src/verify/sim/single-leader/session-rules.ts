import { compareEpochs, formatPosition } from '../../../replication/position.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { isWrite, type Outcome, type Request } from '../../../replication/request.ts';
import type { Mirror } from './mirror.ts';
import { must } from '../must.ts';

/** Checks requests that name positions which their client has seen, by the disk of the node that answers. */
export const sessionRules = {
  served(mirror: Mirror, { after }: Request, { at }: Extract<Outcome, { type: 'ok' }>): void {
    if (after === undefined) return;
    const shown = after.every((one) => mirror.at(one) !== null && one.index <= at.index);
    must(shown, 'who has seen a position is served only by a log that contains it', {
      node: mirror.node,
      after: after.map(formatPosition).join(', '),
      at: formatPosition(at),
    });
  },

  refused(mirror: Mirror, { after }: Request, { code }: Extract<Outcome, { type: 'refused' }>): void {
    if (after === undefined || code !== 'write-lost') return;
    const another = after.some(
      (one) => mirror.at(one) === null && compareEpochs(mirror.last.epoch, one.epoch) >= 0,
    );
    must(another, 'what a client has seen is called lost only by a log of its epoch or a later one', {
      node: mirror.node,
      after: after.map(formatPosition).join(', '),
      last: formatPosition(mirror.last),
    });
  },

  /** Checks a request that is still unanswered after a turn. The status is that of the node after this turn. */
  waits(
    mirror: Mirror,
    { stopped, rewinding, holding, role, settings }: SingleLeaderStatus,
    { op, after }: Request,
  ): void {
    if (after === undefined || isWrite(op) || stopped !== null || rewinding || holding) return;
    // The read may wait behind a write that waits for a copy.
    if (role === 'leader' && settings['snapshot'] === 'locking') return;
    const shown = after.every((one) => mirror.at(one) !== null && one.index <= mirror.appliedIndex);
    must(!shown, 'a read waits no longer than until the log contains what it is to be after', {
      node: mirror.node,
      after: after.map(formatPosition).join(', '),
    });
  },
};
