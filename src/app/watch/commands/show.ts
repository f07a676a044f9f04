import type { WatchedRun, WatchedCluster } from '../watched.ts';
import { withCommand } from '../../cli/called-as.ts';
import { wantsColour, type Output } from '../../cli/output.ts';
import { trustColours } from '../../cli/guard.ts';

export interface ShowOptions {
  readonly output: Output;
  readonly signal: AbortSignal;
  /** Called with a function that closes the screen, once it is open. */
  onOpen(close: () => void): void;
  /** Called when the reader asks for the next lab at the end of one. */
  onGoOn?(): void;
}

/** Loads the code of screens and shows one. False if the result has to be printed as lines. */
export async function show(
  result: WatchedCluster | WatchedRun,
  { output, signal, onOpen }: ShowOptions,
): Promise<boolean> {
  const { stdin, stdout, env } = process;
  const { plain, once } = result.options;
  if (plain || (!once && !canShow(env))) return false;
  const colour = wantsColour(stdout, env);
  const called = output.calledAs?.() ?? 'replab';
  if (once) {
    const { frameOnce, replayOnce } = await import('../once.ts');
    const size = {
      columns: sizeOr(stdout.columns, env['COLUMNS'], 80),
      rows: sizeOr(stdout.rows, env['LINES'], 24),
    };
    const io = { colour, called };
    output.out(
      `${trustColours(result.kind === 'replay' ? replayOnce(result, size, io) : await frameOnce(result, size, io))}\n`,
    );
    return true;
  }
  // React reads this when it is loaded, and is several times slower without it.
  env['NODE_ENV'] = 'production';
  const { completeLine: complete } = await import('../../cli/complete/complete-line.ts');
  const io = { stdin, stdout, colour, called, signal, onOpen, complete };
  if (result.kind === 'replay') {
    const { showReplay } = await import('../replay/screen.ts');
    await showReplay(result, io);
    return true;
  }
  const { showScreen } = await import('../screen.ts');
  const { wantsMotion } = await import('../slow-motion.ts');
  const why = await showScreen(result, { ...io, hasMotion: wantsMotion(env) });
  if (!output.quiet) output.err(`${output.style.dim(withCommand(why, called))}\n`);
  return true;
}

/** A screen needs a terminal that sends keys and can move its cursor. Screen readers need lines. */
export function canShow(env: NodeJS.ProcessEnv): boolean {
  const { stdin, stdout } = process;
  return stdin.isTTY && stdout.isTTY && env['TERM'] !== 'dumb' && env['INK_SCREEN_READER'] !== 'true';
}

function sizeOr(known: number | undefined, given: string | undefined, fallback: number): number {
  // A terminal without a size reports 0.
  if (known !== undefined && known > 0) return known;
  return /^[1-9]\d{0,3}$/.test(given ?? '') ? Number(given) : fallback;
}
