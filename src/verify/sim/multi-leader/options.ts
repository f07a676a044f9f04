import type { Rng } from '../../../lib/rng.ts';
import { parseLatency } from '../../../model/latency.ts';
import { parseRegions, type Dealt, type LatencyMatrix, type Regions } from '../../../model/regions.ts';
import { conflictPolicies } from '../../../replication/multi-leader/data/policies.ts';
import { handlerPrefix } from '../../../replication/multi-leader/options.ts';
import { topologyKinds } from '../../../replication/multi-leader/topology.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { drawConditions, drawWorkload, type SimOptions } from '../options.ts';
import { regionActions } from './operator.ts';

/** Draws all options of one multi-leader run from its seed. */
export function drawRegionOptions(rng: Rng, nodes: readonly NodeId[]): SimOptions {
  const conditions = drawConditions(rng, nodes, regionActions);
  const workload = drawWorkload(rng.fork('workload'), () => ({}));
  return {
    ...conditions,
    regions: conditions.regions ?? drawNearRegions(rng.fork('near'), nodes),
    modeOptions: drawModeOptions(rng.fork('settings')),
    // Each entry has all versions of its key twice, so smaller values already reach the limits of flow control.
    workload: { ...workload, valueChars: workload.valueChars[0] > 1 ? [1000, 12_000] : workload.valueChars },
  };
}

/** Without regions, each node is a leader and has no followers. So this mode draws regions more often than others. */
function drawNearRegions(rng: Rng, nodes: readonly NodeId[]): Regions | null {
  if (rng.chance(0.65)) return null;
  const { names, of } = parseRegions('east,west,south', nodes, 0) as Dealt;
  return { of, latencyMs: parseLatency('2ms', names) as LatencyMatrix };
}

/** No seed uses `eager=on` or `loop-guard=off`, which break the rules on purpose. Their labs test them. */
function drawModeOptions(rng: Rng): ModeOptions {
  const policy = rng.pick(Object.keys(conflictPolicies));
  return {
    topology: rng.pick(Object.keys(topologyKinds)),
    conflict: policy === 'custom' ? `${handlerPrefix}longest` : policy,
    causal: rng.pick(['on', 'on', 'off']),
    detection: rng.chance(0.12) ? 'sync' : 'async',
    avoid: rng.chance(0.1) ? 'home' : 'off',
    'forward-after': rng.pick(['300ms', '300ms', '50ms', 'off']),
    'log-keep': rng.pick(['256MB', '256MB', '20KB', '1KB']),
    'max-skew': rng.pick(['1m', '1m', '500ms']),
    'write-timeout': '1s',
    'election-timeout': rng.pick(['600ms', '1500ms']),
  };
}
