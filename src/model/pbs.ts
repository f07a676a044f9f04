import type { Rng } from '../lib/rng.ts';
import { drawLatencyMs, measuredLatencies, type MeasuredName } from './measured-latency.ts';

export interface PbsPreset {
  readonly latency: MeasuredName;
  /** If not 0, each replica is in a datacenter of its own, and each operation begins in a random one. */
  readonly remoteMs: number;
  /** The factor for a real cluster, so that the time of the processes themselves is small beside the delays. */
  readonly scale: number;
  /** The paper's percentage of consistent reads right after the write, by `n w r`. */
  readonly paperPercent: Readonly<Record<string, number>>;
  /** The paper's time until 99.9 % of the reads are consistent (table 4). */
  readonly paperSureMs: Readonly<Record<string, number>>;
}

export const pbsPresets = {
  ssd: {
    latency: 'ssd',
    remoteMs: 0,
    scale: 100,
    paperPercent: { '3 1 1': 97.4 },
    paperSureMs: { '3 1 1': 1.85, '3 2 1': 1.79, '3 1 2': 0 },
  },
  disk: {
    latency: 'disk',
    remoteMs: 0,
    scale: 100,
    paperPercent: { '2 1 1': 57.5, '3 1 1': 43.9, '10 1 1': 21.1 },
    paperSureMs: { '3 1 1': 45.5, '3 2 1': 43.3, '3 1 2': 13.6 },
  },
  ymmr: {
    latency: 'ymmr',
    remoteMs: 0,
    scale: 15,
    paperPercent: { '3 1 1': 89.3 },
    paperSureMs: { '3 1 1': 1364, '3 2 1': 1352, '3 1 2': 202 },
  },
  wan: {
    latency: 'disk',
    remoteMs: 75,
    scale: 3,
    paperPercent: { '3 1 1': 33 },
    paperSureMs: { '3 1 1': 113, '3 2 1': 0, '3 1 2': 30.2 },
  },
} as const satisfies Record<string, PbsPreset>;

export interface QuorumSizes {
  readonly n: number;
  readonly w: number;
  readonly r: number;
}

export interface PairFigures {
  /** The percentage of reads that show a write, if they begin right after its acknowledgement. */
  readonly percent: number;
  /** Medians. */
  readonly writeMs: number;
  readonly readMs: number;
}

export interface PbsPrediction extends PairFigures {
  /** The time after the acknowledgement from which 99.9 % of the reads show the write. */
  readonly sureMs: number;
}

/** Draws pairs of a write and a read from the WARS model: write, acknowledgement, read request, response. */
export function predictStaleness(
  { n, w, r }: QuorumSizes,
  { latency, remoteMs }: PbsPreset,
  trials: number,
  rng: Rng,
): PbsPrediction {
  const { write, other } = measuredLatencies[latency];
  /** The replicas in the order of their answers. */
  const drawTrips = (request: typeof write | typeof other) => {
    const local = rng.below(n);
    return Array.from({ length: n }, (_, replica) => {
      const distanceMs = replica === local ? 0 : remoteMs;
      const thereMs = distanceMs + drawLatencyMs(request, rng);
      return { replica, thereMs, backMs: thereMs + distanceMs + drawLatencyMs(other, rng) };
    }).toSorted((a, b) => a.backMs - b.backMs);
  };
  const [waits, writes, reads] = [
    new Float64Array(trials),
    new Float64Array(trials),
    new Float64Array(trials),
  ];
  for (let trial = 0; trial < trials; trial += 1) {
    const written = drawTrips(write);
    const answering = drawTrips(other).slice(0, r);
    const acknowledgedMs = written[w - 1]!.backMs;
    const early = answering.map(
      ({ replica, thereMs }) =>
        written.find((one) => one.replica === replica)!.thereMs - acknowledgedMs - thereMs,
    );
    waits[trial] = Math.max(0, Math.min(...early));
    writes[trial] = acknowledgedMs;
    reads[trial] = answering.at(-1)!.backMs;
  }
  const at = (share: number, times: Float64Array): number => times.toSorted()[Math.ceil(trials * share) - 1]!;
  return {
    percent: (100 * waits.filter((ms) => ms === 0).length) / trials,
    sureMs: at(0.999, waits),
    writeMs: at(0.5, writes),
    readMs: at(0.5, reads),
  };
}
