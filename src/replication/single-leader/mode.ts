import type { Mode } from '../mode.ts';
import { singleLeaderNotes } from './message-notes.ts';
import { factsOf } from './facts.ts';
import { singleLeaderFields } from './observer/fields.ts';
import { listLogWarnings } from './log-options.ts';
import { failoverLosses } from './loss-table.ts';
import { SingleLeaderObserver } from './observer/observer.ts';
import { newestLeader } from './operator/promotion.ts';
import { parseSettings, singleLeaderOptions } from './settings.ts';
import type { SingleLeaderStatus } from './status.ts';

export const singleLeader: Mode<SingleLeaderStatus> = {
  name: 'single-leader',
  summary: 'one node takes the writes and sends its log to the others',
  options: singleLeaderOptions,
  accepted: {
    operations: [
      'get',
      'mget',
      'exists',
      'size',
      'scan',
      'put',
      'del',
      'incr',
      'cas',
      'copies',
      'sql',
      'query',
      'tables',
    ],
    parts: ['client', 'seq', 'epochSeen', 'after', 'waitMs', 'local'],
  },
  keepsOrder: true,
  hasShards: true,
  leaderPer: 'shard',
  presets: [
    {
      name: 'consensus',
      summary: 'no acknowledged write is lost, and reads at the leader are linearizable, as in Raft',
      settings: { failover: 'quorum', sync: 'majority', 'read-level': 'barrier', apply: 'committed' },
    },
  ],
  losses: failoverLosses,
  roles: {
    leader: 'the leader of the highest epoch',
    'leader.old': 'every other node that still leads',
    followers: 'every follower that answers',
    follower: 'one of these, the first',
    lagging: 'every node that answers and lacks entries of the leader',
    minority: 'the largest minority, with the leader in it',
    majority: 'all other nodes, without the leader',
  },
  readRoles: { leader: 'at the leader', follower: 'at followers' },
  fields: singleLeaderFields,
  findOptionsMistake(options, members) {
    const settings = parseSettings(options, members);
    return typeof settings === 'string' ? settings : null;
  },
  listWarnings: ({ failover, 'page-size': pageSize }, nodes) => [
    ...(failover === 'quorum' && nodes === 2
      ? ['With 2 nodes, a majority is both: if either fails, writes stop. Use 3 nodes.']
      : []),
    ...listLogWarnings(pageSize ?? '', nodes),
  ],
  replicasOfKey: (_, members) => members.length,
  hasSiblings: () => false,
  observe: (cluster) => new SingleLeaderObserver(cluster),
  chooseReference: (answered) => newestLeader(answered)?.id ?? null,
  notes: singleLeaderNotes,
  factsOf,
  // A replica that has ended follows no leader.
  stoppedStatus: (last, reason) => ({ ...last, leader: null, stopped: reason, halt: null }),
};
