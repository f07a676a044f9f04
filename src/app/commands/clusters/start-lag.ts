/** `--lag`: the lag with which a cluster starts. `--lag 5s` is `replab lag 5s`, and `--lag n3:5s` is `replab lag n3 5s`. */
import type { ControlClient } from '../../../cluster/control/client.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { longestLagMs } from '../../../faults/lag.ts';
import { exactDuration, parseDuration } from '../../../lib/duration.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Context } from '../../cli/command.ts';
import { parsedOption, UsageError, withCompletion } from '../../cli/params.ts';
import { wordFrom } from '../../cli/completes.ts';
import { defaultLagTarget, describeLagEffect, listLagCaveats } from '../shared/lag-text.ts';
import type { Lagging } from '../../../cluster/servers/lagging.ts';

/** A value of `--lag`. */
export interface GivenLag {
  /** Null: all followers. */
  readonly node: NodeId | null;
  /** 0 turns off the lag of replab.yaml or of kept data. */
  readonly delayMs: number;
}

export const lagOption = withCompletion(
  wordFrom(() => [
    { word: '1s', means: 'all followers' },
    { word: 'n2:1s', means: 'only n2' },
  ]),
  parsedOption(
    '[NODE:]DURATION',
    'add this much replica lag to all followers or one, after setup and each `reset`; see `replab lag`',
    parseLag,
  ),
);

function parseLag(given: string): GivenLag {
  const [, node = null, time = given] = /^(n\d+):(.*)$/.exec(given) ?? [];
  const delayMs = time === '0' || time === 'none' ? 0 : parseDuration(time);
  if (delayMs !== null && delayMs <= longestLagMs) return { node, delayMs: Math.ceil(delayMs) };
  throw new UsageError(
    `a duration of at most ${exactDuration(longestLagMs)}, such as 1s, or n2:1s for one follower`,
  );
}

/** Throws `usage` if the cluster lacks the node. */
export function addLag(spec: ClusterSpec, { node, delayMs }: GivenLag): ClusterSpec {
  if (node !== null && !spec.nodes.includes(node))
    throw usageError(
      'up',
      `--lag ${node}: there is no node ${node}; the nodes are ${spec.nodes.join(', ')}.`,
    );
  return { ...spec, lagMs: delayMs, lagNode: node ?? undefined };
}

/**
 * A leader does not lag, so a test would pass without any lag. Only the running cluster shows who leads. `isGiven` is false
 * for a `--lag` that kept data remember, which gets only a warning.
 */
export function checkLaggingNode(
  { warn }: Context,
  spec: ClusterSpec,
  { health }: Snapshot,
  isGiven: boolean,
): void {
  const { lagNode: node, lagMs } = spec;
  if (node === undefined || lagMs === 0) return;
  // A node that leads only some shards lags in the others.
  if (!health.shards.every(({ roles }) => roles['leader']?.includes(node))) return;

  const message = `--lag ${node}: ${node} is the leader, and a leader does not lag. Name a follower, or give only the duration for all followers.`;
  if (isGiven) throw usageError('up', message);
  warn(`The kept data have ${message}`);
}

/** Returns a snapshot with the lag; null if none is asked for. */
export async function startLag(
  { signal, progress, announce, warn }: Context,
  client: ControlClient,
  { descriptor }: ClusterKind,
  { lagMs: delayMs = 0, lagNode, nodes }: ClusterSpec,
): Promise<Snapshot | null> {
  if (delayMs === 0) return null;
  // Kept data remember their `--lag`, also after `node rm`.
  if (lagNode !== undefined && !nodes.includes(lagNode)) {
    warn(`--lag has no effect, because ${lagNode} has left the cluster.`);
    return null;
  }

  progress('beginning the lag');
  const fault = {
    kind: 'lag',
    target: lagNode === undefined ? defaultLagTarget(descriptor) : [lagNode],
    delayMs,
  } as const;
  await client.request('fault', { fault, isStanding: true }, { signal });
  const snapshot = await client.request('snapshot', { fresh: false }, { signal });
  if (snapshot.nodes.length === 1)
    announce('warning: --lag has no effect while the cluster has only one node.');
  return snapshot;
}

export function describeStartLag(lagging: Lagging, snapshot: Snapshot): readonly string[] {
  return snapshot.faults.flatMap(({ id, text: fault, lag }) =>
    lag === undefined
      ? []
      : [
          `${id}  ${fault}: ${describeLagEffect(lagging, lag.nodes, false)}`,
          ...listLagCaveats(lagging, snapshot, false),
        ],
  );
}
