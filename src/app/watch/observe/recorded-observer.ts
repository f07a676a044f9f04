import type { ListedConflict } from '../../../cluster/client/listed-conflict.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import { manualHistory } from '../../../cluster/state/state-dir.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { shardCount } from '../../../model/shard-view.ts';
import { shardOf } from '../../../replication/shard.ts';
import { countUntil, type ReplayedRun } from '../../report/replayed-run.ts';
import { cutEventKey, listEventVersions } from '../../../replication/events/conflict-event.ts';
import type { PlacedWrite } from '../../../replication/status/mode-page.ts';
import { isNamed } from '../../../replication/events/event.ts';
import { RecordedTraffic } from './motion/recorded-traffic.ts';
import { findWritten, isAcknowledgedWrite, markAnomalies } from './anomalies.ts';
import { countLoadReads, markLoadReads } from './load-reads.ts';
import { maxSeenKeys } from './node-values.ts';
import type { Observation, SeenOperation } from './observation.ts';
import { listUsedKeys } from './observe-cluster.ts';
import { keptOperations, parseOperations } from './operations.ts';

/** Gives the observation of any time of a recorded run. A recording lacks the contents of nodes, so keys have no copies. */
export class RecordedObserver {
  readonly #run: ReplayedRun;
  readonly #single: readonly SeenOperation[];
  readonly #loads: readonly SeenOperation[];
  readonly #traffic: RecordedTraffic;

  constructor(run: ReplayedRun) {
    const parse = (isSingle: boolean): readonly SeenOperation[] =>
      run.histories
        .filter(({ name }) => (name === manualHistory) === isSingle)
        .flatMap(({ name, text }) => parseOperations(name, text.split('\n')))
        .toSorted((a, b) => a.startMs - b.startMs);
    this.#run = run;
    this.#single = parse(true);
    this.#loads = parse(false);
    this.#traffic = new RecordedTraffic(run.readTraffic());
  }

  /** The result has nothing that happened after `nowMs`. */
  observeAt(nowMs: number): Observation {
    const { kind, snapshots, events: all } = this.#run;
    const snapshot = snapshots[Math.max(0, countUntil(snapshots, nowMs) - 1)]!;
    const past = all.slice(0, countUntil(all, nowMs));
    const reset = past.findLastIndex(({ name }) => name === 'reset');
    const takeLast = (operations: readonly SeenOperation[], max: number): readonly SeenOperation[] => {
      const end = countBefore(operations.length, (i) => operations[i]!.startMs > nowMs);
      return operations
        .slice(Math.max(0, end - max), end)
        .filter(({ startMs }) => startMs >= (past[reset]?.tMs ?? 0))
        .map((one) => (one.answer !== null && one.answer.endMs > nowMs ? { ...one, answer: null } : one));
    };
    const single = takeLast(this.#single, keptOperations.single);
    const operations = [...single, ...takeLast(this.#loads, keptOperations.load)].toSorted(
      (a, b) => a.startMs - b.startMs,
    );
    const keys = listUsedKeys(single)
      .slice(0, maxSeenKeys)
      .map((key) => ({
        key,
        shard: shardOf(key, shardCount(snapshot)),
        reason: 'used' as const,
        copies: {},
      }));
    const findLoss = kind.descriptor.fields.page.createLossFinder?.({
      events: past.slice(reset + 1),
      snapshots: snapshots.slice(countUntil(snapshots, past[reset]?.tMs ?? -1), countUntil(snapshots, nowMs)),
      writes: operations.filter(isAcknowledgedWrite).map(placeWrite),
    });
    const conflicts = listRecordedConflicts(past.slice(reset + 1), single);
    const loaded = takeLast(this.#loads, keptOperations.judged);
    const newest = loaded.filter(({ load }) => load === loaded.at(-1)!.load);
    const loadReads = countLoadReads(markLoadReads(newest, single));
    return markAnomalies(
      { kind, snapshot, operations, loadReads, keys, conflicts, traffic: this.#traffic.seenAt(nowMs) },
      (write) => findLoss?.(placeWrite(write)).outcome === 'lost',
    );
  }
}

function placeWrite({ f, startMs, answer }: SeenOperation): PlacedWrite {
  return { f, startMs, at: answer!.at ?? '', endMs: answer!.endMs };
}

/** The conflicts among these operations in which a write was discarded, the newest first. */
function listRecordedConflicts(
  events: readonly ClusterEvent[],
  operations: readonly SeenOperation[],
): readonly ListedConflict[] {
  const writes = Map.groupBy(operations.filter(isAcknowledgedWrite), ({ key }) => key && cutEventKey(key));
  const conflicts = events.filter(isNamed('conflict'));
  return conflicts.toReversed().flatMap(({ fields }): readonly ListedConflict[] => {
    const listed = listEventVersions(fields);
    const alike = writes.get(fields.key) ?? [];
    const key = alike.find(({ answer }) => listed.some(({ at }) => at === answer!.at))?.key;
    if (key == null) return [];
    const own = alike.filter((one) => one.key === key);
    const versions = listed.flatMap(({ at, timestamp, isDiscarded }) => {
      const write = own.find(({ answer }) => answer!.at === at);
      const value = write && findWritten(write);
      if (value === undefined) return [];
      const node = write!.answer!.node ?? '';
      return [
        {
          at,
          value,
          edit: null,
          node,
          region: node,
          user: write!.client,
          time: timestamp ?? 0,
          timestamp,
          lost: isDiscarded,
        },
      ];
    });
    if (versions.length < listed.length || !versions.some(({ lost }) => lost)) return [];
    const state = versions.some(({ at }) => at === own.at(-1)!.answer!.at) ? 'resolved' : 'replaced';
    const result = versions.flatMap(({ value, lost }) => (lost ? [] : (value ?? [])));
    return [
      {
        key,
        state,
        versions,
        result,
        resolution: fields.resolution,
        error: null,
        seenBy: [],
      },
    ];
  });
}
