import type { Rng } from '../lib/rng.ts';

/** A Pareto distribution with an exponential tail, in ms. */
export interface LatencyMixture {
  readonly paretoShare: number;
  readonly minMs: number;
  readonly alpha: number;
  readonly lambdaPerMs: number;
}

export interface MeasuredLatency {
  readonly summary: string;
  /** The time until a replica has a write. */
  readonly write: LatencyMixture;
  /** The time of an acknowledgement, a read request or its answer. */
  readonly other: LatencyMixture;
}

const ssd = { paretoShare: 0.9122, minMs: 0.235, alpha: 10, lambdaPerMs: 1.66 };

/** Table 3 of Bailis et al., Probabilistically Bounded Staleness for Practical Partial Quorums, 2012. */
export const measuredLatencies = {
  ssd: { summary: 'Voldemort at LinkedIn, on SSDs', write: ssd, other: ssd },
  disk: {
    summary: 'Voldemort at LinkedIn, on spinning disks',
    write: { paretoShare: 0.38, minMs: 1.05, alpha: 1.51, lambdaPerMs: 0.183 },
    other: ssd,
  },
  ymmr: {
    summary: 'Riak at Yammer',
    // The paper prints alpha as 3.35, but its results follow from the 3.5 in the authors' simulator.
    write: { paretoShare: 0.939, minMs: 3, alpha: 3.5, lambdaPerMs: 0.0028 },
    other: { paretoShare: 0.982, minMs: 1.5, alpha: 3.8, lambdaPerMs: 0.0217 },
  },
} as const satisfies Record<string, MeasuredLatency>;

export type MeasuredName = keyof typeof measuredLatencies;

export const measuredNames = Object.keys(measuredLatencies) as readonly MeasuredName[];

export function drawLatencyMs({ paretoShare, minMs, alpha, lambdaPerMs }: LatencyMixture, rng: Rng): number {
  const uniform = 1 - rng.next();
  return rng.chance(paretoShare) ? minMs * uniform ** (-1 / alpha) : -Math.log(uniform) / lambdaPerMs;
}
