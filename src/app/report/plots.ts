import { quantilesOf } from '../../cluster/load/quantiles.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { readGauge, type Gauge } from '../../replication/status/mode-page.ts';
import type { Plot, TimeRange } from './page/page-data.ts';
import type { TimedOperation } from './operations.ts';

type Points = Plot['series'][number]['points'];

/** A plot has at most this many points in each series. */
const maxSlots = 200;
const maxGaugeSlots = 1000;
/** With fewer operations, a rate per second would only show the length of a slot. */
const fewestForRates = 200;

/** Divides a time into slots of a round length. */
class Slots {
  readonly lengthMs: number;
  readonly #range: TimeRange;
  readonly #count: number;

  constructor(range: TimeRange, max: number) {
    const minMs = Math.max(10, (range.toMs - range.fromMs) / max);
    const power = 10 ** Math.floor(Math.log10(minMs));
    this.lengthMs = [1, 2, 5, 10].map((factor) => factor * power).find((ms) => ms >= minMs)!;
    this.#range = range;
    this.#count = Math.max(1, Math.ceil((range.toMs - range.fromMs) / this.lengthMs));
  }

  indexOf(ms: number): number {
    return Math.max(0, Math.min(this.#count - 1, Math.floor((ms - this.#range.fromMs) / this.lengthMs)));
  }

  /** A point for each slot, from the operations that ended in it. An operation without an end counts at its start. */
  measure(
    operations: readonly TimedOperation[],
    valueOf: (own: readonly TimedOperation[]) => number | null,
  ): Points {
    const bySlot = Map.groupBy(operations, ({ fromMs, toMs }) => this.indexOf(toMs ?? fromMs));
    return Array.from({ length: this.#count }, (_, i) => [
      this.#range.fromMs + i * this.lengthMs,
      valueOf(bySlot.get(i) ?? []),
    ]);
  }
}

/** The plots of throughput, latency and anomalies. `operations` are those of clients, without final reads. */
export function plotOperations(operations: readonly TimedOperation[], range: TimeRange): readonly Plot[] {
  if (operations.length === 0) return [];
  const slots = new Slots(range, maxSlots);
  const withOutcome = (outcome: string): readonly TimedOperation[] =>
    operations.filter(({ operation }) => operation.outcome === outcome);
  const done = withOutcome('ok');
  const [reads, writes] = [
    done.filter(({ kind }) => kind === 'read'),
    done.filter(({ kind }) => kind === 'write'),
  ];
  const countEach = (
    groups: Readonly<Record<string, readonly TimedOperation[]>>,
    factor = 1,
  ): Plot['series'] =>
    Object.entries(groups)
      .filter(([, own]) => own.length > 0)
      .map(([name, own]) => ({ name, points: slots.measure(own, ({ length }) => length * factor) }));
  const perSlot = `per ${formatDuration(slots.lengthMs)}`;
  const outcomes = { reads, writes, refused: withOutcome('fail'), 'outcome unknown': withOutcome('info') };
  const anomalies = {
    'stale reads': done.filter(({ isStale }) => isStale),
    'writes that got lost': writes.filter(({ loss }) => loss !== null),
  };
  const plots: readonly Plot[] = [
    operations.length < fewestForRates
      ? { title: 'Throughput', unit: perSlot, shape: 'bars', series: countEach(outcomes) }
      : {
          title: 'Throughput',
          unit: 'per s',
          shape: 'steps',
          series: countEach(outcomes, 1000 / slots.lengthMs),
        },
    {
      title: 'Latency from request to answer',
      unit: 'ms',
      shape: 'lines',
      series: [...plotLatencies('reads', reads, slots), ...plotLatencies('writes', writes, slots)],
    },
    { title: 'Anomalies', unit: perSlot, shape: 'bars', series: countEach(anomalies) },
  ];
  return plots.filter(({ series }) => series.length > 0);
}

function plotLatencies(name: string, done: readonly TimedOperation[], slots: Slots): Plot['series'] {
  if (done.length === 0) return [];
  return (['p50', 'p99'] as const).map((quantile) => ({
    name: `${name} ${quantile}`,
    points: slots.measure(
      done,
      (own) => quantilesOf(own.map(({ fromMs, toMs }) => toMs! - fromMs))[quantile],
    ),
  }));
}

/** A series for each replica. Null: no snapshot has a value. */
export function plotGauge(gauge: Gauge, snapshots: readonly Snapshot[], range: TimeRange): Plot | null {
  const first = Math.max(
    0,
    snapshots.findLastIndex(({ tMs }) => tMs <= range.fromMs),
  );
  const bySeries = new Map<string, [number, number | null][]>();
  for (const { tMs, nodes } of snapshots.slice(first)) {
    if (tMs > range.toMs) break;
    for (const { id, replicas } of nodes) {
      for (const replica of replicas) {
        const name = replicas.length > 1 ? `${id} shard ${replica.shard}` : id;
        const points = bySeries.getOrInsert(name, []);
        const value = readGauge(gauge, { ...replica });
        if (points.at(-1)?.[1] !== value) points.push([Math.max(tMs, range.fromMs), value]);
      }
    }
  }
  const series = [...bySeries]
    .filter(([, points]) => points.some(([, value]) => value !== null))
    .map(([name, points]) => ({
      name,
      points: [...thinOut(points, range), [range.toMs, points.at(-1)![1]] as const],
    }));
  return series.length === 0 ? null : { title: gauge.title, unit: gauge.unit, shape: 'steps', series };
}

/** Keeps the highest and the last point of each slot, so that no peak disappears. */
function thinOut(points: Points, range: TimeRange): Points {
  if (points.length <= maxGaugeSlots) return points;
  const slots = new Slots(range, maxGaugeSlots / 2);
  return [...Map.groupBy(points, ([ms]) => slots.indexOf(ms)).values()].flatMap((own) => {
    const highest = own.reduce((best, point) => ((point[1] ?? -1) > (best[1] ?? -1) ? point : best));
    return [...new Set([highest, own.at(-1)!])];
  });
}
