import type { RecordedMessage } from '../../cluster/recording/recording.ts';
import { formatRegions } from '../../model/regions.ts';
import type { ClusterSpec } from '../../model/spec.ts';
import type { PageFact } from '../page/page-data.ts';
import type { JudgedHistory } from './judge-histories.ts';
import type { TimedOperation } from './operations.ts';

/** Leaves out the facts whose value is null. */
export function listFacts(values: Readonly<Record<string, string | number | null>>): readonly PageFact[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === null ? [] : [{ name, value: String(value) }],
  );
}

/** The settings at `up`. The events `set` show later changes. */
export function listSettings(spec: ClusterSpec): readonly PageFact[] {
  const { mode, engine, nodes, shards, regions, durability, options } = spec;
  return listFacts({
    mode,
    engine,
    nodes: nodes.join(' '),
    shards: shards > 1 ? shards : null,
    regions: regions === undefined ? null : formatRegions(regions),
    durability,
    ...Object.fromEntries(
      Object.entries(options).map(([name, value]) => [name, value === '' ? null : value]),
    ),
  });
}

export function listTotals(
  all: readonly TimedOperation[],
  judged: readonly JudgedHistory[],
  messages: readonly RecordedMessage[],
): readonly PageFact[] {
  const operations = all.filter(({ operation }) => !operation.final);
  const countOf = (is: (one: TimedOperation) => boolean): number => operations.filter(is).length;
  const countDone = (kind: string): number =>
    countOf((one) => one.operation.outcome === 'ok' && one.kind === kind);
  const countFate = (fate: string): number | null =>
    messages.filter((one) => one.fate === fate).length || null;
  const stale = countOf(({ isStale }) => isStale);
  const isStaleKnown = judged.every((one) => one.stale !== null);
  return listFacts({
    operations: operations.length,
    'answered reads': countDone('read'),
    'acknowledged writes': countDone('write'),
    refused: countOf(({ operation }) => operation.outcome === 'fail'),
    'outcome unknown': countOf(({ operation }) => operation.outcome === 'info'),
    'final reads': all.length - operations.length || null,
    'stale reads': isStaleKnown ? stale : stale === 0 ? null : `at least ${stale}`,
    // A node that is down may have the only copy of other writes, so 0 would say too much.
    'lost writes': countOf(({ loss }) => loss !== null) || 'none found',
    messages: messages.length || null,
    'held messages': countFate('held'),
    'delayed messages': countFate('delayed'),
    'lost messages': countFate('lost'),
  });
}

/** `2026-01-31 12:00:00 UTC`: a page may be read in any time zone. */
export function formatWallTime(ms: number): string {
  return new Date(ms).toISOString().replace(/T(.*)\..*/, ' $1 UTC');
}
