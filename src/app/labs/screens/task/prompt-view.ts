import type { PromptEnding } from '../../aid.ts';
import type { Painter } from '../../../text/line.ts';
import { MotionTimer } from '../../../watch/motion-control.ts';
import { sizeOf, type OnTerminal, type ScreenIo } from '../../../watch/on-terminal.ts';
import { painterOf } from '../../../text/painter.ts';
import { promptLines } from './frame.ts';
import type { CompleteLine, PromptHost, PromptModel } from './prompt-model.ts';

export interface PromptIo extends Omit<ScreenIo, 'called'> {
  readonly complete: CompleteLine;
}

type Terminal = Pick<OnTerminal<unknown>, 'carryOut' | 'fail'>;

/** Connects one prompt at a time to a screen. The cluster of a closed prompt goes down while the screen goes on. */
export class PromptView {
  readonly #io: PromptIo;
  readonly #terminal: Terminal;
  readonly #setLines: (lines: readonly string[]) => void;
  readonly #painter: Painter;
  #open: { readonly model: PromptModel; readonly frames: MotionTimer } | null = null;
  #closing: Promise<unknown> = Promise.resolve();

  constructor(io: PromptIo, terminal: Terminal, setLines: (lines: readonly string[]) => void) {
    this.#io = io;
    this.#terminal = terminal;
    this.#setLines = setLines;
    this.#painter = painterOf(io.colour);
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** Replaces the open prompt, and starts the cluster of the new one. */
  open(makeModel: (host: PromptHost) => PromptModel, onEnd: (ending: PromptEnding) => void): void {
    const { complete, hasMotion = false, stdout } = this.#io;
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
    open?.frames.draw(() => this.#setLines(promptLines(open.model, this.#painter)));
  }
}
