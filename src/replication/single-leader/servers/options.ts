import type { OptionSpec } from '../../mode.ts';
import type { NodeId } from '../../node-id.ts';
import type { ModeOptions } from '../../protocol.ts';
import { wordOption } from '../../options/shared-options.ts';
import { readSettings, singleLeaderOptions } from '../settings.ts';

/** The options of the built-in nodes with these names, for an engine in which they mean the same. */
export function pickLeaderOptions(...names: readonly string[]): readonly OptionSpec[] {
  return singleLeaderOptions.filter(({ name }) => names.includes(name));
}

/** The options of every engine whose failovers the supervisor carries out. */
export const supervisedOptions: readonly OptionSpec[] = [
  wordOption(
    'failover',
    ['manual', 'naive', 'quorum'],
    'when the supervisor replaces the leader: on your command, when any follower misses it, or when a majority does',
  ),
  ...pickLeaderOptions('election-timeout'),
  wordOption('fencing', ['on', 'off'], 'whether the supervisor turns an old leader into a follower'),
  wordOption(
    'rejoin',
    ['discard', 'refuse'],
    'a node returns with writes that the leader lacks: it discards them, or stays out; refuse also keeps out a follower whose log is gone at the leader',
  ),
];

/** The number of followers that must have a write under the option `sync`. */
export function countSyncFollowers(options: ModeOptions, members: readonly NodeId[]): number {
  const { sync } = readSettings({ sync: options['sync'] ?? 'none' });
  if (sync.kind === 'count') return sync.count;
  return { none: 0, node: 1, all: members.length - 1, majority: Math.floor(members.length / 2) }[sync.kind];
}
