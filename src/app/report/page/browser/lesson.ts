import type { PackedMotions } from '../lesson.ts';
import type { LessonMotion } from '../page-data.ts';
import { connectPredictions } from './predictions.ts';

/** A screen that is too tall at `readable` scrolls. Only a window that is too narrow gets a smaller font. */
const fontPixels = { min: 8, readable: 16, max: 36 };
const speeds = [0.5, 1, 2, 4];

/** Shows the screens of a lesson one at a time, all in the largest font at which each fits the window. */
export class Lesson {
  readonly #root: HTMLElement;
  readonly #screens: readonly HTMLElement[];
  readonly #motions: PackedMotions;
  /** The markup of each text and picture after its motion. */
  readonly #ends: ReadonlyMap<Element, string>;
  readonly #bar = Object.assign(document.createElement('nav'), { className: 'steer' });
  readonly #count = document.createElement('span');
  readonly #buttons: Readonly<Record<'back' | 'next' | 'replay' | 'message' | 'speed', HTMLButtonElement>>;
  #at = 0;
  #speed = 1;
  /** The index of the stop that the picture shows; -1 during a play and at the end. */
  #stop = -1;
  #timer: number | undefined;

  constructor(root: HTMLElement, motions: PackedMotions) {
    this.#root = root;
    this.#motions = motions;
    this.#screens = [...root.querySelectorAll<HTMLElement>('.screen')];
    this.#ends = new Map([...root.querySelectorAll('.drawing pre')].map((one) => [one, one.innerHTML]));
    connectPredictions(root, () => this.#go(1));
    this.#buttons = {
      back: this.#addButton('← Back', 'ArrowLeft'),
      next: this.#addButton('Next →', 'ArrowRight'),
      replay: this.#addButton('Replay', 'm'),
      message: this.#addButton('Next message', 'n'),
      speed: this.#addButton('1x', '- +', () => this.#changeSpeed(1, speeds[0])),
    };
    this.#buttons.speed.title = 'Speed';
    if (document.fullscreenEnabled) this.#addButton('Full screen', 'f');
    this.#bar.append(this.#count);
    root.append(this.#bar);
    root.classList.add('stepping');
    root.ariaLive = 'polite';
    this.#show(0);
    this.#fit();
    new ResizeObserver(() => this.#fit()).observe(root);
  }

  /** Keys belong to the lesson while it covers the middle of the window. */
  get isInView(): boolean {
    const { top, bottom } = this.#root.getBoundingClientRect();
    return top < innerHeight / 2 && bottom > innerHeight / 2;
  }

  /** Returns false if the key means nothing here. The remote controls of projectors send PageUp and PageDown. */
  press(key: string): boolean {
    if (['ArrowRight', ' ', 'PageDown'].includes(key)) return this.#go(1);
    if (['ArrowLeft', 'PageUp'].includes(key)) return this.#go(-1);
    const option = [...this.#screen.querySelectorAll('button')].find(({ value }) => value === key);
    if (option !== undefined) option.click();
    else if (key === 'm') this.#play(0);
    else if (key === 'n') this.#showNextStop();
    else if (['-', '+', '='].includes(key)) this.#changeSpeed(key === '-' ? -1 : 1);
    else if (key === 'f')
      void (document.fullscreenElement ? document.exitFullscreen() : this.#root.requestFullscreen());
    else return false;
    return true;
  }

  get #screen(): HTMLElement {
    return this.#screens[this.#at]!;
  }

  get #motion(): LessonMotion<string> | null {
    return this.#findMotion(this.#at);
  }

  /** The style chooses one of the screen's drawings by the width of the window. */
  #findMotion(at: number): LessonMotion<string> | null {
    const drawings = [...this.#screens[at]!.querySelectorAll('.drawing')];
    return this.#motions[at]?.find((_, i) => drawings[i]!.getClientRects().length > 0) ?? null;
  }

  #addButton(textContent: string, key: string, act = (): unknown => this.press(key)): HTMLButtonElement {
    const button = Object.assign(document.createElement('button'), { textContent });
    if (!key.startsWith('Arrow')) button.ariaKeyShortcuts = key;
    button.addEventListener('click', ({ detail }) => {
      act();
      // After a click with the pointer, the space bar has to go on, and must not press this button again.
      if (detail > 0) button.blur();
    });
    return this.#bar.appendChild(button);
  }

  #changeSpeed(by: 1 | -1, pastTheEnd = this.#speed): void {
    this.#speed = speeds[speeds.indexOf(this.#speed) + by] ?? pastTheEnd;
    this.#buttons.speed.textContent = `${this.#speed}x`;
  }

