import type { ModeDescriptor, OptionSpec } from '../../mode.ts';
import type { Op } from '../../requests/request.ts';
import { singleLeader } from '../mode.ts';
import { createServerFields } from './fields.ts';
import { ServerObserver } from './observer.ts';
import type { ServerStatus } from './status.ts';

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
  /** True if `sync` holds only for the clients that ask for it (`WAIT` of Redis), or that do not turn it off (PostgreSQL). */
  readonly hasOptInSync?: true;
}

/** The mode `single-leader` on a real engine. */
export function defineLeaderEngineMode(facts: LeaderEngineFacts): ModeDescriptor {
  const {
    operations,
    unit,
    electsSafely = false,
    hasOptInSync = false,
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
    fields: createServerFields(unit, facts.options, { electsSafely, hasOptInSync, formatPosition }),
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
