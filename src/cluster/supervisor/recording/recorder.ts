/**
 * Records the snapshots of a cluster, so that a report can show later what happened. It also tells the nodes and the proxy
 * where they record their messages.
 *
 * Every snapshot that the supervisor builds is offered here, and is written if its *gist* has changed: the parts that stay the
 * same in an idle cluster. For example, a new leader or a fault gives a line, and more heartbeats do not. A line has only
 * the difference from the line before.
 */
import type { LinkView, Snapshot } from '../../../model/snapshot.ts';
import { snapshotJournal, type SnapshotLine } from '../../state/recording-facts.ts';
import { makePrivateDir, paths } from '../../state/state-dir.ts';
import { applyDelta, findDelta } from '../../../lib/json-delta.ts';
import { createRecordingClock, roundRecordingTime } from '../../../node/process/recording/recording-clock.ts';
import { LineJournal, type RecordingTarget } from '../../../node/process/recording/journal.ts';
import type { RecordFile } from '../record-file.ts';
import { buildWithCounters, takeSnapshot, type StatusDependencies } from '../status/status.ts';
import { gistOf } from '../status/watch.ts';
import type { Engine } from '../../servers/kind.ts';
import { noAddressConnections } from '../../../model/address.ts';

const mebibyte = 1024 * 1024;
/** The limits on disk. The nodes share theirs; the proxy has its limit for each of two journals. */
const maxBytes = { snapshots: 32 * mebibyte, nodes: 192 * mebibyte, proxy: 8 * mebibyte };
/** After a round or an event the recorder waits this long, because the command behind it often takes a snapshot. */
const settleMs = 10;
const outageRecordMs = 900;
/** With more links, their traffic is recorded less often: it changes all the time, and links grow with n². */
const fewLinks = 100;
const trafficMsPerLink = 4;

export class ClusterRecorder {
  /** False after `up --recording off`. */
  readonly isOn: boolean;
  /** The recording clock: ms since the recording's origin. */
  readonly recordingMs: () => number;
  readonly #recordsMessages: boolean;
  readonly #record: RecordFile;
  readonly #target: RecordingTarget;
  readonly #journal: LineJournal;
  #isClosed: boolean;
  #last: Snapshot | null = null;
  /** The round and the event of the last snapshot that was offered. */
  #offeredMoment = '';
  #gist = '';
  /** Null unless the cluster has many links. */
  #gistWithoutLinks: string | null = null;
  #trafficAtMs = -Infinity;
  #upAtRecordingMs: number | null = null;
  /** The last write has failed, so the next snapshot is written even without a change. */
  #hasFailed = false;
  #timer: NodeJS.Timeout | null = null;

