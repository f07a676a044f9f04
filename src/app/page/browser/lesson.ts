import type { PackedMotions } from '../lesson.ts';

const fontPixels = { min: 11, max: 36 };

/** Shows the screens of a lesson one at a time, each as large as the window allows. */
export class Lesson {
  readonly #root: HTMLElement;
  readonly #screens: readonly HTMLElement[];
  readonly #motions: PackedMotions;
  /** The markup of each picture after its motion. */
  readonly #ends: readonly string[];
  readonly #bar = Object.assign(document.createElement('nav'), { className: 'steer' });
  readonly #count = document.createElement('span');
  readonly #buttons: Readonly<Record<'back' | 'next' | 'replay' | 'message', HTMLButtonElement>>;
  #at = 0;
  /** The index of the stop that the picture shows; -1 during a play and at the end. */
  #stop = -1;
  #timer: number | undefined;

  constructor(root: HTMLElement, motions: PackedMotions) {
    this.#root = root;
    this.#motions = motions;
    this.#screens = [...root.querySelectorAll<HTMLElement>('.screen')];
    this.#ends = this.#screens.map((one) => one.querySelector('.picture')?.innerHTML ?? '');
    this.#buttons = {
      back: this.#addButton('← Back', 'ArrowLeft'),
      next: this.#addButton('Next →', 'ArrowRight'),
      replay: this.#addButton('Replay (m)', 'm'),
      message: this.#addButton('Next message (n)', 'n'),
    };
    if (document.fullscreenEnabled) this.#addButton('Full screen (f)', 'f');
    this.#bar.append(this.#count);
    root.append(this.#bar);
    root.classList.add('stepping');
    root.ariaLive = 'polite';
    this.#show(0);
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
    if (key === 'm') this.#play(0);
    else if (key === 'n') this.#showNextStop();
    else if (key === 'f')
      void (document.fullscreenElement ? document.exitFullscreen() : this.#root.requestFullscreen());
    else return false;
    return true;
  }

  #addButton(textContent: string, key: string): HTMLButtonElement {
    const button = Object.assign(document.createElement('button'), { textContent });
    button.addEventListener('click', ({ detail }) => {
      this.press(key);
      // After a click with the pointer, the space bar has to go on, and must not press this button again.
      if (detail > 0) button.blur();
    });
    return this.#bar.appendChild(button);
  }

  #go(by: 1 | -1): boolean {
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
    replay.disabled = !this.#motions[at];
    message.disabled = !this.#motions[at]?.stops.length;
    this.#count.textContent = `${at + 1} / ${this.#screens.length}`;
    this.#fit();
  }

  #fit(): void {
    const screen = this.#screens[this.#at]!;
    const { frames = [], stops = [] } = this.#motions[this.#at] ?? {};
    // The tallest frame needs room too.
    const rows = Math.max(0, ...[...frames, ...stops].map(({ length }) => length));
    screen.style.setProperty('--rows', String(rows));
    for (let pixels = fontPixels.max; pixels >= fontPixels.min; pixels -= 1) {
      screen.style.fontSize = `${pixels}px`;
      if (screen.scrollHeight <= screen.clientHeight && screen.scrollWidth <= screen.clientWidth) return;
    }
  }

  #play(from: number): void {
    const motion = this.#motions[this.#at];
    this.#drawFrame(motion?.frames[from]);
    if (motion?.frames[from]) this.#timer = setTimeout(() => this.#play(from + 1), motion.frameMs);
  }

  #showNextStop(): void {
    const stop = this.#stop + 1;
    const frame = this.#motions[this.#at]?.stops[stop];
    this.#drawFrame(frame);
    if (frame !== undefined) this.#stop = stop;
  }

  /** Ends a play. Without a frame, draws the picture after the motion. */
  #drawFrame(frame: readonly number[] | undefined): void {
    clearTimeout(this.#timer);
    this.#stop = -1;
    const motion = this.#motions[this.#at];
    if (!motion) return;
    const picture = this.#screens[this.#at]!.querySelector('.picture')!;
    picture.innerHTML = frame?.map((i) => motion.lines[i]).join('') ?? this.#ends[this.#at]!;
    picture.ariaHidden = frame === undefined ? null : 'true';
  }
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
