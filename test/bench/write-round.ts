import type { Bench, Target } from './cluster.ts';
import { seriesOf, timed, type Figure, type Series } from './measure.ts';
import { cpuSecondsOf } from './peers.ts';
import { redisBenchmark, type BenchmarkResult } from './redis-benchmark.ts';

/** A round is long enough for several checkpoints. */
export const roundSeconds = 3;
export const roundClients = 50;

export interface WriteRound {
  readonly perSecond: number;
  /** The processor time of each node for one write. The first node takes the writes. */
  readonly microseconds: readonly number[];
  /** The time of `wait` afterwards. It would show a rate that the other nodes cannot follow. */
  readonly waitMs: number;
}

export function measureSets(target: Target): Promise<BenchmarkResult> {
  return redisBenchmark(target, { test: 'set', clients: roundClients, forMs: roundSeconds * 1000 });
}

/** Warms the cluster, and returns a function that measures SET at the own port of its first node. */
export async function prepareWriteRounds(bench: Bench, name: string): Promise<() => Promise<WriteRound>> {
  const { nodes } = await bench.snapshot(name);
  const port = Number(nodes[0]!.address.direct!.split(':').at(-1));
  const cpuSeconds = (): number[] => nodes.map(({ pid }) => cpuSecondsOf(pid!));
  const round = async (): Promise<WriteRound> => {
    const before = cpuSeconds();
    const { perSecond, requests } = await measureSets({ port, password: bench.password(name) });
    const { ms } = await timed(() => bench.replab('wait', 'converged', '-c', name, '--timeout', '2m'));
    const microseconds = cpuSeconds().map((after, index) => ((after - before[index]!) * 1e6) / requests);
    return { perSecond, microseconds, waitMs: ms };
  };
  await round();
  return round;
}

/** The rate of the rounds beside its peers, and what the rounds cost. */
export function figuresOfRounds(
  name: string,
  rounds: readonly WriteRound[],
  beside: readonly Series[],
): readonly Figure[] {
  const costs: readonly Figure[] = [
    { name: '… processor time at n1', unit: 'µs', values: rounds.map((one) => one.microseconds[0]!) },
    { name: '… at each other node', unit: 'µs', values: rounds.flatMap((one) => one.microseconds.slice(1)) },
    { ...seriesOf('… `wait converged` afterwards', rounds, 'waitMs'), unit: 'ms' },
  ];
  return [
    { ...seriesOf(name, rounds, 'perSecond'), unit: 'ops/s', beside },
    ...costs.map((cost) => ({ ...cost, isDetail: true })),
  ];
}
