import type { ControlClient } from '../../../cluster/control/client.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { longestLagMs } from '../../../faults/lag.ts';
import { exactDuration, parseDuration } from '../../../lib/duration.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { Context } from '../command.ts';
import { text, UsageError } from '../params.ts';
import { defaultLagTarget, describeLagEffect, listLagCaveats } from '../shared/lag-text.ts';
import type { Lagging } from '../../../cluster/servers/lagging.ts';

export const lagOption = text(
  'DURATION',
  'add this much replica lag, after setup and each `reset`; see `replab lag`',
  (given) => {
    if ((readLagMs(given) ?? Infinity) <= longestLagMs) return given;
    throw new UsageError(`a duration of at most ${exactDuration(longestLagMs)}, such as 1s`);
  },
);

/** `--lag 0` turns off the lag of replab.yaml or of kept data. */
export function readLagMs(given: string | null): number | null {
  return given === null || given === '0' || given === 'none' ? 0 : parseDuration(given);
}

export function addLag(spec: ClusterSpec, given: string): ClusterSpec {
  return { ...spec, lagMs: Math.ceil(readLagMs(given)!) };
}

/** Returns a snapshot with the lag; null if none is asked for. */
export async function startLag(
  { signal, progress, announce }: Context,
  client: ControlClient,
  { descriptor }: ClusterKind,
  { lagMs: delayMs = 0 }: ClusterSpec,
): Promise<Snapshot | null> {
  if (delayMs === 0) return null;
  progress('beginning the lag');
  const fault = {
    kind: 'lag',
    target: defaultLagTarget(descriptor),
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
