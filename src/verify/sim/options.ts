import { formatLatency, parseLatency } from '../../model/latency.ts';
import { formatRegions, parseRegions, type Regions } from '../../model/regions.ts';
import { assert } from '../../lib/assert.ts';
import { createRng, type Rng } from '../../lib/rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { ChaosOptions } from './chaos.ts';
import { chaosKinds, rareKinds, type ChaosKind } from './chaos-kinds.ts';
import type { WorkloadOptions } from './clients.ts';
import type { NetworkOptions } from './network.ts';
import type { NodeOptions } from './turn.ts';
import type { Trial } from './trial.ts';
import { formatPairs } from '../../lib/text.ts';

/**
 * All choices that a seed makes before a simulated run begins, such as 3 nodes, 6 clients and 9 s of `kill` and
 * `pause`. `replab sim` prints them first. Each replication mode (a `Trial`) adds its own.
 */
export interface SimOptions {
  readonly nodes: readonly NodeId[];
  readonly modeOptions: ModeOptions;
  /** Virtual ms with faults, before everything is healed. */
  readonly faultsMs: number;
  readonly network: NetworkOptions;
  /** Where nodes and clients stand; null: no distances between them. */
  readonly regions: Regions | null;
  readonly node: NodeOptions;
  readonly workload: WorkloadOptions;
  readonly chaos: ChaosOptions;
}

/**
 * Draws the options of a run. `nodes` replaces the number of nodes that the seed draws, and changes no other choice.
 */
export function drawOptions(trial: Trial, seed: number | string, nodes: number | null = null): SimOptions {
  const rng = createRng(seed).fork('options');
  const drawn = rng.pick(trial.nodeCounts);
  const ids = Array.from({ length: nodes ?? drawn }, (_, i) => `n${i + 1}`);
  return trial.drawOptions(rng, ids);
}

/**
 * Draws the options that do not depend on the mode. Each seed also draws which kinds of faults it has at all, because
 * faults hide each other (swarm testing: Groce et al., 2012). `actions`: the actions of the mode's operator.
 */
export function drawConditions<A extends string>(rng: Rng, nodes: readonly NodeId[], actions: readonly A[]) {
  return {
    nodes,
    faultsMs: rng.between(6, 16) * 1000,
    network: drawNetwork(rng.fork('network')),
    regions: drawRegions(rng.fork('regions'), nodes),
    node: drawNode(rng.fork('node')),
    chaos: drawChaos(rng.fork('chaos'), actions),
  };
}

/** Draws the options of clients. `drawHabits` draws those that only the clients of this mode have. */
export function drawWorkload<H extends object>(rng: Rng, drawHabits: (rng: Rng) => H): WorkloadOptions & H {
  // Large values reach the limit on the bytes that a leader may have unacknowledged for a follower (flow control). Such
  // a seed takes thirty times as long as others, so few have them.
  const bulky = rng.chance(0.05);
  return {
    clients: rng.pick([1, 3, 6]),
    thinkMs: [0, rng.pick([50, 200, 600])],
    keys: rng.pick([2, 8, 40]),
    ...drawHabits(rng),
    timeoutMs: rng.pick([200, 1000, 4000]),
    valueChars: bulky ? [10_000, 150_000] : [1, 40],
  };
}

/** Describes the choices of a seed for people, with a line for each group. */
export function describeOptions(trial: Trial, options: SimOptions): readonly string[] {
  const { nodes, modeOptions, faultsMs, network, regions, node, workload, chaos } = options;
  const range = ([low, high]: readonly [number, number]): string => `${low}..${high}`;
  return [
    `nodes     ${nodes.length}, ${formatPairs(modeOptions)}`,
    `faults    for ${faultsMs / 1000} s, one in ${range(chaos.gapMs)} ms, lasting ${range(chaos.lastsMs)} ms: ${chaos.kinds.join(' ')}`,
    `network   ${range(network.latencyMs)} ms, loss ${network.loss}, duplicates ${network.duplicate}, reordered ${network.reorder}`,
    regions === null
      ? 'regions   none'
      : `regions   ${formatRegions(regions)}, there and back ${formatLatency(regions.latencyMs).join(' ')}`,
    `turns     of ${range(node.batch)} inputs, commit ${range(node.commitMs)} ms`,
    `clients   ${workload.clients}, ${workload.keys} keys, every ${range(workload.thinkMs)} ms, values ${range(workload.valueChars)}, ` +
      `timeout ${workload.timeoutMs} ms`,
    ...trial.describeOptions(options),
  ];
}

function drawNetwork(rng: Rng): NetworkOptions {
  const high = rng.pick([1, 3, 10, 40]);
  const clean = rng.chance(0.5);
  return {
    latencyMs: [rng.pick([0.1, high / 2]), high],
    loss: clean ? 0 : rng.pick([0, 0.005, 0.05]),
    duplicate: clean ? 0 : rng.pick([0, 0.01, 0.1]),
    reorder: clean ? 0 : rng.pick([0, 0.01, 0.1]),
    backoffMs: [50, 500],
  };
}

/** Gives the nodes to regions in turn. All regions are equally far from each other. */
function drawRegions(rng: Rng, nodes: readonly NodeId[]): Regions | null {
  if (rng.chance(0.75)) return null;
  const dealt = parseRegions(rng.pick(['east,west', 'east,west,south']), nodes, 0);
  const latency =
    typeof dealt === 'string' ? dealt : parseLatency(rng.pick(['2ms', '20ms', '100ms']), dealt.names);
  assert(typeof dealt !== 'string' && typeof latency !== 'string', 'drawn regions parse', { latency });
  return { of: dealt.of, latencyMs: latency };
}

function drawNode(rng: Rng): NodeOptions {
  return {
    dispatchMs: [0, rng.pick([0.1, 1, 5])],
    commitMs: [0, rng.pick([0.5, 3, 15])],
    batch: [1, rng.pick([1, 4, 16, 256])],
  };
}

function drawChaos<A extends string>(rng: Rng, actions: readonly A[]): ChaosOptions<ChaosKind | A> {
  const share = rng.pick([0.15, 0.4, 1]);
  const drawn = [
    ...chaosKinds.filter((kind) => rng.chance(rareKinds.includes(kind) ? share / 4 : share)),
    ...actions.filter(() => rng.chance(share)),
  ];
  return {
    kinds: drawn.length > 0 ? drawn : ['kill', 'isolate'],
    gapMs: rng.pick([
      [50, 800],
      [300, 2000],
      [1000, 4000],
    ] as const),
    lastsMs: rng.pick([
      [10, 400],
      [200, 3000],
      [1500, 6000],
    ] as const),
  };
}
