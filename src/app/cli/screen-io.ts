import type { Context } from './command.ts';
import { completeLine } from './complete/complete-line.ts';
import { wantsColour } from './output.ts';

/** What a full screen needs of this process. */
export interface ScreenIo {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly colour: boolean;
  /** Messages move by themselves, unless the user has set `REPLAB_MOTION=off`. */
  readonly hasMotion: boolean;
  /** The beginning of a command line where the user types it: `replab`, `npx replab`. */
  readonly called: string;
  /** Closes the screen when it aborts. */
  readonly signal: AbortSignal;
  /** Called with a function that gives the terminal back, so that a message can be printed before the process ends. */
  onOpen(close: () => void): void;
  /** Completes a line at a prompt, as `completeLine` does. */
  complete(
    line: string,
    before: readonly string[],
    root?: string,
  ): Promise<readonly [readonly string[], string]>;
}

/** A screen needs a terminal that sends keys and can move its cursor. Screen readers need lines. */
export function canOpenScreen({ terminal }: Context): boolean {
  const { stdin, stdout, env } = process;
  const isTerminal = stdin.isTTY && stdout.isTTY && env['TERM'] !== 'dumb';
  return terminal.allowsScreen && isTerminal && env['INK_SCREEN_READER'] !== 'true';
}

/** Call it before the code of a screen is imported. */
export function prepareScreen(context: Context): ScreenIo {
  const { stdin, stdout, env } = process;
  const { app, output, onScreenOpen } = context.terminal;
  context.progress('');
  // React reads this when it is loaded, and is several times slower without it.
  env['NODE_ENV'] = 'production';
  return {
    stdin,
    stdout,
    colour: wantsColour(stdout, env),
    hasMotion: !/^(?:off|0|no|false)$/i.test(env['REPLAB_MOTION'] ?? ''),
    called: output.calledAs?.() ?? 'replab',
    signal: context.signal,
    onOpen: onScreenOpen,
    complete: (line, before, root) => completeLine(app.commands, line, before, root),
  };
}
