import type { OptionSpec } from '../mode.ts';
import { electionTimeout, wordOption } from '../shared-options.ts';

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
    'how a silent leader is replaced: by you, by any follower that misses it, or by the votes of a majority',
  ),
  { ...electionTimeout, live: true },
  wordOption('fencing', ['on', 'off'], 'whether a leader steps down when it learns of a newer one'),
  wordOption(
    'lease',
    ['auto', 'on', 'off'],
    'whether a leader takes writes only while a majority answers it; auto is on with --failover quorum',
  ),
  wordOption(
    'catch',
    ['off', 'older', 'shoot'],
    'when two leaders meet (with --fencing off): nothing, the older one shuts down, or each shuts the other down',
  ),
  wordOption(
    'read-level',
    ['local', 'durable', 'barrier'],
    'the leader answers a read at once, when --sync covers its data, or when also a majority confirms the leader',
  ),
  wordOption(
    'apply',
    ['received', 'committed'],
    'followers show a write when they receive it, or only when --sync covers it',
  ),
  wordOption(
    'rejoin',
    ['discard', 'keep', 'refuse'],
    'a node returns with writes that the leader lacks: it discards them, keeps them aside, or stays out',
  ),
];

/** Whether followers take over by themselves under this value of `failover`. False if the value is not known. */
export function isAutomatic(failover: string | null | undefined): boolean {
  return (failover ?? 'manual') !== 'manual';
}

export function usesLease({ lease, failover }: Pick<FailoverSettings, 'lease' | 'failover'>): boolean {
  return lease === 'auto' ? failover === 'quorum' : lease === 'on';
}
