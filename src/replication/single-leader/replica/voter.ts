/**
 * A node's side of another node's election: it answers the *poll* (Raft's pre-vote), and then the request for its vote.
 *
 * It votes if the candidate's epoch (the *ballot*) is not below its last vote, the candidate's log is not behind its own,
 * and it has heard no leader for a whole timeout. For example, a node with 12 entries never votes for one with the first 11.
 */
import type { NodeId } from '../../node-id.ts';
import { compareEpochs, comparePositions, formatEpoch, type Position } from '../../log/position.ts';
import type { Core } from './core.ts';
import type { AskVote, Poll } from '../message.ts';
import type { Roles } from './roles.ts';

/** Whether this replica may stand for election by itself. */
export function mayStand(core: Core, roles: Roles): boolean {
  if (roles.leader !== null || roles.stopped !== null || core.store.local.isFull()) return false;
  // A node that `rejoin refuse` keeps out has writes that the leader lacks. Without a vote to stop it, it would bring them
  // back. An operator can still promote it.
  if (roles.follower?.rejoin.isKeptOut === true && core.settings.failover === 'naive') return false;
  // A removed node hears no heartbeats, and must not take that for a failed leader.
  if (core.settings.failover === 'naive' && !core.wantedMembers.includes(core.self)) return false;
  // A log without a config entry belongs to a new disk, or to a cluster that has not begun.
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
  // A promotion that an operator has ordered waits for no timeout and no lease.
  if (!ordered && hearsLeader(core, roles)) return;

  // A repeated request gets the same vote again, with nothing new to store.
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
