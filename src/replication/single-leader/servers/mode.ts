import type { ModeDescriptor, OptionSpec } from '../../mode.ts';
import type { Op } from '../../requests/request.ts';
import { singleLeader } from '../mode.ts';
import { createServerFields } from './fields.ts';
import { ServerObserver } from './observer.ts';
import type { ServerStatus } from './status.ts';
import type { SyncChoice } from './write-obstacle.ts';

/** The facts in which real engines with a single leader differ. */
export interface LeaderEngineFacts extends Partial<
  Pick<ModeDescriptor, 'findOptionsMistake' | 'listWarnings' | 'presets'>
> {
  readonly summary: string;
  readonly options: readonly OptionSpec[];
  readonly operations: readonly Op['kind'][];
  /** The thing that offsets count, in the singular: `byte`, `transaction` or `entry`. */
  readonly unit: string;
  /** An offset as the engine writes it, for screens. The default is the number. */
  readonly formatPosition?: (offset: number) => string;
  /** True if the engine's elections keep every acknowledged write, as those of Raft do. */
  readonly electsSafely?: true;
  /** True if a follower passes the writes of clients on to its leader. */
  readonly forwardsWrites?: true;
  /** Absent if `sync` holds for all clients. */
  readonly syncChoice?: SyncChoice;
}

/** The mode `single-leader` on a real engine. */
export function defineLeaderEngineMode(facts: LeaderEngineFacts): ModeDescriptor {
  const {
    operations,
    unit,
    electsSafely = false,
    syncChoice,
    forwardsWrites = false,
    formatPosition = String,
    ...descriptorFields
  } = facts;
  const { name, roles, readRoles, replicasOfKey, hasSiblings } = singleLeader;
  const descriptor: ModeDescriptor<ServerStatus> = {
    name,
    roles,
    readRoles,
    replicasOfKey,
    hasSiblings,
    presets: [],
    accepted: { operations, parts: ['after', 'waitMs', 'local'] },
    keepsOrder: true,
    hasShards: false,
    leaderPer: 'shard',
    fields: createServerFields(unit, facts.options, {
      electsSafely,
      syncChoice,
      forwardsWrites,
      formatPosition,
    }),
    findOptionsMistake: () => null,
    observe: (cluster) => new ServerObserver(cluster, { unit, electsSafely }),
    chooseReference: (answered) =>
      answered
        .filter(({ status }) => status.leads)
        .toSorted((a, b) => b.status.received - a.status.received)[0]?.id ?? null,
    ...descriptorFields,
  };
  return descriptor;
}
