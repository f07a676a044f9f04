import type { RecordedMessage, Recording } from '../../cluster/recording/recording.ts';
import { listNotes } from '../../model/snapshot.ts';
import type { ModePage } from '../../replication/status/mode-page.ts';
import { quotedKind } from '../../replication/status/observer.ts';
import type { TimeRange } from './page/page-data.ts';
import { listWitnessed } from './contradictions.ts';
import { listDowntime } from './downtime.ts';
import type { JudgedHistory } from './judge-histories.ts';
import { findTellingMessages } from './message-labels.ts';
import { isDuring, type TimedOperation } from './operations.ts';
import type { LossStep, RunEvidence } from './result.ts';
import { listDivergences, listOutages, listSplitBrains, type NodeSpan, type SplitBrain } from './spans.ts';

/** All that happened in the time of a page, also what its diagram leaves out. */
export interface TimelineContents {
  /** By the index of the history. */
  readonly judged: ReadonlyMap<number, JudgedHistory>;
  readonly operations: readonly TimedOperation[];
  readonly messages: readonly RecordedMessage[];
  readonly spans: readonly NodeSpan[];
}

export function gatherEvidence(
  recording: Recording,
  mode: ModePage,
  contents: TimelineContents,
  { fromMs, toMs }: TimeRange,
): RunEvidence {
  const { judged, operations, messages, spans } = contents;
  const { spec, snapshots, histories } = recording;
  const lost = snapshots.map((one) => mode.countLost?.(one) ?? 0);
  return {
    operations,
    settled: new Set([...judged].flatMap(([index, one]) => (one.knowsAllLosses ? index : []))),
    hasLeaders: mode.isLeading !== undefined,
    telling: [...findTellingMessages(operations, messages)],
    splitBrains:
      mode.hasOneLead === true
        ? listSplitBrains(spans, spec.shards).map((one) => noteRefusals(one, operations))
        : [],
    outages: listDowntime(
      recording,
      mode.hasOneLead === true ? listOutages(spans, recording, spec.shards) : [],
    ),
    divergences: listDivergences(recording),
    silences: spans.filter(({ kind }) => kind === 'silent'),
    warnings: snapshots.flatMap(({ tMs, health }, i) => {
      const found = health.shards.flatMap(({ findings }) => findings).find(({ kind }) => kind === quotedKind);
      return found === undefined
        ? []
        : { fromMs: tMs, toMs: snapshots[i + 1]?.tMs ?? Infinity, text: found.text };
    }),
    violations: [...judged].flatMap(([index, one]) =>
      listWitnessed(one).map(({ lines, why, isPromised }) => ({
        atMs: histories[index]!.beganMs + (one.byLine.get(lines.at(-1)!)?.startMs ?? 0),
        text: why[0]!,
        isPromised,
      })),
    ),
    firedTraps: recording.events.filter(({ name }) => name === 'trap-fired'),
    countedLosses: snapshots
      .map(({ tMs }, i) => ({ atMs: tMs, more: lost[i]! - (lost[i - 1] ?? 0) }))
      .filter(({ more }) => more > 0),
    notedLosses:
      mode.countLost === undefined
        ? listNotedLosses(recording).filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
        : [],
    drops: (recording.drops ?? [])
      .filter(({ acknowledged }) => acknowledged === 'yes')
      .map(({ event, count, unknown }) => ({
        atMs: recording.events.find(({ seq }) => seq === event)?.tMs ?? 0,
        count,
        isExact: unknown === null,
      })),
  };
}

/** The changes of the lower bound that `status` gives. It falls if a discarded write is revived, and begins anew at a reset. */
function listNotedLosses({ snapshots, events }: Recording): readonly LossStep[] {
  const resets = events.filter(({ name }) => name === 'reset');
  const steps: LossStep[] = [];
  let before = { lost: 0, tMs: 0 };
  for (const snapshot of snapshots) {
    const { tMs, nodes, phase } = snapshot;
    if (phase !== 'ready') continue;
    const known = resets.some((reset) => reset.tMs > before.tMs && reset.tMs <= tMs) ? 0 : before.lost;

    // Two notes can count the same write, so they are not added. One without a count stands for at least one write.
    const notes = listNotes(snapshot).filter(({ topic }) => topic === 'lost-writes');
    const noted = Math.max(0, ...notes.map(({ lostAtLeast }) => lostAtLeast ?? 1));
    // Some losses can be counted only while all nodes answer.
    const lost = nodes.some(({ role }) => role === null) ? Math.max(known, noted) : noted;

    if (lost !== known) steps.push({ atMs: tMs, more: lost - known });
    before = { lost, tMs };
  }
  return steps;
}

/** Two leaders do less harm if only one of them confirms writes, so the alarm says that. */
function noteRefusals(split: SplitBrain, operations: readonly TimedOperation[]): SplitBrain {
  const writes = operations
    .filter((one) => one.kind === 'write' && isDuring(one, split))
    .map(({ operation }) => operation);
  const [only, ...others] = new Set(writes.filter(({ outcome }) => outcome === 'ok').map(({ node }) => node));
  if (!only || others.length > 0 || writes.every(({ node }) => (node ?? only) === only)) return split;
  return { ...split, text: `${split.text}; only ${only} says ok` };
}
