import { isFollowed } from '../../cluster/recording/traffic.ts';
import { Film } from '../observe/motion/film.ts';
import { listTravellers } from '../observe/motion/under-way.ts';
import type { Observation } from '../observe/observation.ts';
import { isSamePhase } from '../observe/motion/phases.ts';
import { rateLastsMs } from './picture/travel.ts';
import type { SeenCluster } from './scene.ts';
import { maxHappenings, SlowMotion } from './slow-motion.ts';

/** A live screen has to return to the present soon, so it plays faster than a lab. */
const speed = 1.4;
/** A message that takes longer moves too slowly to need quick frames. */
const longestMoveMs = 15_000;
/** More messages than these come from a load, and links only count them. */
const maxMoving = 8;

/**
 * The motion of `watch`. Writes move along slow links in real time. A single command, or a fault that ends, is over too
 * soon for that, so it plays in slow motion. The local time is always an argument.
 */
export class LiveMotion {
  readonly #isOn: boolean;
  #lookedMs: number | null = null;
  #playing: { readonly motion: SlowMotion; readonly beganMs: number } | null = null;

  constructor(isOn: boolean) {
    this.#isOn = isOn;
  }

  observed(before: Observation | undefined, now: Observation, nowMs: number): void {
    this.#lookedMs = nowMs;
    if (!this.#isOn || before === undefined || !hasNews(before, now)) return;
    const film = Film.between(before, now);
    const commands = film?.happenings.filter(({ kind }) => kind === 'answer').length ?? 0;
    const isShort = film !== null && commands <= 1 && film.happenings.length <= maxHappenings;
    this.#playing = isShort ? { motion: new SlowMotion(film), beganMs: nowMs } : null;
  }

  skip(): void {
    this.#playing = null;
  }

  stateAt(nowMs: number): Pick<SeenCluster, 'pollAgeMs' | 'moment'> {
    const ageMs = Math.max(0, nowMs - (this.#lookedMs ?? nowMs));
    const moment = this.#playing?.motion.momentAt((nowMs - this.#playing.beganMs) * speed) ?? undefined;
    if (moment === undefined) this.#playing = null;
    // Without motion the age only ends a rate.
    return { pollAgeMs: this.#isOn ? ageMs : ageMs < rateLastsMs ? 0 : rateLastsMs, moment };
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

/** True if a command was answered, or a fault or a node has changed. */
function hasNews(before: Observation, now: Observation): boolean {
  const findLastMs = ({ operations }: Observation): number =>
    operations.findLast(({ load, answer }) => load === null && answer !== null)?.startMs ?? 0;
  return findLastMs(before) !== findLastMs(now) || !isSamePhase(before.snapshot, now.snapshot);
}
