import type { SingleLeaderStatus } from '../status.ts';
import type { Core } from './core.ts';
import type { Follower } from './follower.ts';
import { describeHalt } from './halt-reasons.ts';
import { Leader } from './leader.ts';
import { formatSettings } from '../settings.ts';

export function statusOf(
  core: Core,
  role: Leader | Follower,
  more: Pick<SingleLeaderStatus, 'holding' | 'candidate' | 'rival' | 'openTransactions'>,
): SingleLeaderStatus {
  const { store, promised, settings, configIndex, self, committed } = core;
  const { log, state } = store;
  const leading = role instanceof Leader;
  const halt = leading ? null : role.halt;
  const received = log.last();
  return {
    role: leading ? 'leader' : 'follower',
    disk: core.disk,
    epoch: promised,
    voted: core.voted,
    leader: leading ? self : role.knownLeader,
    received,
    durable: core.durable,
    applied: state.applied(),
    committed,
    acknowledged: core.acknowledged.upTo,
    discarded: core.discarded,
    chain: log.chainAt(received)!,
    base: log.base(),
    epochs: log.epochs(),
    logBytes: log.bytes(),
    digest: state.digest(),
    keys: state.size(),
    suspects: role.suspects,
    stopped: halt === null ? null : describeHalt(halt),
    rewinding: leading ? false : role.rewinding,
    keptOut: !leading && role.rejoin.isKeptOut,
    hasSubset: core.hasSubset,
    halt,
    settings: formatSettings(settings),
    settingsAt: configIndex,
    pending: leading ? role.pendingCount : 0,
    degraded: leading ? role.sync.degraded : false,
    ...more,
    membership: core.membership,
    established: leading && role.backing.isEstablished,
    lease: leading ? role.backing.hasLease : null,
    takeover: leading ? role.takeover : null,
    copy: leading ? null : role.copy.status,
    followers: leading ? role.followers() : [],
  };
}
