import type { Mode } from '../mode.ts';
import { leaderlessNotes } from './message-notes.ts';
import { leaderlessFields } from './fields.ts';
import { LeaderlessObserver } from './observer.ts';
import { leaderlessOptions } from './options.ts';
import { leaderlessSettings, findOptionsMistake } from './settings.ts';
import type { LeaderlessStatus } from './status.ts';

const noOrder = 'no node orders the writes of a key: two clients could both change the same old value';

export const leaderless: Mode<LeaderlessStatus> = {
  name: 'leaderless',
  summary: 'every node takes reads and writes, and each key is on several nodes',
  options: leaderlessOptions,
  presets: [],
  accepted: {
    operations: ['get', 'mget', 'exists', 'size', 'scan', 'versions', 'scan-versions', 'hints', 'put', 'del'],
    // `local` is accepted and ignored: it overrides the setting `read-level`, which this mode does not have.
    parts: ['client', 'seq', 'level', 'replicas', 'context', 'local'],
    without: {
      incr: noOrder,
      cas: noOrder,
      copies: 'each write waits for w replicas itself: instead of WAIT, use RL.PUT key value W 3',
    },
  },
  keepsOrder: false,
  hasShards: false,
  leaderPer: null,
  roles: {
    replicas: 'every node that answers',
    replica: 'the same',
    minority: 'the largest minority',
    majority: 'all other nodes',
  },
  readRoles: {},
  fields: leaderlessFields,
  findOptionsMistake,
  replicasOfKey: (options, members) => leaderlessSettings(options, members).n,
  hasSiblings: ({ versions }) => versions !== 'lww',
  notes: leaderlessNotes,
  factsOf: (status) => ({
    role: status === null ? 'slave' : 'master',
    primary: null,
    connectedReplicas: 0,
    shown: {},
    more: { suspects: status?.suspects ?? null },
  }),
  stoppedStatus: (last, reason) => ({ ...last, stopped: reason }),
  observe: (cluster) => new LeaderlessObserver(cluster),
  chooseReference: () => null,
};
