import { setImmediate as immediate } from 'node:timers/promises';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { createRng } from '../../../lib/rng.ts';
import { measuredLatencies } from '../../../model/measured-latency.ts';
import {
  pbsPresets,
  predictStaleness,
  type PbsPrediction,
  type PbsPreset,
  type QuorumSizes,
} from '../../../model/pbs.ts';
import { isRegional, levelOf } from '../../../replication/requests/levels.ts';
import { defineCommand } from '../../cli/command.ts';
import { flag, integerOr, oneOf, text } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';
import type { PbsMeasurement } from './pbs-measure.ts';

const trials = 100_000;
const presetNames = Object.keys(pbsPresets) as readonly (keyof typeof pbsPresets)[];

interface PbsRow extends QuorumSizes {
  readonly predicted: PbsPrediction;
  readonly measured: PbsMeasurement | null;
  /** Null where the paper has no figure. */
  readonly paper: { readonly percent: number | null; readonly sureMs: number | null };
}

export const pbsCommand = defineCommand({
  name: 'pbs',
  summary: 'predict and measure how often quorum reads are stale',
  notes: [
    `PBS is Probabilistically Bounded Staleness (Bailis et al., 2012). Its WARS model samples four delays for each replica: the write, its acknowledgement, the read request and the response. A read is consistent if one of the first r replicas to respond had the write. replab simulates ${trials.toLocaleString('en')} write-read pairs, without a cluster.`,
    `Latencies:\n${presetNames.map((name) => `  ${name}\n      ${describePreset(pbsPresets[name])}`).join('\n')}`,
    '`--measure` starts a temporary leaderless cluster, whose proxy samples message delays from the same distributions (`link --latency`). It scales the delays up so that processing time matters little, and scales the results back down. On a busy machine, and with `wan`, which is scaled less, a few more reads are consistent than predicted.',
    'The time until 99.9 % of the reads are consistent is a quantile here. The paper searched for it in steps, so its values are often lower.',
  ],
  args: {},
  options: {
    n: integerOr('the number of replicas', 1, 15, 3),
    w: text('K,…', 'how many replicas a write waits for; by default, 1 and a majority'),
    r: text('K,…', 'how many replicas a read waits for; by default, 1 and a majority'),
    latency: oneOf(
      presetNames.join('|'),
      'the latency distribution, as measured in production',
      presetNames,
      'ymmr',
    ),
    measure: flag('also run writes and reads on real processes'),
    pairs: integerOr('for --measure: the number of writes and reads for each row', 100, 100_000, 2000),
  },
  waitMs: () => 3_600_000,
  unwindMs: 5000,
  examples: [
    { run: 'replab pbs --n 3 --w 1 --r 1 --latency ymmr', does: 'predict one row of the paper' },
    { run: 'replab pbs --w 1,2,3 --r 1 --latency disk', does: 'compare several quorum sizes' },
    { run: 'replab pbs --w 1 --r 1 --measure --pairs 300', does: 'check a prediction on a real cluster' },
  ],
  async run(context, { options }) {
    const { n, latency } = options;
    const preset: PbsPreset = pbsPresets[latency];
    const all = parseSizes('w', options.w, n).flatMap((w) =>
      parseSizes('r', options.r, n).map((r) => ({ n, w, r })),
    );
    const measured = options.measure
      ? await (await import('./pbs-measure.ts')).measurePbs(context, all, preset, options.pairs)
      : [];
    const { seed } = context.rng;
    const rows: PbsRow[] = [];
    for (const [i, sizes] of all.entries()) {
      context.progress(`predicting w ${sizes.w}, r ${sizes.r}`);
      await immediate(null, { signal: context.signal });
      const name = `${n} ${sizes.w} ${sizes.r}`;
      const paper = { percent: preset.paperPercent[name] ?? null, sureMs: preset.paperSureMs[name] ?? null };
      rows.push({
        ...sizes,
        predicted: predictStaleness(sizes, preset, trials, createRng(seed)),
        measured: measured[i] ?? null,
        paper,
      });
    }
    return {
      kind: 'document',
      json: { schema: 'replab.pbs/1', n, latency, seed, trials, rows },
      text: (style) =>
        [`${style.bold(latency)}: ${describePreset(preset)}; n = ${n}`, ...tabulateRows(rows, style)].join(
          '\n',
        ),
    };
  },
});

function describePreset({ latency, remoteMs }: PbsPreset): string {
  return `${measuredLatencies[latency].summary}${remoteMs === 0 ? '' : `, with ${remoteMs} ms between datacenters`}`;
}

function parseSizes(option: string, given: string | null, n: number): readonly number[] {
  const sizes = (given ?? 'one,quorum').split(',').map((word) => {
    const size = isRegional(word) ? null : levelOf(word, n);
    if (size !== null && size <= n) return size;
    const message = `--${option} is ${JSON.stringify(word)}; expected one, quorum, all or a number from 1 to ${n} (--n).`;
    throw usageError('pbs', message);
  });
  return [...new Set(sizes)];
}

function tabulateRows(rows: readonly PbsRow[], style: Style): readonly string[] {
  const pairs = rows[0]!.measured?.pairs;
  const cells = rows.map(({ w, r, predicted, measured, paper }) => {
    const { writeMs, readMs } = measured ?? predicted;
    return [
      String(w),
      String(r),
      ...[predicted, measured, paper].flatMap((one) => (one === null ? [] : [formatPercent(one.percent)])),
      ...[writeMs, readMs, predicted.sureMs, paper.sureMs].map((ms) =>
        ms === null ? '-' : `${Number(ms.toFixed(ms < 100 ? 2 : 0))}ms`,
      ),
    ];
  });
  const titles = [
    'W',
    'R',
    'PREDICTED',
    ...(pairs === undefined ? [] : ['MEASURED']),
    'PAPER',
    'WRITE',
    'READ',
    '99.9 % AFTER',
    'PAPER',
  ];
  const isBlurred = rows.some(({ measured, predicted }) => (measured?.readMs ?? 0) > 1.25 * predicted.readMs);
  return [
    table(titles, cells, style),
    ...(isBlurred
      ? [style.caution('The processes added much time of their own, so the measured shares are too high.')]
      : []),
    style.dim('The shares are reads that show a write right after its acknowledgement.'),
    style.dim(
      pairs === undefined
        ? 'WRITE and READ are predicted medians. --measure adds a real cluster.'
        : `WRITE and READ are medians of ${pairs} pairs. Chance moves a share by up to ${(98 / Math.sqrt(pairs)).toFixed(1)} points.`,
    ),
  ];
}

/** A share with a stale read in it is never rounded up to 100 %. */
function formatPercent(percent: number | null): string {
  if (percent === null) return '-';
  return percent < 100 && percent >= 99.95 ? '>99.9 %' : `${percent.toFixed(1)} %`;
}
