import type { Bench } from './cluster.ts';
import { repeat, seriesOf, timed, type Figure } from './measure.ts';

/** The whole command `replab smoke`, in all three modes. The part fails if a run does not pass. */
export async function smokeTime(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const rounds = await repeat(runs, () => timed(() => bench.replab('smoke')));
  return [{ ...seriesOf('`smoke`', rounds, 'ms'), unit: 'ms', limit: { max: 15_000 } }];
}
