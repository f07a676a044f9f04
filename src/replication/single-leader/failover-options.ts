import type { OptionSpec } from '../mode.ts';
import { electionTimeout, wordOption } from '../options/shared-options.ts';

export const failoverKinds = ['manual', 'naive', 'quorum'] as const;

/** The settings that decide how a leader is replaced, and what protects clients from the old one. */
export interface FailoverSettings {
  readonly failover: (typeof failoverKinds)[number];
  readonly electionTimeoutMs: number;
  readonly fencing: 'on' | 'off';
  readonly lease: 'auto' | 'on' | 'off';
  readonly catch: 'off' | 'older' | 'shoot';
  readonly readLevel: 'local' | 'durable' | 'barrier';
  readonly apply: 'received' | 'committed';
  readonly rejoin: 'discard' | 'keep' | 'refuse';
}

export const failoverOptions: readonly OptionSpec[] = [
  wordOption(
    'failover',
    failoverKinds,
    'how a failed leader is replaced: manually, by any follower that times out (naive), or by majority vote',
  ),
  { ...electionTimeout, live: true },
  wordOption('fencing', ['on', 'off'], 'whether a leader steps down when it learns of a newer one'),
  wordOption(
    'lease',
    ['auto', 'on', 'off'],
    'whether a leader accepts writes only while a majority responds; auto is on with --failover quorum',
  ),
  wordOption(
    'catch',
    ['off', 'older', 'shoot'],
    'what happens when two leaders meet (with --fencing off): nothing, the older one shuts down, or each shuts down the other',
  ),
  wordOption(
    'read-level',
    ['local', 'durable', 'barrier'],
    'when the leader serves a read: immediately (local), once the data satisfies --sync (durable), or once a majority also confirms its leadership (barrier)',
  ),
  wordOption(
    'apply',
    ['received', 'committed'],
    'when a write becomes visible on a follower: on receipt, or once it satisfies --sync',
  ),
  wordOption(
    'rejoin',
    ['discard', 'keep', 'refuse'],
    'what a returning node does with writes that the leader lacks: discard them, save them, or refuse to rejoin; refuse also keeps out a follower whose log is gone at the leader',
  ),
];

/** Whether followers take over by themselves under this value of `failover`. False if the value is not known. */
export function isAutomatic(failover: string | null | undefined): boolean {
  return (failover ?? 'manual') !== 'manual';
}

export function usesLease({ lease, failover }: Pick<FailoverSettings, 'lease' | 'failover'>): boolean {
  return lease === 'auto' ? failover === 'quorum' : lease === 'on';
}
