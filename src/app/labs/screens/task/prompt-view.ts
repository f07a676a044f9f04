import { createElement, type ReactElement } from 'react';
import type { PromptEnding } from '../../aid.ts';
import { MotionTimer } from '../../../watch/motion-control.ts';
import { sizeOf, type OnTerminal } from '../../../watch/on-terminal.ts';
import type { ScreenIo } from '../../../cli/screen-io.ts';
import { taskFrameOf } from './frame.ts';
import type { PromptHost, PromptModel } from './prompt-model.ts';
import { TaskScreen } from './task-screen.tsx';

type Terminal = Pick<OnTerminal<unknown>, 'carryOut' | 'fail'>;

/** Connects one prompt at a time to a screen. The cluster of a closed prompt goes down while the screen goes on. */
export class PromptView {
  readonly #io: ScreenIo;
  readonly #terminal: Terminal;
  readonly #setScreen: (screen: ReactElement) => void;
  #open: { readonly model: PromptModel; readonly frames: MotionTimer } | null = null;
  #closing: Promise<unknown> = Promise.resolve();

  constructor(io: ScreenIo, terminal: Terminal, setScreen: (screen: ReactElement) => void) {
    this.#io = io;
    this.#terminal = terminal;
    this.#setScreen = setScreen;
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** Replaces the open prompt, and starts the cluster of the new one. */
  open(makeModel: (host: PromptHost) => PromptModel, onEnd: (ending: PromptEnding) => void): void {
    const { complete, hasMotion, stdout } = this.#io;
    void this.close();
    const model: PromptModel = makeModel({
      complete,
      hasMotion,
      size: () => sizeOf(stdout),
      onChange: () => this.draw(),
      onEnd: (ending) => void (this.#open?.model === model && onEnd(ending)),
      onError: (error) => this.#terminal.fail(error),
    });
    this.#open = { model, frames: new MotionTimer(model.motion) };
    model.open();
    this.draw();
  }

  /** Resolves when the clusters of all prompts are down. */
  async close(): Promise<void> {
    const open = this.#open;
    this.#open = null;
    open?.frames.stop();
    const closed = open?.model.close().catch((error: unknown) => this.#terminal.fail(error));
    this.#closing = Promise.all([this.#closing, closed]);
    await this.#closing;
  }

  press(name: string): void {
    if (name === 'ctrl-z') this.#terminal.carryOut('suspend');
    else if (name === 'ctrl-l') this.#terminal.carryOut('redraw');
    else this.#open?.model.press(name);
    this.draw();
  }

  paste(text: string): void {
    this.#open?.model.paste(text);
    this.draw();
  }

  draw(): void {
    const open = this.#open;
    open?.frames.draw(() => this.#setScreen(createElement(TaskScreen, { frame: taskFrameOf(open.model) })));
  }
}
