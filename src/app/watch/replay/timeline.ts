import { eachShard, ofShard } from '../../../model/shard-view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { countUntil, type ReplayedRun } from '../../report/replayed-run.ts';
import { findLastCommand } from '../observe/observation.ts';
import { RecordedObserver } from '../observe/recorded-observer.ts';
import { findMark, type TimelineMark } from '../event-marks.ts';
import { advance, maxEvents, noHistory, remember, type ScreenHistory } from '../history.ts';
import type { SeenCluster } from '../scene.ts';

export interface Moment {
  readonly tMs: number;
}

/** The history is kept before every so many snapshots, so a frame never goes through more of them. */
const checkpointEvery = 64;

/** The state of the screen at any time of a run. It depends only on the time, and not on the way there. */
export class ReplayTimeline {
  readonly run: ReplayedRun;
  readonly marks: readonly TimelineMark[];
  /** The times at which something happens that is worth watching. */
  readonly activity: readonly Moment[];
  readonly #checkpoints: ScreenHistory[] = [];
  readonly #observer: RecordedObserver;

  constructor(run: ReplayedRun) {
    const { snapshots, events, operations, fromMs, toMs } = run;
    this.run = run;
    this.#observer = new RecordedObserver(run);
    let history = noHistory;
    for (const [i, snapshot] of snapshots.entries()) {
      if (snapshot.tMs > toMs) break;
      if (i % checkpointEvery === 0) this.#checkpoints.push(history);
      history = remember(history, ofShard(snapshot, 0), run.kind.descriptor.fields.picture);
    }
    const isPlayed = ({ tMs }: Moment): boolean => tMs >= fromMs && tMs <= toMs;
    this.marks = events.filter(isPlayed).flatMap(findMark);
    const gists = snapshots.map(describeProgress);
    const changes = snapshots.filter((_, i) => gists[i] !== gists[i - 1]);
    this.activity = [{ tMs: fromMs }, ...events, ...changes, ...operations, { tMs: toMs }]
      .filter(isPlayed)
      .toSorted((a, b) => a.tMs - b.tMs);
  }

  /** The snapshot of all shards that is valid at this time. */
  snapshotAt(nowMs: number): Snapshot {
    return this.run.snapshots[countUntil(this.run.snapshots, nowMs) - 1]!;
  }

  seenAt(nowMs: number): SeenCluster {
    const { snapshots, kind } = this.run;
    const end = countUntil(snapshots, nowMs);
    const checkpoint = Math.floor((end - 1) / checkpointEvery);
    let history = this.#checkpoints[checkpoint]!;
    for (const one of snapshots.slice(checkpoint * checkpointEvery, end))
      history = remember(history, ofShard(one, 0), kind.descriptor.fields.picture);
    const whole = snapshots[end - 1]!;
    const [first, ...others] = eachShard(whole) as [Snapshot, ...Snapshot[]];
    const happened = countUntil(this.run.events, nowMs);
    const events = this.run.events.slice(Math.max(0, happened - maxEvents), happened);
    const now = this.#observer.observeAt(nowMs);
    const command = findLastCommand(now);
    return {
      snapshot: { ...first, events: events.at(-1)?.seq ?? first.events },
      others,
      whole,
      history: advance(history, nowMs),
      wires: history.network!.wires,
      events,
      diff: { kind: 'none' },
      observed: { now, before: command && this.#observer.observeAt(command.startMs - 0.001) },
      nowMs,
      silentMs: null,
    };
  }
}

/** Leaves out the counters of traffic, because heartbeats change these in an idle cluster too. */
function describeProgress({ nodes, health, divergence }: Snapshot): string {
  return JSON.stringify([
    divergence.state,
    health.level,
    health.shards.map(({ writes }) => writes),
    nodes.map(({ state, role, behind, keys, pending }) => [state, role, behind, keys, pending]),
  ]);
}
