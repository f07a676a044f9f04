import type { MessageOutcome, RecordedMessage, Recording } from '../../cluster/recording/recording.ts';
import { requireKind } from '../../engines/engines.ts';
import { count } from '../../lib/text.ts';
import { formatRegions } from '../../model/regions.ts';
import type { PageFact, TimeRange } from './page/page-data.ts';
import { printInstant } from './page/wording.ts';
import type { JudgedHistory } from './judge-histories.ts';
import type { TimedOperation } from './operations.ts';

/** Leaves out the facts whose value is null. */
export function listFacts(values: Readonly<Record<string, string | number | null>>): readonly PageFact[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === null ? [] : [{ name, value: String(value) }],
  );
}

/** A setting that changes during this time has all its values, such as `manual; quorum from 1.250 s`. */
export function listSettings(
  { spec, snapshots }: Recording,
  { fromMs, toMs }: TimeRange,
): readonly PageFact[] {
  const { mode, engine, nodes, shards, regions, durability } = spec;
  const formatValues = (name: string): string | null => {
    // A snapshot lacks a setting while no node answers for it.
    const known = snapshots.filter(({ options, tMs }) => tMs <= toMs && typeof options[name] === 'string');
    const first = known.findLast(({ tMs }) => tMs <= fromMs) ?? spec;
    const changes = known
      .filter(({ tMs }) => tMs > fromMs)
      .filter(({ options }, i, later) => options[name] !== (later[i - 1] ?? first).options[name])
      .map(({ options, tMs }) => `${options[name] || 'none'} from ${printInstant(tMs)}`);
    return [first.options[name] || (changes.length > 0 ? 'none' : ''), ...changes].join('; ') || null;
  };
  return listFacts({
    mode,
    engine,
    nodes: nodes.join(' '),
    shards: shards > 1 ? shards : null,
    regions: regions === undefined ? null : formatRegions(regions),
    durability,
    ...Object.fromEntries(Object.keys(spec.options).map((name) => [name, formatValues(name)])),
  });
}

/** The cluster in one line, with the settings that held for all operations of this time. */
export function describeSetupLine(
  { spec, snapshots }: Recording,
  operations: readonly TimedOperation[],
  range: TimeRange,
): string {
  const { engine, descriptor } = requireKind(spec);
  const own = operations.filter(({ fromMs }) => fromMs >= range.fromMs && fromMs <= range.toMs);
  const [fromMs, toMs] = [own[0]?.toMs ?? own[0]?.fromMs ?? range.toMs, own.at(-1)?.toMs ?? range.toMs];
  const valid = snapshots.filter(({ tMs }, i) => tMs <= toMs && (snapshots[i + 1]?.tMs ?? Infinity) > fromMs);
  const shown = valid.length > 0 ? valid : [spec];
  const [first, ...others] = shown.map(({ nodes, options }) => [
    count(nodes.length, 'node'),
    ...(spec.shards > 1 ? [count(spec.shards, 'shard')] : []),
    ...(descriptor.fields.briefOptions?.(options) ??
      descriptor.options.flatMap(({ name, fallback }) =>
        (options[name] ?? fallback) === fallback ? [] : `${name} ${options[name]}`,
      )),
  ]);
  const lasting = first!.filter(
    (part) => !part.endsWith('?') && others.every((parts) => parts.includes(part)),
  );
  return [engine.productTitle ?? [], spec.program?.command ?? spec.mode, lasting].flat().join(', ');
}

/** The numbers of a timeline, as `report --json` has them. Only `finalReads` counts the final reads of loads. */
export interface RunCounts {
  readonly operations: number;
  readonly answeredReads: number;
  readonly acknowledgedWrites: number;
  readonly refused: number;
  readonly unknown: number;
  readonly finalReads: number;
  /** A lower bound, unless `areStaleReadsComplete`. */
  readonly staleReads: number;
  readonly areStaleReadsComplete: boolean;
  /** A lower bound, unless `areLostWritesComplete`. */
  readonly lostWrites: number;
  readonly areLostWritesComplete: boolean;
  readonly messages: Readonly<Record<'all' | MessageOutcome, number>>;
}

export function countRun(
  all: readonly TimedOperation[],
  judged: readonly JudgedHistory[],
  messages: readonly RecordedMessage[],
  unmarkedLosses: number,
): RunCounts {
  const operations = all.filter(({ operation }) => !operation.final);
  const countOf = (is: (one: TimedOperation) => boolean): number => operations.filter(is).length;
  const countDone = (kind: string): number =>
    countOf((one) => one.operation.outcome === 'ok' && one.kind === kind);
  const byOutcome = { all: messages.length, delivered: 0, delayed: 0, held: 0, lost: 0, unknown: 0 };
  for (const { outcome } of messages) byOutcome[outcome] += 1;
  return {
    operations: operations.length,
    answeredReads: countDone('read'),
    acknowledgedWrites: countDone('write'),
    refused: countOf(({ operation }) => operation.outcome === 'fail'),
    unknown: countOf(({ operation }) => operation.outcome === 'info'),
    finalReads: all.length - operations.length,
    staleReads: countOf(({ isStale }) => isStale),
    areStaleReadsComplete:
      judged.length > 0 && judged.every(({ stale, isWhole }) => stale !== null && isWhole),
    lostWrites: countOf(({ loss }) => loss !== null) + unmarkedLosses,
    areLostWritesComplete:
      unmarkedLosses === 0 && judged.length > 0 && judged.every((one) => one.knowsAllLosses),
    messages: byOutcome,
  };
}

export function listTotals(
  { staleReads, messages, ...counts }: RunCounts,
  read = 'read',
): readonly PageFact[] {
  const someStale = staleReads === 0 ? null : `at least ${staleReads}`;
  const someLost = counts.lostWrites === 0 ? null : `at least ${counts.lostWrites}`;
  return listFacts({
    operations: counts.operations,
    [`answered ${read}s`]: counts.answeredReads,
    'acknowledged writes': counts.acknowledgedWrites,
    refused: counts.refused,
    'outcome unknown': counts.unknown,
    'final reads': counts.finalReads || null,
    'stale reads': counts.areStaleReadsComplete ? staleReads : someStale,
    'lost writes': counts.areLostWritesComplete ? counts.lostWrites : someLost,
    messages: messages.all || null,
    'held messages': messages.held || null,
    'delayed messages': messages.delayed || null,
    'lost messages': messages.lost || null,
  });
}

/** `2026-01-31 12:00:00 UTC`: a page may be read in any time zone. */
export function formatWallTime(ms: number): string {
  return new Date(ms).toISOString().replace(/T(.*)\..*/, ' $1 UTC');
}
