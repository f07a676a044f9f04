import { Film } from './observe/motion/film.ts';
import type { Observation } from './observe/observation.ts';
import { motionFrameMs, motionSpeed, SlowMotion, type PictureMoment } from './slow-motion.ts';

/** The state of slow motion on a screen: at the end, playing, or paused at one beat. */
export class MotionControl {
  readonly #playsByItself: boolean;
  readonly #details: readonly string[];
  readonly #known = new WeakMap<Observation, SlowMotion | null>();
  #chosen: Observation | null = null;
  #motion: SlowMotion | null = null;
  #elapsedMs: number | null = null;
  /** The number of the beat at which it is paused. */
  #pausedAt: number | null = null;

  /** `details`: the field `details` of a lab. */
  constructor(playsByItself: boolean, details: readonly string[] = []) {
    this.#details = details;
    this.#playsByItself = playsByItself;
  }

  /** Takes the observations that the picture shows. Their film plays when they are chosen for the first time. */
  choose(shown: { readonly now: Observation; readonly before: Observation | undefined } | null): void {
    if ((shown?.now ?? null) === this.#chosen) return;
    this.#chosen = shown?.now ?? null;
    this.#motion = null;
    this.skip();
    if (shown === null) return;
    const isNew = !this.#known.has(shown.now);
    if (isNew) {
      const film = Film.between(shown.before, shown.now);
      this.#known.set(shown.now, film && new SlowMotion(film, this.#details));
    }
    this.#motion = this.#known.get(shown.now)!;
    if (isNew && this.#playsByItself) this.replay();
  }

  get hasFilm(): boolean {
    return this.#motion !== null;
  }

  get isPlaying(): boolean {
    return this.#elapsedMs !== null;
  }

  get isPaused(): boolean {
    return this.#pausedAt !== null;
  }

  /** Undefined at the end. */
  get moment(): PictureMoment | undefined {
    if (this.#pausedAt !== null) return this.#motion!.momentOf(this.#pausedAt);
    return this.#elapsedMs === null ? undefined : this.#motion!.momentAt(this.#elapsedMs)!;
  }

  advance(ms: number): void {
    if (this.#elapsedMs === null) return;
    this.#elapsedMs += ms * motionSpeed.factor;
    if (this.#motion!.momentAt(this.#elapsedMs) === null) this.skip();
  }

  replay(): void {
    this.skip();
    if (this.#motion?.momentAt(0)) this.#elapsedMs = 0;
  }

  skip(): void {
    this.#elapsedMs = null;
    this.#pausedAt = null;
  }

  /** Goes to the next or the previous beat. A play pauses where it is, and the end leads to the first one. */
  step(by: 1 | -1): void {
    if (this.#motion === null) return;
    const number = this.isPlaying ? this.moment!.number : Math.max(1, (this.#pausedAt ?? 0) + by);
    this.skip();
    if (number <= this.#motion.total) this.#pausedAt = number;
  }
}

/** A frame that comes later than this makes the play longer, so that a stall skips no sentence. */
const maxFrameMs = 250;

/** Draws a screen again and again while its slow motion plays. */
export class MotionTimer {
  readonly #motion: MotionControl;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(motion: MotionControl) {
    this.#motion = motion;
  }

  draw(drawScreen: () => void): void {
    const drawnMs = performance.now();
    drawScreen();
    if (this.#isStopped || !this.#motion.isPlaying) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#motion.advance(Math.min(maxFrameMs, performance.now() - drawnMs));
      this.draw(drawScreen);
    }, motionFrameMs);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }
}
