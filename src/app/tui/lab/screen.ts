import type { Course } from '../../lab/course.ts';
import type { LabProgress } from '../../lab/progress.ts';
import { ScreenSource } from '../app.ts';
import type { Painter } from '../line.ts';
import { OnTerminal, sizeOf, type ScreenIo } from '../on-terminal.ts';
import { painterOf } from '../painter.ts';
import { labLines } from './frame.ts';
import { keyFor } from './keys.ts';
import { LabModel } from './model.ts';

export interface LabIo extends ScreenIo {
  /** Called with the reader's progress when the screen closes, also after an error. */
  onEnd(progress: LabProgress, predictions: readonly (number | null)[]): void;
}

/**
 * Shows a lab until the reader leaves it. Gives the terminal back before it returns or throws. The caller has to close
 * the course.
 */
export async function openLabScreen(
  course: Course,
  progress: LabProgress,
  ascii: boolean,
  io: LabIo,
): Promise<void> {
  const model = new LabModel({ course, progress, ascii, called: io.called, size: sizeOf(io.stdout) });
  try {
    await new LabScreen(course, model, io).show();
  } finally {
    io.onEnd(model.progress, model.predictions);
  }
}

class LabScreen extends ScreenSource {
  readonly #course: Course;
  readonly #model: LabModel;
  readonly #terminal: OnTerminal<void>;
  readonly #painter: Painter;

  constructor(course: Course, model: LabModel, io: ScreenIo) {
    super();
    this.#course = course;
    this.#model = model;
    this.#terminal = new OnTerminal(io, this, (size) => {
      model.resize(size);
      this.#changed();
    });
    this.#painter = painterOf(io.colour);
    this.#changed();
  }

  /** Ignores pasted text, because this screen has no text input. */
  paste(): void {}

  press(name: string): void {
    const effect = keyFor(this.#model, name)?.press(this.#model) ?? null;
    this.#changed();
    if (effect === 'play') void this.#play();
    else if (effect === 'leave') this.#terminal.end();
    else if (effect !== null) this.#terminal.carryOut(effect);
  }

  show(): Promise<void> {
    return this.#terminal.show();
  }

  async #play(): Promise<void> {
    this.#model.began();
    this.#changed();
    try {
      const seen = await this.#course.play(this.#model.at, (step) => {
        this.#model.stepped(step);
        this.#changed();
      });
      this.#model.ended(seen);
      this.#changed();
    } catch (error) {
      this.#terminal.fail(error);
    }
  }

  #changed(): void {
    this.setLines(labLines(this.#model, this.#painter));
  }
}
