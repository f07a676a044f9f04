import type { PromptEnding, TaskSurroundings } from '../../aid.ts';
import type { TaskWork } from '../../exercises/task-work.ts';
import { ScreenSource } from '../../../watch/app.ts';
import { OnTerminal } from '../../../watch/on-terminal.ts';
import { PromptView } from './prompt-view.ts';
import type { ScreenIo } from '../../../cli/screen-io.ts';
import { TaskModel } from './task-model.ts';

/** Shows tasks one after the other. Gives the terminal back and takes the clusters down before it returns or throws. */
export function openTaskScreen(
  works: readonly TaskWork[],
  around: TaskSurroundings,
  io: ScreenIo,
): Promise<PromptEnding> {
  return new TaskScreenSource(io).show(works, around);
}

class TaskScreenSource extends ScreenSource {
  readonly #terminal: OnTerminal<PromptEnding>;
  readonly #prompt: PromptView;

  constructor(io: ScreenIo) {
    super();
    this.#terminal = new OnTerminal(io, this, () => this.#prompt.draw());
    this.#prompt = new PromptView(io, this.#terminal, (screen) => this.setScreen(screen));
  }

  paste(text: string): void {
    this.#prompt.paste(text);
  }

  press(name: string): void {
    this.#prompt.press(name);
  }

  async show(works: readonly TaskWork[], around: TaskSurroundings): Promise<PromptEnding> {
    try {
      this.#openFirst(works, around);
      return await this.#terminal.show();
    } finally {
      await this.#prompt.close();
    }
  }

  #openFirst([work, ...rest]: readonly TaskWork[], around: TaskSurroundings): void {
    const isLast = rest.length === 0;
    this.#prompt.open(
      (host) => new TaskModel(work!, isLast ? around : { ...around, following: 'next task' }, host),
      (ending) => (isLast || ending !== 'go-on' ? this.#terminal.end(ending) : this.#openFirst(rest, around)),
    );
  }
}
