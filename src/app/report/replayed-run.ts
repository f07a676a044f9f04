import { usageError } from '../../cluster/control/errors/errors.ts';
import type { Recording } from '../../cluster/recording/recording.ts';
import type { ClusterEvent } from '../../model/event.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { printValue } from '../../verify/history/value.ts';
import { countBefore } from '../../lib/sorted.ts';
import { outcomeWords } from './operations.ts';
import type { ClientKind } from '../../cluster/client/client-rules.ts';
import type { NodeTraffic } from '../../cluster/recording/traffic.ts';

/** The part of a recording that `watch --replay` plays. All lists begin with the oldest, also before `fromMs`. */
export interface ReplayedRun {
  readonly kind: ClientKind;
  readonly fromMs: number;
  readonly toMs: number;
  /** There is at least one, and the first is not later than `fromMs`. */
  readonly snapshots: readonly Snapshot[];
  readonly events: readonly ClusterEvent[];
  readonly operations: readonly ReplayedOperation[];
  readonly histories: Recording['histories'];
  /** Parses all messages, which only a screen needs. */
  readTraffic(): NodeTraffic;
  /** The missing parts that a replay would have shown, one sentence each. */
  readonly gaps: readonly string[];
}

/** An operation of a client, with its times on the axis of the recording. */
export interface ReplayedOperation {
  readonly tMs: number;
  /** Null: no answer is recorded. */
  readonly endMs: number | null;
  readonly history: string;
  readonly operation: Operation;
}

/** Throws a usage error if the recording has no snapshot in this time. */
export function prepareReplay(
  kind: ClientKind,
  recording: Recording,
  fromMs: number,
  toMs: number,
): ReplayedRun {
  const { snapshots, events, histories } = recording;
  // Without messages, a replay still has the lag and the bytes on each link.
  const gaps = recording.gaps.filter((gap) => !recording.messageGaps.includes(gap));
  const [first] = snapshots;
  if (first === undefined || first.tMs > toMs)
    throw usageError('watch', ['This run has no snapshots, so there is nothing to play.', ...gaps].join(' '));
  const operations = histories.flatMap(({ name, history, beganMs }) =>
    history.operations.map((operation): ReplayedOperation => {
      const { startMs, endMs } = operation;
      const tMs = beganMs + (startMs ?? 0);
      return { tMs, endMs: endMs === null ? null : beganMs + endMs, history: name, operation };
    }),
  );
  return {
    kind,
    fromMs: Math.max(fromMs, first.tMs),
    toMs,
    snapshots: sortByTime(snapshots),
    events: sortByTime(events),
    operations: sortByTime(operations),
    histories,
    readTraffic: () => recording.readTraffic(),
    gaps,
  };
}

function sortByTime<T extends { readonly tMs: number }>(all: readonly T[]): readonly T[] {
  return all.toSorted((a, b) => a.tMs - b.tMs);
}

/** The number of items up to and including this time, in a list that is sorted by time. */
export function countUntil(sorted: readonly { readonly tMs: number }[], tMs: number): number {
  return countBefore(sorted.length, (i) => sorted[i]!.tMs > tMs);
}

/** The words for an operation at a time. They contain nothing that the client learned later. */
export function describeOperationAt({ operation, endMs, history }: ReplayedOperation, nowMs: number) {
  const { f, key, input, output, outcome, node, session } = operation;
  const hasEnded = endMs !== null && endMs <= nowMs;
  const ended = outcomeWords[outcome];
  const sent = input === null ? [] : [printValue(input)];
  const answered = hasEnded && outcome === 'ok' ? [printValue(output)] : [];
  return {
    client: history === 'manual' ? session : `${history} ${session}`,
    node: node ?? '?',
    f,
    key: key ?? '',
    /** The value that the client sent, and the answer if it is another one. */
    values: [...new Set([...sent, ...answered])],
    outcome: hasEnded || endMs === null ? ended : ('waits' as const),
  };
}