  constructor(dir: string, record: RecordFile, isOn: boolean, engine: Engine) {
    const { zeroMs } = record.now.recording!;
    this.isOn = isOn;
    this.#recordsMessages = isOn && engine.sendsFrames;
    this.recordingMs = createRecordingClock(zeroMs);
    this.#isClosed = !isOn;
    this.#record = record;
    this.#target = { dir: paths.recording(dir), zeroMs, mostBytes: maxBytes.snapshots };
    this.#journal = new LineJournal(this.#target, snapshotJournal);
    try {
      makePrivateDir(this.#target.dir);
    } catch (error) {
      // The cluster runs without a recording.
      console.error(error);
    }
  }

  /** Undefined if messages are not recorded. */
  targetOf(writer: 'node' | 'proxy'): RecordingTarget | undefined {
    const share = writer === 'node' ? maxBytes.nodes / this.#record.now.nodes.length : maxBytes.proxy;
    return this.#recordsMessages ? { ...this.#target, mostBytes: share } : undefined;
  }

  /** Looks for changes after each round and each event. It causes no probes. */
  follow(world: StatusDependencies): void {
    const schedule = (): void => {
      // A snapshot after the start of each node would slow down the start of a large cluster.
      const isLargeStart = world.phase() === 'starting' && (this.#last?.links.length ?? 0) > fewLinks;
      if (this.#isClosed || isLargeStart) return;
      this.#timer ??= setTimeout(() => {
        this.#timer = null;
        const isOffered = this.#offeredMoment === describeMoment(world.sampler.latest.seq, world.events.last);
        // `takeSnapshot` calls `offer`.
        if (!isOffered && this.#mayHaveChanged(world)) takeSnapshot(world, false).catch(() => {});
      }, settleMs);
    };
    world.sampler.onRound(schedule);
    world.events.subscribe(schedule);
  }

  /** Records a snapshot that was just built, if it shows a change. `upMs` is the time since `up`. */
  offer(snapshot: Snapshot, upMs: number): void {
    if (this.#isClosed) return;
    const nowMs = this.recordingMs();
    this.#offeredMoment = describeMoment(snapshot.seq, snapshot.events);
    const gist = gistOf(snapshot);
    // An idle cluster records nothing, and a report would not know how long its outage has lasted.
    const hasOutage = snapshot.health.shards.some(({ findings }) => findings.some(({ outage }) => outage));
    const isDue = hasOutage && nowMs - (this.#last?.tMs ?? 0) >= outageRecordMs;
    if ((gist === this.#gist && !this.#hasFailed && !isDue) || this.#record.lost() !== null) return;
    this.#gist = gist;
    this.#gistWithoutLinks = snapshot.links.length > fewLinks ? gistOf({ ...snapshot, links: [] }) : null;

    // The times of faults count from `up`, and become recording times. A fixed shift keeps them the same in each snapshot.
    this.#upAtRecordingMs ??= Math.round(nowMs - upMs);
    const shiftMs = this.#upAtRecordingMs;
    const faults = snapshot.faults.map((fault) => ({
      ...fault,
      sinceMs: fault.sinceMs + shiftMs,
      untilMs: fault.untilMs === null ? null : fault.untilMs + shiftMs,
    }));
    const links = this.#thinTraffic(snapshot.links, nowMs);
    this.#write({ ...snapshot, tMs: roundRecordingTime(nowMs), faults, links });
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#journal.close();
  }

  /** Without a fault, the links do not change. In a large cluster, this check saves the request for their counters. */
  #mayHaveChanged(world: StatusDependencies): boolean {
    const isQuiet = this.#last?.faults.length === 0 && this.#last.links.every(holdsNothing);
    if (this.#hasFailed || !isQuiet || this.#gistWithoutLinks === null) return true;
    const snapshot = buildWithCounters(world, world.sampler.latest, {
      links: [],
      hits: {},
      traps: {},
      addressConnections: noAddressConnections,
    });
    return gistOf(snapshot) !== this.#gistWithoutLinks;
  }

  /** With many links, this repeats their last recorded traffic counters until new ones are due. */
  #thinTraffic(links: readonly LinkView[], nowMs: number): readonly LinkView[] {
    const before = this.#last?.links;
    const isDue = links.length <= fewLinks || nowMs - this.#trafficAtMs >= trafficMsPerLink * links.length;
    if (isDue || before?.length !== links.length) {
      this.#trafficAtMs = nowMs;
      return links;
    }
    return links.map((link, i) => ({ ...link, bytes: before[i]!.bytes, frames: before[i]!.frames }));
  }

  #write(snapshot: Snapshot): void {
    const mark = this.#hasFailed ? ({ isAfterFailure: true } as const) : {};
    this.#hasFailed = !this.#journal.append((isFirst) => {
      const before = isFirst ? null : this.#last;
      const line = JSON.stringify({
        delta: findDelta(before, snapshot) ?? {},
        ...mark,
      } satisfies SnapshotLine);
      // This is a copy, because the observer of the mode may change the objects in its report later.
      this.#last = applyDelta(before, (JSON.parse(line) as SnapshotLine).delta) as Snapshot;
      return line;
    });
  }
}

function describeMoment(round: number, event: number): string {
  return `${round} ${event}`;
}

function holdsNothing({ held }: LinkView): boolean {
  return held.forward + held.back === 0;
}
