import { withCluster } from '../shared/with-cluster.ts';
import { PairMeter, type MeasuredPair } from '../../../modes/leaderless/client/measure-pairs.ts';
import { quantilesOf } from '../../../cluster/load/quantiles.ts';
import type { PairFigures, PbsPreset, QuorumSizes } from '../../../model/pbs.ts';
import type { Context } from '../../cli/command.ts';
import { healCommand } from '../faults/heal.ts';
import { linkCommand } from '../faults/link.ts';
import { callCommand } from '../shared/call-command.ts';
import { withOwnCluster } from './own-cluster.ts';

export interface PbsMeasurement extends PairFigures {
  readonly pairs: number;
  readonly stale: number;
}

/** The model has neither repair nor failures, and its coordinator is no replica. */
const settings = {
  mode: 'leaderless',
  versions: 'lww',
  coordinator: 'any',
  // The model draws a delay for each message. The pairs of a bundle would share one, and count as many samples.
  bundles: 'off',
  'read-repair': 'off',
  'write-timeout': '100s',
  'election-timeout': '1m',
};

/** Measures each of `all` on one real cluster. The times are divided by the scale of the delays again. */
export function measurePbs(
  outer: Context,
  all: readonly QuorumSizes[],
  preset: PbsPreset,
  count: number,
): Promise<readonly PbsMeasurement[]> {
  const { n } = all[0]!;
  const use = async (context: Context): Promise<readonly PbsMeasurement[]> => {
    const { snapshot, password } = await withCluster(context, async (cluster) => ({
      snapshot: await cluster.freshSnapshot(),
      password: cluster.password,
    }));
    const meter = new PairMeter(snapshot, password);
    const measured = all.map((): MeasuredPair[] => []);
    // New processes are slow until their code is compiled, which would count against the first row.
    await meter.measure({ n, w: n, r: n }, 600, context.signal, () => {});
    // With datacenters, the reads begin in each of them in turn.
    const turns = preset.remoteMs === 0 ? 1 : n;
    for (let turn = 0; turn < turns; turn += 1) {
      await shapeLinks(
        context,
        snapshot.nodes.map(({ id }) => id),
        preset,
        turn,
      );
      for (const [i, sizes] of all.entries()) {
        await meter.measure(sizes, Math.ceil(count / turns), context.signal, (pair) => {
          const done = measured[i]!.push(pair);
          if (done % 100 === 1) context.progress(`w ${sizes.w}, r ${sizes.r}: ${done - 1} of ${count} pairs`);
        });
      }
    }
    return measured.map((pairs) => summarizePairs(pairs, preset.scale));
  };
  return withOwnCluster(outer, {
    prefix: 'pbs',
    options: { ...settings, nodes: String(n + 1), n: String(n) },
    use,
  });
}

async function shapeLinks(
  context: Context,
  nodes: readonly string[],
  { latency, scale, remoteMs }: PbsPreset,
  readsFrom: number,
): Promise<void> {
  const replicas = nodes.slice(0, -1);
  const link = (to: readonly string[], options: Readonly<Record<string, string>>) =>
    callCommand(linkCommand, context, [`${nodes.at(-1)}:${to.join()}`], { both: '', add: '', ...options });
  await callCommand(healCommand, context);
  await link(replicas, { latency, scale: String(scale), class: 'store,stored,fetch,fetched' });
  if (remoteMs === 0 || replicas.length === 1) return;
  const delay = `${remoteMs * scale}ms`;
  await link(replicas.slice(1), { delay, class: 'store,stored' });
  await link(replicas.toSpliced(readsFrom, 1), { delay, class: 'fetch,fetched' });
}

function summarizePairs(pairs: readonly MeasuredPair[], scale: number): PbsMeasurement {
  const stale = pairs.filter(({ isConsistent }) => !isConsistent).length;
  const median = (name: 'writeMs' | 'readMs'): number =>
    quantilesOf(pairs.map((pair) => pair[name] / scale)).p50!;
  return {
    pairs: pairs.length,
    stale,
    percent: 100 - (100 * stale) / pairs.length,
    writeMs: median('writeMs'),
    readMs: median('readMs'),
  };
}
