/** What a command or an option can need of a replication mode. The help names the modes that have it. */
import type { ModeDescriptor } from '../../replication/mode.ts';
import type { Op } from '../../replication/requests/request.ts';

export type Ability = (mode: ModeDescriptor) => boolean;

export const runs =
  (operation: Op['kind']): Ability =>
  ({ accepted }) =>
    accepted.operations.includes(operation);
export const hasSetting =
  (setting: string): Ability =>
  ({ options }) =>
    options.some(({ name }) => name === setting);
export const hasOneLog: Ability = ({ leaderPer }) => leaderPer === 'shard';
export const hasFollowers: Ability = ({ leaderPer }) => leaderPer !== null;
