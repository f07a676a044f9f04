import type { Mode } from '../mode.ts';
import { multiLeaderNotes } from './message-notes.ts';
import { factsOf } from '../single-leader/facts.ts';
import { conflictPolicyOf } from './data/policies.ts';
import { multiLeaderFields } from './observer/fields.ts';
import { MultiLeaderObserver } from './observer/observer.ts';
import { multiLeaderOptions } from './options.ts';
import { findSettingsMistake, policyIn } from './settings.ts';
import type { MultiLeaderStatus } from './status.ts';

export const multiLeader: Mode<MultiLeaderStatus> = {
  name: 'multi-leader',
  summary: 'each region has a leader that takes writes, and the leaders resolve conflicts',
  options: multiLeaderOptions,
  presets: [],
  accepted: {
    operations: ['get', 'mget', 'exists', 'size', 'scan', 'scan-versions', 'put', 'del', 'incr', 'edit'],
    // `local` is accepted and ignored, because every read shows the node's own state.
    parts: ['client', 'seq', 'context', 'local'],
    without: {
      cas: 'two leaders could both change the same old value',
      copies: 'all replication is asynchronous: instead of WAIT, use `replab wait caught-up`',
    },
  },
  keepsOrder: true,
  hasShards: false,
  leaderPer: 'region',
  roles: {
    leaders: 'the leader of each region',
    followers: 'every follower that answers',
    follower: 'one of these, the first',
    minority: 'the largest minority',
    majority: 'all other nodes',
  },
  readRoles: { leader: 'at leaders', follower: 'at followers' },
  fields: multiLeaderFields,
  findOptionsMistake: findSettingsMistake,
  replicasOfKey: (_, members) => members.length,
  hasSiblings: (options) => conflictPolicyOf(policyIn(options)).showsAll === true,
  notes: multiLeaderNotes,
  factsOf,
  stoppedStatus: (last, reason) => ({ ...last, leader: null, stopped: reason }),
  observe: (cluster) => new MultiLeaderObserver(cluster),
  chooseReference: () => null,
};
