import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Course } from '../../lab/course.ts';
import type { LabProgress } from '../../lab/progress.ts';
import type { ScreenSource } from '../app.ts';
import type { Painter } from '../line.ts';
import { OnTerminal, sizeOf, type ScreenIo } from '../on-terminal.ts';
import { painterOf } from '../painter.ts';
import { labLines } from './frame.ts';
import { keyFor } from './keys.ts';
import { LabModel, type LabKeyEffect } from './model.ts';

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

class LabScreen implements ScreenSource {
  readonly #course: Course;
  readonly #model: LabModel;
  readonly #terminal: OnTerminal<void>;
  readonly #painter: Painter;
  #lines: readonly string[];
  #listener: (() => void) | null = null;
  #suspend: (use: () => void) => Promise<void> = () => Promise.resolve();

  constructor(course: Course, model: LabModel, io: ScreenIo) {
    this.#course = course;
    this.#model = model;
    this.#terminal = new OnTerminal(io, this, (size) => {
      model.resize(size);
      this.#changed();
    });
    this.#painter = painterOf(io.colour);
    this.#lines = labLines(model, this.#painter);
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listener = listener;
    return () => (this.#listener = null);
  };

  readonly lines = (): readonly string[] => this.#lines;

  onMounted(suspend: (use: () => void) => Promise<void>): void {
    this.#suspend = suspend;
  }

  /** Ignores pasted text, because this screen has no text input. */
  paste(): void {}

  press(name: string): void {
    const effect = keyFor(this.#model, name)?.press(this.#model) ?? null;
    this.#changed();
    this.#carryOut(effect);
  }

  show(): Promise<void> {
    return this.#terminal.show();
  }

  #carryOut(effect: LabKeyEffect | null): void {
    switch (effect) {
      case null:
        return;
      case 'play':
        return void this.#play();
      case 'leave':
        return this.#terminal.end();
      case 'interrupt':
        return this.#terminal.fail(new ReplabError('interrupted'));
      case 'suspend':
        return void this.#suspend(() => void process.kill(0, 'SIGTSTP'));
      case 'redraw':
        this.#terminal.redraw();
    }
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
    this.#lines = labLines(this.#model, this.#painter);
    this.#listener?.();
  }
}
