import type { NodeId } from '../../node-id.ts';
import { compareEpochs, comparePositions, formatEpoch, type Position } from '../../log/position.ts';
import type { Core } from './core.ts';
import type { AskVote, Poll } from '../message.ts';
import type { Roles } from './roles.ts';

/** Whether this replica may take over by itself. An empty log belongs to a new disk, or to a cluster that has not begun. */
export function mayStand(core: Core, roles: Roles): boolean {
  if (roles.leader !== null || roles.stopped !== null || core.store.local.isFull()) return false;
  // A naive candidate needs no votes, so it would bring back the writes that keep it out.
  if (roles.follower?.rejoin.isKeptOut === true && core.settings.failover === 'naive') return false;
  // The leader sends no heartbeats to a node that it has removed.
  if (core.settings.failover === 'naive' && !core.wantedMembers.includes(core.self)) return false;
  return core.configIndex > 0 && core.counts(core.disk);
}

/** A poll changes nothing, so a node that was cut off and returns does not disturb a working leader. */
export function answerPoll(core: Core, roles: Roles, from: NodeId, { round, last }: Poll): void {
  core.send(from, {
    class: 'polled',
    round,
    wouldVote: !hearsLeader(core, roles) && isUpToDate(core, last) && !core.store.local.isFull(),
    mayStand: mayStand(core, roles),
    leads: roles.leader !== null,
    last: core.store.log.last(),
    voted: core.voted,
  });
}

/** The vote leaves the node after the turn's commit, so it is on disk before the candidate can count it. */
export function answerCandidate(
  core: Core,
  roles: Roles,
  from: NodeId,
  { ballot, last, ordered }: AskVote,
): void {
  const order = compareEpochs(ballot, core.voted);
  if (order < 0 || !isUpToDate(core, last)) return;
  if (!ordered && hearsLeader(core, roles)) return;
  if (order > 0) {
    if (core.store.local.isFull()) return;
    roles.vote(ballot, `it votes for ${formatEpoch(ballot)}`);
    core.trace('voted', { for: from, epoch: formatEpoch(ballot) });
  }
  core.send(from, { class: 'vote', ballot });
}

function hearsLeader(core: Core, roles: Roles): boolean {
  return roles.leader !== null || core.now < core.noVoteBeforeMs;
}

/** Raft 5.4.1: a candidate whose log is not behind any log of a majority has every entry that must survive. */
function isUpToDate(core: Core, candidateLast: Position): boolean {
  return comparePositions(candidateLast, core.store.log.last()) >= 0;
}
