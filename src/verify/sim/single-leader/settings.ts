/**
 * Draws the settings of a simulated single-leader cluster, at the start of a run and whenever the operator changes
 * them. A value that stands twice in a list is drawn twice as often.
 */
import type { Rng } from '../../../lib/rng.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { singleLeader } from '../../../replication/single-leader/mode.ts';

/** Draws valid live settings for a cluster with one leader. */
export function drawSettings(rng: Rng, nodes: readonly NodeId[]): Readonly<Record<string, string>> {
  const followers = nodes.length - 1;
  const syncCounts = [Math.min(1, followers), rng.between(Math.min(1, followers), followers)].map(String);
  const sync = rng.pick(['none', ...syncCounts, 'all', 'majority', rng.pick(nodes), rng.pick(nodes)]);
  // `handover` needs a `sync` that names one node.
  const onSyncLost = nodes.includes(sync)
    ? ['block', 'degrade', 'handover', 'handover']
    : ['block', 'block', 'degrade'];
  return {
    sync,
    ack: rng.pick(['durable', 'durable', 'received', 'applied']),
    'on-sync-lost': rng.pick(onSyncLost),
    'write-timeout': rng.pick(['300ms', '1s', '5s']),
    snapshot: rng.fork('snapshot').pick(['online', 'online', 'locking']),
    'log-keep': rng.fork('log-keep').pick(['1KB', '1KB', '8KB', '256MB']),
    'sync-timeout': rng.pick(['150ms', '500ms', '2s']),
  };
}

/** Draws valid settings of failover. They replace those of `drawSettings` that would contradict them. */
export function drawFailoverSettings(rng: Rng): Readonly<Record<string, string>> {
  const failoverOrPreset = rng.pick([
    'manual',
    'manual',
    'naive',
    'naive',
    'quorum',
    'quorum',
    'quorum',
    'consensus',
  ]);
  const failover = failoverOrPreset === 'consensus' ? 'quorum' : failoverOrPreset;
  const fences = failover === 'quorum' || rng.chance(failover === 'naive' ? 0.5 : 0.8);
  return {
    failover,
    'election-timeout': rng.pick(['600ms', '600ms', '1500ms']),
    fencing: fences ? 'on' : 'off',
    lease: rng.pick(['auto', 'auto', 'on', 'off', 'off']),
    catch: fences ? 'off' : rng.pick(['off', 'older', 'shoot']),
    rejoin: rng.fork('rejoin').pick(['discard', 'discard', 'keep', 'refuse']),
    'read-level': rng.pick(['local', 'local', 'durable', 'barrier']),
    ...(rng.chance(0.3) ? { apply: 'committed', ack: 'durable' } : { apply: 'received' }),
    ...(failoverOrPreset === 'consensus' ? consensus : {}),
  };
}

/** The preset that makes the cluster behave like Raft. */
const consensus = {
  ...singleLeader.presets.find(({ name }) => name === 'consensus')!.settings,
  ack: 'durable',
  'on-sync-lost': 'block',
};
