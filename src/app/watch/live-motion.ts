import { isFollowed } from '../../cluster/recording/traffic.ts';
import { Film, hasSkippedActivity } from './observe/motion/film.ts';
import { listTravellers } from './observe/motion/under-way.ts';
import type { Observation, SeenOperation } from './observe/observation.ts';
import { ClusterTimeline, justBeforeMs } from './observe/motion/cluster-timeline.ts';
import { isUnchanged } from './observe/motion/compare-snapshots.ts';
import { listTimeouts } from './observe/motion/happenings.ts';
import { joinPolls } from './observe/motion/seen-traffic.ts';
import { isAcknowledgedWrite } from './observe/anomalies.ts';
import { rateLastsMs } from './picture/travel.ts';
import type { SeenCluster } from './scene.ts';
import { maxHappenings, motionSpeed, SlowMotion } from './slow-motion.ts';

/** A film reaches back at most so many polls. */
const maxPolls = 16;
/** A message that takes longer moves too slowly to need quick frames. */
const longestMoveMs = 15_000;
/** More messages than these come from a load, and links only count them. */
const maxMoving = 8;

/**
 * The motion of `watch`. Writes move along slow links in real time. A single command, or a fault that ends, is over too
 * soon for that, so it plays in slow motion. The local time is always an argument.
 *
 * A poll can fall into the middle of a command or an election. So a film begins at the last poll before its cause, and
 * grows with each poll that comes while it plays.
 */
export class LiveMotion {
  readonly #isOn: boolean;
  #lookedMs: number | null = null;
  #polls: readonly Observation[] = [];
  #playing: { motion: SlowMotion; readonly start: Observation; elapsedMs: number; shownMs: number } | null =
    null;
  #omission: string | undefined;

  constructor(isOn: boolean) {
    this.#isOn = isOn;
  }

  observed(now: Observation, nowMs: number): void {
    this.#lookedMs = nowMs;
    if (!this.#isOn || now.traffic === undefined) return;
    const before = this.#polls.at(-1);
    this.#polls = [...this.#polls, now].slice(-maxPolls);
    if (before === undefined) return;
    this.#advance(nowMs);
    const commands = listAnswered(before, now);
    if (this.#playing !== null && commands.length === 0) {
      const longer = this.#filmFrom(this.#playing.start);
      if (longer !== null && longer.happenings.length <= maxHappenings) {
        this.#playing.motion = new SlowMotion(longer);
        return;
      }
    }
    const causeMs = commands[0]?.startMs ?? this.#findChangeMs(before);
    if (causeMs === undefined) return;
    const start = this.#polls.findLast(({ traffic }) => traffic!.atMs < causeMs);
    const film = start === undefined ? null : this.#filmFrom(start);
    const hasSkipped = hasSkippedActivity(start ?? before, now);
    const isTooLong = hasSkipped || (film?.happenings.length ?? 0) > maxHappenings;
    this.#omission = isTooLong ? 'there were too many messages' : explainOmission(film, commands, now);
    this.#playing =
      film === null || this.#omission !== undefined
        ? null
        : { motion: new SlowMotion(film), start: start!, elapsedMs: 0, shownMs: nowMs };
  }

  #filmFrom(start: Observation): Film | null {
    const at = this.#polls.indexOf(start);
    return at < 0 ? null : Film.between(start, joinPolls(this.#polls.slice(at)));
  }

  /** When the change that the newest poll shows has begun. A new leader begins with its election timeout. */
  #findChangeMs(before: Observation): number | undefined {
    const polls = this.#polls;
    if (isUnchanged(before.snapshot, polls.at(-1)!.snapshot)) return undefined;
    const joined = joinPolls(polls);
    const timeline = new ClusterTimeline(polls[0]!, joined);
    const knownIndex = timeline.indexBefore(before.traffic!.atMs + justBeforeMs);
    const changes = timeline.changes.filter(({ index }) => index > knownIndex);
    if (changes.length === 0) return undefined;
    const timeouts = listTimeouts(joined.traffic!.messages).filter(({ node, untilMs }) =>
      changes.some(({ subject, to, atMs }) => subject === node && to === 'leader' && untilMs >= atMs),
    );
    const firstMs = Math.min(...[...changes, ...timeouts].map(({ atMs }) => atMs));
    return Math.max(firstMs, polls[0]!.traffic!.atMs + justBeforeMs);
  }

  skip(): void {
    this.#playing = null;
    this.#omission = undefined;
  }

  /** Ends a film, and lets none begin with an earlier poll. */
  forget(): void {
    this.skip();
    this.#polls = [];
  }

  #advance(nowMs: number): void {
    const playing = this.#playing;
    if (playing === null) return;
    playing.elapsedMs += (nowMs - playing.shownMs) * motionSpeed.factor;
    playing.shownMs = nowMs;
    if (playing.elapsedMs >= playing.motion.durationMs) this.#playing = null;
  }

  stateAt(nowMs: number): Pick<SeenCluster, 'pollAgeMs' | 'moment' | 'omission'> {
    const ageMs = Math.max(0, nowMs - (this.#lookedMs ?? nowMs));
    this.#advance(nowMs);
    const moment = this.#playing?.motion.momentAt(this.#playing.elapsedMs) ?? undefined;
    // Without motion the age only ends a rate.
    return {
      pollAgeMs: this.#isOn ? ageMs : ageMs < rateLastsMs ? 0 : rateLastsMs,
      moment,
      omission: this.#omission,
    };
  }

  isMoving({ observed, whole, wires, pollAgeMs = 0, moment }: SeenCluster): boolean {
    const traffic = observed?.now.traffic;
    if (!this.#isOn || traffic === undefined) return false;
    const all = listTravellers({ ...observed!.now, snapshot: whole }, wires, traffic.atMs + pollAgeMs);
    const moving = all.filter(
      ({ message, state, position }) =>
        state === 'moving' && position < 1 && traffic.atMs + pollAgeMs - message.sentMs < longestMoveMs,
    );
    return moment !== undefined || (moving.length > 0 && moving.length <= maxMoving);
  }

  /** A rate on a link needs one more frame, in which it is gone. */
  showsRate({ observed, pollAgeMs = 0 }: SeenCluster): boolean {
    return pollAgeMs < rateLastsMs && (observed?.now.traffic?.messages.some(isFollowed) ?? false);
  }
}

/** The single commands whose answers are new. */
function listAnswered(before: Observation, now: Observation): readonly SeenOperation[] {
  const known = new Set(before.operations.flatMap(({ startMs, answer }) => (answer === null ? [] : startMs)));
  return now.operations.filter(
    ({ load, startMs, answer }) => load === null && answer !== null && !known.has(startMs),
  );
}

/** Why something that would play does not. Undefined if it plays, or if there is nothing to play. */
function explainOmission(
  film: Film | null,
  commands: readonly SeenOperation[],
  now: Observation,
): string | undefined {
  const { kind, traffic, operations } = now;
  if (film !== null) return commands.length > 1 ? 'several commands came at once' : undefined;
  // A user's program can answer a write without any message.
  const write = kind.access.readKnown === undefined ? commands.find(isAcknowledgedWrite) : undefined;
  if (write?.answer?.at == null || traffic!.messages.length === 0) return undefined;
  const isLoaded = operations.some(
    ({ load, startMs }) => load !== null && startMs > write.startMs - rateLastsMs,
  );
  return isLoaded ? 'a load is running' : 'the machine was too busy to follow the write';
}