  #go(by: 1 | -1): boolean {
    // A reader who skips the motion must still see the conclusion.
    const holdsBack = this.#motion?.text !== undefined || this.#screen.matches(':has(.verdict)');
    if (by > 0 && holdsBack && this.#screen.matches('.playing')) {
      this.#drawFrame(undefined);
      return true;
    }
    if (this.#screens[this.#at + by] === undefined) return false;
    this.#show(this.#at + by);
    if (by > 0 && !matchMedia('(prefers-reduced-motion: reduce)').matches) this.#play(0);
    return true;
  }

  #show(at: number): void {
    this.#drawFrame(undefined);
    this.#at = at;
    for (const [i, screen] of this.#screens.entries()) screen.classList.toggle('shown', i === at);
    const { back, next, replay, message } = this.#buttons;
    back.disabled = at === 0;
    next.disabled = at === this.#screens.length - 1;
    replay.disabled = !this.#motion;
    message.disabled = !this.#motion?.stops.length;
    this.#count.textContent = `${at + 1} / ${this.#screens.length}`;
  }

  /** Only a shown screen has a size, so each is shown in turn. The browser paints none of this. */
  #fit(): void {
    const { scrollTop } = this.#screen;
    let pixels = fontPixels.max;
    this.#screen.classList.remove('shown');
    for (const [at, screen] of this.#screens.entries()) {
      screen.classList.add('shown');
      // The tallest frame needs room too.
      const { frames = [], stops = [] } = this.#findMotion(at) ?? {};
      const rows = Math.max(0, ...[...frames, ...stops].map(({ length }) => length));
      screen.style.setProperty('--rows', String(rows));
      pixels = shrinkToFit(screen, pixels);
      screen.classList.remove('shown');
    }

    for (const screen of this.#screens) screen.style.fontSize = `${pixels}px`;
    this.#screen.classList.add('shown');
    this.#screen.scrollTop = scrollTop;
  }

  #play(from: number): void {
    const motion = this.#motion;
    this.#drawFrame(motion?.frames[from]);
    if (motion?.frames[from])
      this.#timer = setTimeout(() => this.#play(from + 1), motion.frameMs / this.#speed);
  }

  #showNextStop(): void {
    const stop = this.#stop + 1;
    const frame = this.#motion?.stops[stop];
    this.#drawFrame(frame);
    if (frame !== undefined) this.#stop = stop;
  }

  /** Ends a play. Without a frame, draws the step after the motion. */
  #drawFrame(frame: readonly number[] | undefined): void {
    clearTimeout(this.#timer);
    this.#stop = -1;
    const { lines = [], text } = this.#motion ?? {};
    this.#screen.classList.toggle('playing', frame !== undefined);
    for (const part of this.#screen.querySelectorAll(text ? '.drawing pre' : '.picture')) {
      const shown = frame && (part.matches('.picture') ? frame : text);
      part.innerHTML = shown?.map((i) => lines[i]).join('') ?? this.#ends.get(part)!;
      part.ariaHidden = frame === undefined ? null : 'true';
    }
  }
}

/** Returns the largest font size, up to `maxPixels`, at which a shown screen fits. */
function shrinkToFit(screen: HTMLElement, maxPixels: number): number {
  for (let pixels = maxPixels; pixels > fontPixels.min; pixels -= 0.5) {
    screen.style.fontSize = `${pixels}px`;
    const fitsHeight = pixels <= fontPixels.readable || screen.scrollHeight <= screen.clientHeight;
    if (fitsHeight && screen.scrollWidth <= screen.clientWidth) return pixels;
  }
  return fontPixels.min;
}

/** Has to be called before the figures listen, so that a key does not also move a figure at the edge of the window. */
export function listenForLessonKeys(lessons: readonly Lesson[]): void {
  document.addEventListener('keydown', (event) => {
    const { key, ctrlKey, metaKey, altKey } = event;
    const isTaken = (event.target as Element).matches(key === ' ' ? 'button, summary, input' : 'input');
    if (isTaken || ctrlKey || metaKey || altKey) return;
    if (lessons.find(({ isInView }) => isInView)?.press(key) !== true) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  });
}
