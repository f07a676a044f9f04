import { createElement } from 'react';
import type { LabPlayer } from '../../player/lab-player.ts';
import type { CoursePosition } from '../../course/standing.ts';
import type { LabProgress } from '../../course/progress.ts';
import { ScreenSource } from '../../../watch/app.ts';
import { OnTerminal, sizeOf } from '../../../watch/on-terminal.ts';
import type { ScreenIo } from '../../../cli/screen-io.ts';
import { MotionTimer } from '../../../watch/motion-control.ts';
import { PromptView } from '../task/prompt-view.ts';
import { WhatIfModel } from '../task/what-if-model.ts';
import { labFrameOf, shortenLabTitle } from './frame.ts';
import { keyFor } from './keys.ts';
import { LabScreen } from './lab-screen.tsx';
import { LabModel } from './model.ts';

export interface LabIo extends ScreenIo {
  readonly position: CoursePosition | null;
  /** Writes and opens the page of the run so far. Returns a message for the reader. */
  openPage(predictions: readonly (number | null)[]): Promise<string>;
  /** Called with the reader's progress when the screen closes, also after an error. */
  onEnd(progress: LabProgress, predictions: readonly (number | null)[]): void;
}

/**
 * Shows a lab until the reader leaves it. Gives the terminal back before it returns or throws. The caller has to close
 * the player.
 */
export async function openLabScreen(
  player: LabPlayer,
  progress: LabProgress,
  io: LabIo,
): Promise<'leave' | 'go-on'> {
  const model = new LabModel({
    player,
    position: io.position,
    progress,
    ascii: false,
    called: io.called,
    size: sizeOf(io.stdout),
    hasMotion: io.hasMotion,
  });
  try {
    return await new LabScreenSource(model, player, io).show();
  } finally {
    io.onEnd(model.progress, model.predictions);
  }
}

class LabScreenSource extends ScreenSource {
  readonly #io: LabIo;
  readonly #model: LabModel;
  readonly #terminal: OnTerminal<'leave' | 'go-on'>;
  readonly #frames: MotionTimer;
  readonly #player: LabPlayer;
  /** While it is open, it has the screen and the keys. */
  readonly #prompt: PromptView;
  #isWritingPage = false;

  constructor(model: LabModel, player: LabPlayer, io: LabIo) {
    super();
    this.#io = io;
    this.#model = model;
    this.#frames = new MotionTimer(model.motion);
    this.#terminal = new OnTerminal(io, this, (size) => {
      model.resize(size);
      this.#changed();
    });
    this.#player = player;
    this.#prompt = new PromptView(io, this.#terminal, (screen) => this.setScreen(screen));
    this.#changed();
  }

  /** Only the prompt takes text. */
  paste(text: string): void {
    this.#prompt.paste(text);
  }

  press(name: string): void {
    if (this.#prompt.isOpen) return this.#prompt.press(name);
    const fail = (error: unknown): void => this.#terminal.fail(error);
    this.#model.notice = null;
    const { motion } = this.#model;
    const key = keyFor(this.#model, name);
    if (key?.steersMotion !== true) motion.skip();
    const effect = key?.press(this.#model) ?? null;
    if (effect === 'play') this.#model.play(() => this.#changed()).catch(fail);
    else if (effect === 'what-if') this.#openWhatIf();
    else if (effect === 'open-page') this.#openPage().catch(fail);
    else if (effect === 'leave' || effect === 'go-on') this.#terminal.end(effect);
    else if (effect !== null) this.#terminal.carryOut(effect);
    this.#changed();
  }

  async show(): Promise<'leave' | 'go-on'> {
    try {
      return await this.#terminal.show();
    } finally {
      this.#frames.stop();
      await this.#prompt.close();
    }
  }

  #openWhatIf(): void {
    const whatIf = this.#player.openWhatIf(this.#model.reachedLine!);
    const title = shortenLabTitle(this.#player.lab);
    this.#prompt.open(
      (host) => new WhatIfModel(whatIf, title, host),
      () => {
        void this.#prompt.close();
        this.#changed();
      },
    );
  }

  async #openPage(): Promise<void> {
    this.#model.notice = 'replab is writing the page.';
    if (this.#isWritingPage) return;
    this.#isWritingPage = true;
    this.#model.notice = await this.#io.openPage(this.#model.predictions);
    this.#isWritingPage = false;
    this.#changed();
  }

  #changed(): void {
    if (this.#prompt.isOpen) this.#prompt.draw();
    else
      this.#frames.draw(() => this.setScreen(createElement(LabScreen, { frame: labFrameOf(this.#model) })));
  }
}
