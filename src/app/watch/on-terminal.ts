import { render, type Instance } from 'ink';
import { createElement } from 'react';
import { App, type ScreenSource } from './app.ts';
import { setColour } from './components/screen.tsx';
import type { ScreenIo } from '../cli/screen-io.ts';
import type { Size } from './scene.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';

/** Shows a `ScreenSource` on the whole terminal, until `end`, `fail` or the signal closes it. */
export class OnTerminal<T> {
  readonly #io: ScreenIo;
  readonly #stage: ScreenSource;
  readonly #resize: (size: Size) => void;
  readonly #over = Promise.withResolvers<T>();
  #ink: Instance | null = null;

  constructor(io: ScreenIo, stage: ScreenSource, resize: (size: Size) => void) {
    this.#io = io;
    this.#stage = stage;
    this.#resize = resize;
  }

  end(result: T): void {
    this.#over.resolve(result);
  }

  fail(error: unknown): void {
    this.#over.reject(error);
  }

  /** Gives the terminal back before it returns or throws. `shown`: called once the screen is open. */
  async show(shown: () => void = () => {}): Promise<T> {
    const { stdin, stdout, signal } = this.#io;
    const onResize = (): void => {
      this.#resize(sizeOf(stdout));
      // Ink would first draw the old lines, which may now wrap. And a terminal that grows can show old cells again.
      this.#redraw();
    };
    const onAbort = (): void => this.fail(signal.reason);
    // This listener has to run before that of Ink, because the lines must fit when Ink lays them out again.
    stdout.on('resize', onResize);
    process.on('SIGCONT', refreshSize);
    signal.addEventListener('abort', onAbort, { once: true });
    // The terminal has already shown keys that were typed early, and Ink's first frame would begin behind them. Ink
    // sets the raw mode too, but only after that frame.
    stdin.setRawMode(true);
    stdout.write('\r\u001B[K');
    setColour(this.#io.colour);
    const ink = render(createElement(App, { stage: this.#stage }), {
      stdin,
      stdout,
      exitOnCtrlC: false,
      patchConsole: false,
      alternateScreen: true,
      incrementalRendering: true,
      interactive: true,
    });
    this.#ink = ink;
    const close = (): void => {
      this.#ink = null;
      ink.unmount();
    };
    this.#io.onOpen(close);
    const unmounted = ink.waitUntilExit();
    unmounted.catch((error: unknown) => this.fail(error));
    shown();
    try {
      return await this.#over.promise;
    } finally {
      stdout.off('resize', onResize);
      process.off('SIGCONT', refreshSize);
      signal.removeEventListener('abort', onAbort);
      close();
      await unmounted.catch(() => {});
    }
  }

  /** The effects of the keys that every screen has. */
  carryOut(effect: 'interrupt' | 'suspend' | 'redraw'): void {
    if (effect === 'interrupt') this.fail(new ReplabError('interrupted'));
    // Like a terminal after Ctrl-Z, this suspends the whole foreground process group. `fg` continues it.
    if (effect === 'suspend') void this.#stage.release(() => void process.kill(0, 'SIGTSTP'));
    if (effect === 'redraw') this.#redraw();
  }

  /** Draws the whole screen again, because another program may have written on it. */
  #redraw(): void {
    this.#io.stdout.write('\u001B[2J\u001B[H');
    this.#ink?.clear();
    this.#ink?.rerender(createElement(App, { stage: this.#stage }));
  }
}

/**
 * A terminal signals a resize only to its foreground job, so a suspended screen misses it. On SIGWINCH, Node.js reads the
 * size again, and emits `resize` if it has changed.
 */
function refreshSize(): void {
  process.kill(process.pid, 'SIGWINCH');
}

export function sizeOf({ columns, rows }: { readonly columns?: number; readonly rows?: number }): Size {
  // A terminal without a size reports 0.
  return { columns: columns || 80, rows: rows || 24 };
}
