import { isDeepStrictEqual } from 'node:util';
import { createElement } from 'react';
import { ScreenSource } from './app.ts';
import type { WatchFrame } from './frame.ts';
import type { ScreenModel } from './model.ts';
import type { KeyEffect } from './view-state.ts';
import { WatchScreen } from './watch-screen.tsx';

/** Changes within this time are drawn together. */
const togetherMs = 15;
/** The time between frames while the screen changes although no new data arrive. */
const tickMs = 500;
/** The time between frames while a message moves. */
const movingTickMs = 110;
/**
 * While a screen changes all the time, frames come less often, until the process takes only this share of a core. It is
 * well above the usual cost of four frames a second, so that a garbage collection does not delay the next frame.
 */
const coreShare = 0.15;
/** The longest time between two frames for that reason, and the number of frames in a row from which it applies. */
const slowestMs = 2000;
const framesInRow = 6;
const usualEveryMs = 250;

/**
 * Decides when the model is drawn: at most once in `everyMs`, but at once after a key, a fault or a new role, or for a
 * moving message, and only if the frame has changed. A timer runs only while the screen changes by itself.
 */
export class Renderer extends ScreenSource {
  readonly #model: ScreenModel;
  readonly #everyMs: number;
  readonly #onEffect: (effect: KeyEffect | null) => void;
  #frame: WatchFrame | null = null;
  #drawnAt = Number.NEGATIVE_INFINITY;
  #draw: NodeJS.Timeout | null = null;
  #tick: NodeJS.Timeout | null = null;
  #pauseMs = 0;
  #usedMs = 0;
  #inRow = 0;
  #isTickQuick = false;
  #stopped = false;

  /** `onEffect` gets null if a key or the passing of time may have changed what the screen shows. */
  constructor(model: ScreenModel, everyMs: number, onEffect: (effect: KeyEffect | null) => void) {
    super();
    this.#model = model;
    this.#everyMs = everyMs;
    this.#onEffect = onEffect;
    this.#showFrame();
  }

  press(name: string): void {
    const effect = this.#model.press(name);
    this.changed(true);
    this.#onEffect(effect);
  }

  paste(text: string): void {
    this.#model.paste(text);
    this.changed(true);
  }

  changed(atOnce = false): void {
    if (this.#stopped) return;
    if (atOnce) this.#inRow = 0;
    if (atOnce) return this.#drawNow();
    const inMs = Math.max(
      togetherMs,
      this.#drawnAt + Math.max(this.#everyMs, this.#pauseMs) - performance.now(),
    );
    this.#draw ??= setTimeout(() => this.#drawNow(), inMs);
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#draw ?? undefined);
    clearTimeout(this.#tick ?? undefined);
  }

  /** A user who has asked for more frames than the default gets them. */
  #pace(): void {
    const { user, system } = process.cpuUsage();
    const usedMs = (user + system) / 1000;
    this.#inRow = performance.now() - this.#drawnAt > 1.5 * slowestMs ? 0 : this.#inRow + 1;
    const isSteady = this.#inRow >= framesInRow && this.#everyMs >= usualEveryMs;
    this.#pauseMs = isSteady ? Math.min(slowestMs, (usedMs - this.#usedMs) / coreShare) : 0;
    this.#usedMs = usedMs;
  }

  #showFrame(): void {
    const frame = this.#model.frame();
    if (isDeepStrictEqual(frame, this.#frame)) return;
    this.#frame = frame;
    this.setScreen(createElement(WatchScreen, { frame }));
  }

  #drawNow(): void {
    this.#pace();
    clearTimeout(this.#draw ?? undefined);
    this.#draw = null;
    this.#drawnAt = performance.now();
    this.#showFrame();
    const isQuick = this.#model.hasMovingMessage;
    if ((!isQuick && !this.#model.isMoving) || (this.#tick !== null && (this.#isTickQuick || !isQuick)))
      return;
    clearTimeout(this.#tick ?? undefined);
    this.#isTickQuick = isQuick;
    this.#tick = setTimeout(
      () => {
        this.#tick = null;
        this.#model.tick(performance.now());
        this.changed(isQuick);
        this.#onEffect(null);
      },
      isQuick ? movingTickMs : tickMs,
    );
  }
}
