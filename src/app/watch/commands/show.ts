import { withCommand } from '../../cli/called-as.ts';
import type { CommandResult, Context } from '../../cli/command.ts';
import { trustColours } from '../../cli/guard.ts';
import { canOpenScreen, prepareScreen } from '../../cli/screen-io.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { WatchedCluster, WatchedRun } from '../watched.ts';

type Watched = WatchedCluster | WatchedRun;

/** Shows a screen until the user leaves it, or one frame with `--once`. Without a terminal, it returns the lines to print. */
export async function show(watched: Watched, context: Context): Promise<CommandResult> {
  const { plain, once } = watched.options;
  const isPossible = once ? context.terminal.allowsScreen : canOpenScreen(context);
  if (plain || !isPossible) return watched.stream();

  await (once ? printFrame(watched, context) : openScreen(watched, context));
  return { kind: 'shown', exit: exitCodes.ok };
}

async function printFrame(watched: Watched, context: Context): Promise<void> {
  const io = prepareScreen(context);
  const { frameOnce, replayOnce } = await import('../once.ts');
  const size = {
    columns: sizeOr(io.stdout.columns, process.env['COLUMNS'], 80),
    rows: sizeOr(io.stdout.rows, process.env['LINES'], 24),
  };
  const frame =
    watched.kind === 'replay' ? replayOnce(watched, size, io) : await frameOnce(watched, size, io);
  context.terminal.output.out(`${trustColours(frame)}\n`);
}

async function openScreen(watched: Watched, context: Context): Promise<void> {
  const io = prepareScreen(context);
  if (watched.kind === 'replay') {
    const { showReplay } = await import('../replay/screen.ts');
    await showReplay(watched, io);
    return;
  }

  const { showScreen } = await import('../screen.ts');
  const why = await showScreen(watched, io);
  const { output } = context.terminal;
  if (!output.quiet) output.err(`${output.style.dim(withCommand(why, io.called))}\n`);
}

function sizeOr(known: number | undefined, given: string | undefined, fallback: number): number {
  // A terminal without a size reports 0.
  if (known !== undefined && known > 0) return known;
  return /^[1-9]\d{0,3}$/.test(given ?? '') ? Number(given) : fallback;
}
