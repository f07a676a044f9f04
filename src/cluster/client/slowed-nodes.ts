/**
 * After `replab disk n3 slow 2s`, each commit blocks n3 for 2 s. It answers again after a single write, but under a load it
 * misses every probe, and a wait for it may never end. So `expect` and the selectors give such a *slowed* node the time
 * of one commit at most. Then they warn, and go on without it, as they do without a paused node.
 */
import { listFaultsOn } from '../../faults/faults.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';

/** The longest wait of a command that can succeed without the node. */
const briefWaitMs = 3000;

export interface SlowedWait {
  /**
   * How long the command has waited for the node, beyond a time of its own such as `--within`. The node's `busyMs` (how
   * long it has not answered) is not enough, because under load each late answer resets that.
   */
  readonly waitedMs: number;
  /** Without the node, the command would fail. */
  readonly wouldFail: boolean;
}

/** Whether to stop waiting for a node that misses its probes: it has a slow disk, and its time is over. */
export function isGivenUp(node: NodeView, snapshot: Snapshot, { waitedMs, wouldFail }: SlowedWait): boolean {
  const commitMs = findSlowdownMs(node, snapshot);
  if (commitMs === null) return false;
  const limitMs = wouldFail ? commitMs : Math.min(commitMs, briefWaitMs);
  return Math.max(node.busyMs, waitedMs) > limitMs;
}

/** The extra time that a fault adds to each commit of the node; null without such a fault. */
function findSlowdownMs({ id }: NodeView, snapshot: Snapshot): number | null {
  for (const { params } of listFaultsOn(id, snapshot))
    if (params.kind === 'disk' && params.trouble === 'slow') return params.slowMs;
  return null;
}
