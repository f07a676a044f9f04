import type { ReplicaFacts } from '../mode.ts';
import { formatEpoch, formatPosition } from '../log/position.ts';
import type { SingleLeaderStatus } from './status.ts';

/**
 * What a node tells clients about its replica, in the reply to the command `RL.WHO`. Positions and epochs are text, such as
 * `4@n2/120`. All facts are null while no replica runs.
 */
export interface SingleLeaderFacts {
  readonly role: string | null;
  readonly leader: string | null;
  readonly epoch: string | null;
  readonly received: string | null;
  readonly applied: string | null;
  /** A switchover is in progress: requests wait until it is certain which node leads. */
  readonly holding: boolean;
  /** The first position of each epoch in the log, in order. With `received` it says what the log contains. */
  readonly starts: readonly string[] | null;
}

export function factsOf(status: SingleLeaderStatus | null): ReplicaFacts {
  const { role, leader, epoch, received, applied, holding, starts } = describeStatus(status);
  return {
    role: role === 'leader' ? 'master' : 'slave',
    primary: leader,
    connectedReplicas: status?.followers.length ?? 0,
    shown: { role, leader, epoch, received, applied },
    more: { holding, starts },
  };
}

function describeStatus(status: SingleLeaderStatus | null): SingleLeaderFacts {
  if (status === null) return noReplica;
  const { role, leader, epoch, received, applied, holding, epochs } = status;
  return {
    role,
    leader,
    epoch: formatEpoch(epoch),
    received: formatPosition(received),
    applied: formatPosition(applied),
    holding,
    starts: epochs.map((start) => formatPosition({ epoch: start.epoch, index: start.firstIndex })),
  };
}

const noReplica: SingleLeaderFacts = {
  role: null,
  leader: null,
  epoch: null,
  received: null,
  applied: null,
  holding: false,
  starts: null,
};
