/**
 * With `detection=sync`, a leader makes no write before the leaders of all other regions have agreed. So one region that is
 * down, cut off or offline stops the writes everywhere: "writes are blocked: with detection sync, n1 waits for n3".
 */
import { someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import { describeObstacle, type WriteObstacle, type WriteSituation } from '../../status/mode-page.ts';

export function findDetectionObstacle(situation: WriteSituation): WriteObstacle | null {
  const { node, members, heard, replicas, options } = situation;
  if (options['detection'] !== 'sync') return null;

  const regionOf = (id: NodeId): string => situation.regionOf(id) ?? id;
  const offline = new Set(options['offline']?.split(','));
  const isOnline = (id: NodeId): boolean => !offline.has(id) && !offline.has(regionOf(id));
  // To agree, a leader stores nothing, so it can do that also while it lags or its disk is full.
  const canAgree = (id: NodeId): boolean =>
    isOnline(node) && isOnline(id) && replicas[id]?.['role'] !== 'follower';
  const agreeing = new Set([node, ...heard.filter(canAgree)].map(regionOf));
  const missing = [...new Set(members.map(regionOf)).difference(agreeing)];
  if (missing.length === 0) return null;

  const cause = `with detection sync, ${node} waits for ${someOf(missing)}`;
  return describeObstacle('leader missing for conflict detection', 'blocked', cause);
}
