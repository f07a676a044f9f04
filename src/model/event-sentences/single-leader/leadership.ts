import { describeVotes } from '../../../replication/single-leader/observer/wording.ts';
import { sayCount, sayEpoch, sayIf, sayNames, sayOrigin, sayTime, type EventSentences } from '../sentence.ts';

/** Changes of roles in a single-leader cluster, and within a region of a multi-leader one. */
export const leadershipSentences: EventSentences = {
  promote: (who, { force, handover }) =>
    `replab promoted ${who}${force ? ' by force' : sayIf(handover === false, ' without a handover')}`,
  'promote-failed': (who, { why }) => `${who} could not finish a promotion: ${why}`,
  promoted: (who, { epoch }) => `${who} became the leader of ${sayEpoch(epoch)}`,
  'stepped-down': (who, { why, for: successor }) =>
    `${who} stepped down${sayIf(successor, ` for ${successor}`)}${sayIf(why, `: ${String(why).replaceAll(/\d+@n[\d.]+/g, sayEpoch)}`)}`,
  following: (who, { leader, epoch }) =>
    `${who} began to follow ${leader}${sayIf(epoch, ` in ${sayEpoch(epoch)}`)}`,
  'follow-failed': (who, { reason }) => `${who} could not follow the leader: ${reason}`,
  'failover-detected': (who, { leader, ms }) =>
    `${who} had no heartbeat from ${leader ?? 'any leader'}${sayIf(ms, ` for ${sayTime(ms)}`)}`,
  'failover-chosen': (who, { epoch, votes, by, ms }) =>
    `${who} took over ${sayEpoch(epoch)} ${describeVotes(votes, by)}${sayIf(ms, `, in ${sayTime(ms)}`)}`,
  'failover-reconfigured': (who, { followers, ms }) =>
    `${followers ? sayNames(followers) : 'No node'} followed the new leader ${who}${sayIf(ms, ` after ${sayTime(ms)}`)}`,
  voted: (who, { for: candidate, epoch }) => `${who} voted for ${candidate} to lead ${sayEpoch(epoch)}`,
  'lease-lapsed': (who) => `${who} lost its lease: no majority answered it`,
  'lease-renewed': (who) => `${who} got a lease from a majority`,
  'split-brain-seen': (who, { other }) =>
    `${who} saw a second leader: ${sayOrigin(other)}, of ${sayEpoch(other)}`,
  'safety-catch': (who, { stops }) =>
    `The safety catch of ${who} saw two leaders, and chose to stop ${stops}`,
  'writes-held': (who) => `${who} held back new writes for a handover`,
  'writes-resumed': (who, { waited }) =>
    `${who} took writes again${sayIf(waited, `; ${sayCount(waited, 'write')} had waited`)}`,
  members: (who, { change, node }) => {
    const changes: Readonly<Record<string, string>> = {
      added: `added ${node} as a joining member`,
      joined: `made ${node} a full member`,
      removed: `removed the member ${node}`,
      'disk-added': `gave the new disk of ${node} a vote`,
      'disk-removed': `took the vote from the old disk of ${node}`,
    };
    return `${who} ${changes[String(change)]}`;
  },
  designated: (who, { node, instead }) =>
    `${who} made ${node} its synchronous follower${sayIf(instead, ` instead of ${instead}`)}`,
  'sync-lost': (who, { sync, then }) =>
    `${who} had too few followers for sync ${sync}${sayIf(then === 'block', ', so writes had to wait')}`,
  'sync-degraded': (who) => `${who} began to acknowledge writes without its followers`,
  'sync-restored': (who) => `${who} had enough synchronous followers again`,
};
