import type { Mode, ModeDescriptor } from '../mode.ts';
import { customFields } from './fields.ts';
import { customNotes } from './message.ts';
import { CustomObserver } from './observer.ts';
import type { CustomStatus } from './status.ts';

/** The mode of nodes that run the user's program. The protocol is the user's, so replab has no replica for it. */
export const customMode: ModeDescriptor<CustomStatus> & Pick<Mode, 'notes'> = {
  name: 'custom',
  summary: 'each node runs your program, which replicates in its own way',
  options: [],
  presets: [],
  accepted: { operations: ['get', 'put', 'cas'], parts: ['client', 'seq'] },
  keepsOrder: false,
  hasShards: false,
  leaderPer: null,
  roles: {
    leader: 'the node that has printed the role leader, with the highest epoch',
    followers: 'all nodes that have printed the role follower',
    follower: 'one of these, the first',
    minority: 'the first nodes, fewer than half of all',
    majority: 'all other nodes',
  },
  readRoles: {},
  fields: customFields,
  notes: customNotes,
  findOptionsMistake: () => null,
  replicasOfKey: (_options, members) => members.length,
  hasSiblings: () => false,
  observe: () => new CustomObserver(),
  chooseReference: () => null,
};
