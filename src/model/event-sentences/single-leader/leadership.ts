import type { leadershipFields } from '../../../replication/events/event-fields.ts';
import { sayCount, sayEpoch, sayIf, sayNames, sayOrigin, sayTime, type EventSentences } from '../sentence.ts';

/** Servers that elect their leader do not say how many votes it got. */
function describeVotes(votes: number | null, by: string): string {
  if (votes !== null) return `with ${sayCount(votes, 'vote')}`;
  if (by === 'naive') return 'without a vote';
  if (by === 'sentinel') return 'by the choice of the Sentinels';
  return by === 'quorum' ? 'with the votes of a majority' : 'by a choice outside replab';
}

export const leadershipSentences: EventSentences<keyof typeof leadershipFields> = {
  promote: (who, { force, handover }) =>
    `replab promoted ${who}${force ? ' by force' : sayIf(handover === false, ' without a handover')}`,
  'promote-failed': (who, { why }) => `${who} could not finish a promotion: ${why}`,
  promoted: {
    sentence: (who, { epoch }) => `${who} became the leader of ${sayEpoch(epoch)}`,
    label: ({ epoch }) => `takes over in ${sayEpoch(epoch)}`,
  },
  'stepped-down': {
    // A server does not notice its successor. replab does, and names it in `for`.
    sentence: (who, { why, for: successor }) =>
      successor === undefined
        ? `${who} stepped down${sayIf(why, `: ${why?.replaceAll(/\d+@n[\d.]+/g, sayEpoch)}`)}`
        : `replab made ${who} step down for ${successor}`,
    label: ({ why, for: successor }) =>
      successor === undefined ? `steps down${sayIf(why, `: ${why}`)}` : 'replab makes it step down',
  },
  following: {
    sentence: (who, { leader, epoch, by }) =>
      `${by === undefined ? `${who} began to` : `${by} made ${who}`} follow ${leader}${sayIf(epoch, ` in ${sayEpoch(epoch)}`)}`,
    details: ({ leader, epoch }) => `leader=${leader}${sayIf(epoch, ` epoch=${epoch}`)}`,
  },
  'follow-failed': (who, { reason }) => `${who} could not follow the leader: ${reason}`,
  'failover-detected': {
    sentence: (who, { leader, ms }) =>
      `${who} had no heartbeat from ${leader ?? 'any leader'}${sayIf(ms, ` for ${sayTime(ms)}`)}`,
    details: ({ leader, ms }) => `in ${sayTime(ms)}: no heartbeat from ${leader ?? 'any leader'}`,
    label: () => 'hears no leader',
    title: 'hears no leader',
  },
  'failover-chosen': {
    sentence: (who, { epoch, votes, by, ms }) =>
      `${who} took over ${sayEpoch(epoch)} ${describeVotes(votes, by)}${sayIf(ms, `, in ${sayTime(ms)}`)}`,
    details: ({ epoch, votes, by, ms }) => `in ${sayTime(ms)}: it leads ${epoch} ${describeVotes(votes, by)}`,
    title: 'chosen as leader',
  },
  'failover-reconfigured': {
    sentence: (who, { followers, ms }) =>
      `${followers ? sayNames(followers) : 'No node'} followed the new leader ${who}${sayIf(ms, ` after ${sayTime(ms)}`)}`,
    details: ({ followers, ms }) =>
      `in ${sayTime(ms)}: ${followers || 'no node'} ${followers.includes(',') ? 'follow' : 'follows'} it`,
    title: 'failover done',
  },
  voted: (who, { for: candidate, epoch }) => `${who} voted for ${candidate} to lead ${sayEpoch(epoch)}`,
  'lease-lapsed': (who) => `${who} lost its lease: no majority answered it`,
  'lease-renewed': (who) => `${who} got a lease from a majority`,
  'split-brain-seen': {
    sentence: (who, { other }) => `${who} saw a second leader: ${sayOrigin(other)}, of ${sayEpoch(other)}`,
    title: 'sees another leader',
  },
  'safety-catch': (who, { stops }) =>
    `The safety catch of ${who} saw two leaders, and chose to stop ${stops}`,
  'writes-held': (who) => `${who} held back new writes for a handover`,
  'writes-resumed': (who, { waited }) =>
    `${who} took writes again${sayIf(waited, `; ${sayCount(waited, 'write')} had waited`)}`,
  members: {
    sentence: (who, { change, node }) => {
      const changes = {
        added: `added ${node} as a joining member`,
        joined: `made ${node} a full member`,
        removed: `removed the member ${node}`,
        'disk-added': `gave the new disk of ${node} a vote`,
        'disk-removed': `took the vote from the old disk of ${node}`,
      };
      return `${who} ${changes[change]}`;
    },
    title: 'members changed',
  },
  designated: {
    sentence: (who, { node, instead }) =>
      `${who} made ${node} its synchronous follower${sayIf(instead, ` instead of ${instead}`)}`,
    title: 'new synchronous follower',
  },
  'sync-lost': (who, { sync, then }) =>
    `${who} had too few followers for sync ${sync}${sayIf(then === 'block', ', so writes had to wait')}`,
  'sync-degraded': (who) => `${who} began to acknowledge writes without its followers`,
  'sync-restored': (who) => `${who} had enough synchronous followers again`,
};
