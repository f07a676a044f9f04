import type { PromptEnding, TaskSurroundings } from '../../lab/aid.ts';
import type { TaskWork } from '../../lab/exercises/task-work.ts';
import { ScreenSource } from '../app.ts';
import type { Painter } from '../line.ts';
import { OnTerminal, sizeOf, type ScreenIo } from '../on-terminal.ts';
import { painterOf } from '../painter.ts';
import { promptLines } from './frame.ts';
import type { CompleteLine } from './prompt-model.ts';
import { TaskModel } from './task-model.ts';

export interface TaskIo extends Omit<ScreenIo, 'called'> {
  readonly complete: CompleteLine;
}

/**
 * Shows tasks one after the other. Gives the terminal back and takes the
 * clusters down before it returns or throws.
 */
export function openTaskScreen(
  works: readonly TaskWork[],
  around: TaskSurroundings,
  io: TaskIo,
): Promise<PromptEnding> {
  return new TaskScreenSource(works, around, io).show();
}

class TaskScreenSource extends ScreenSource {
  readonly #terminal: OnTerminal<PromptEnding>;
  readonly #painter: Painter;
  readonly #models: readonly TaskModel[];
  readonly #closing: Promise<void>[] = [];
  #at = 0;

  constructor(works: readonly TaskWork[], around: TaskSurroundings, io: TaskIo) {
    super();
    this.#terminal = new OnTerminal({ ...io, called: '' }, this, () => this.#changed());
    this.#painter = painterOf(io.colour);
    this.#models = works.map(
      (work, i) =>
        new TaskModel(work, i === works.length - 1 ? around : { ...around, following: 'next task' }, {
          complete: io.complete,
          size: () => sizeOf(io.stdout),
          onChange: () => this.#changed(),
          onEnd: (ending) => void (i === this.#at && this.#end(ending)),
          onError: (error) => this.#terminal.fail(error),
        }),
    );
  }

  get #model(): TaskModel {
    return this.#models[this.#at]!;
  }

  paste(text: string): void {
    this.#model.paste(text);
    this.#changed();
  }

  press(name: string): void {
    if (name === 'ctrl-z' || name === 'ctrl-l')
      this.#terminal.carryOut(name === 'ctrl-z' ? 'suspend' : 'redraw');
    else this.#model.press(name);
    this.#changed();
  }

  async show(): Promise<PromptEnding> {
    try {
      this.#model.open();
      return await this.#terminal.show();
    } finally {
      await Promise.all([...this.#closing, this.#model.close()]);
    }
  }

  #end(ending: PromptEnding): void {
    if (ending !== 'go-on' || this.#at === this.#models.length - 1) return this.#terminal.end(ending);
    this.#closing.push(this.#model.close().catch((error: unknown) => this.#terminal.fail(error)));
    this.#at += 1;
    this.#model.open();
  }

  #changed(): void {
    this.setLines(promptLines(this.#model, this.#painter));
  }
}
