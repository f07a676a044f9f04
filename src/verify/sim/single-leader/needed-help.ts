import { isNodeId } from '../../../replication/node-id.ts';
import { compareEpochs, comparePositions } from '../../../replication/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { fullMembersOf } from '../../../replication/single-leader/membership.ts';
import type { AnsweredNode } from '../../../replication/single-leader/operator/promotion.ts';
import type { World } from '../world.ts';
import { readDiskConfig } from './disk-configs.ts';

/**
 * The promotion that a cluster without a leader needs, judged by its disks. Null if its settings promise that it finds
 * a leader by itself: help would then hide a failover that does not work.
 */
export function findNeededPromotion(world: World<AnsweredNode['status']>): 'plain' | 'forced' | null {
  const disks = [...world.nodes.values()]
    .toSorted((a, b) => comparePositions(b.store.log.last(), a.store.log.last()))
    .map(({ disk, store, status }) => {
      const entry = store.log.newest('config');
      return {
        disk,
        isKeptOut: status?.keptOut === true,
        hasBegun: entry !== null,
        config: readDiskConfig(world.options, entry),
      };
    });
  const furthest = disks[0]!;
  const { failover } = furthest.config.settings;
  if (!furthest.hasBegun || failover === 'manual') return 'plain';
  // The setting rejoin=refuse leaves it to a person whether the writes of such a node come back.
  const candidates = disks.filter(({ isKeptOut }) => failover === 'quorum' || !isKeptOut);
  const best = candidates.find(({ disk, hasBegun, config }) => hasBegun && config.counts(disk))?.config;
  if (best?.settings.failover !== failover) return failover === 'quorum' ? 'forced' : 'plain';
  const voters = disks.filter(({ disk }) => best.counts(disk));
  return failover === 'quorum' && voters.length < best.majority ? 'forced' : null;
}

/** The settings that a leader needs before the cluster can become whole, or null. All nodes must have answered. */
export function findNeededSettings(nodes: readonly AnsweredNode[]): ModeOptions | null {
  const leaders = nodes.map(({ status }) => status).filter(({ role }) => role === 'leader');
  if (leaders.length > 0 && needsMissingNode(leaders.at(-1)!, nodes))
    return { sync: 'all', 'on-sync-lost': 'block' };
  const isOvertaken = leaders.some(({ epoch }) =>
    nodes.some(({ status }) => compareEpochs(status.voted, epoch) > 0),
  );
  if (isOvertaken && leaders.every(({ settings }) => settings['fencing'] === 'off'))
    return { fencing: 'on', catch: 'off' };
  if (nodes.some(({ status }) => status.keptOut)) return { rejoin: 'keep' };
  return null;
}

/** A failover can bring back a rule that needs a removed node. The leader then accepts no other change before this one. */
function needsMissingNode(
  { settings, membership }: AnsweredNode['status'],
  nodes: readonly AnsweredNode[],
): boolean {
  const sync = settings['sync']!;
  const full = fullMembersOf(membership).filter((member) => nodes.some(({ id }) => id === member));
  return isNodeId(sync) ? !full.includes(sync) : Number(sync) >= full.length;
}
