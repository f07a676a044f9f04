import type { LabAid, TaskScreen } from './aid.ts';
import { textWidth } from '../../lib/fold.ts';
import { wantsColour } from '../cli/output.ts';
import { trustColours } from '../cli/guard.ts';
import { readable } from '../cli/readable.ts';
import { createProgress } from '../cli/progress.ts';
import { readPromptedLines, readTypedLines } from '../cli/typed-lines.ts';
import { explainInvalidLine } from '../cli/check-line.ts';
import type { Context } from '../cli/command.ts';
import { canOpenScreen, prepareScreen } from '../cli/screen-io.ts';

/** The parts of this process that labs use. */
export function labAid(context: Context): LabAid {
  const { signal, terminal } = context;
  const { calledAs, err, quiet } = terminal.output;
  const isInteractive = process.stdout.isTTY && process.stdin.isTTY && process.env['CI'] !== 'true';
  // `columns` is undefined without a terminal, and 0 on a terminal without a size.
  const columns = (process.stdout.columns as number | undefined) ?? 0;
  const width = textWidth(columns);
  return {
    lineFault: (words) => explainInvalidLine(terminal.app, words),
    warn: (text) => void (quiet || err(`${text}\n`)),
    typed: (prompt) =>
      prompt !== undefined && process.stdin.isTTY
        ? readPromptedLines(prompt, signal)
        : readTypedLines(process.stdin, signal),
    progress: () => createProgress(process.stderr, !quiet),
    self: [process.execPath, process.argv[1]!],
    // In `replab shell` the word `replab` is optional, but the user may type these hints after the shell has ended.
    called: calledAs?.() || 'replab',
    calledElsewhere: calledAs?.('in another terminal') ?? 'replab',
    columns: columns > 0 ? columns : null,
    rows: process.stdout.rows || null,
    isInteractive,
    showTasks: isInteractive && canOpenScreen(context) ? (...tasks) => showTasks(context, ...tasks) : null,
    width,
    draw: process.env['INK_SCREEN_READER'] === 'true' ? undefined : drawAsText,
    drawLesson: async (played) => (await import('./screens/lab/lesson.ts')).drawLesson(played),
    readable: (markdown) => readable(markdown, width, wantsColour(process.stdout, process.env)),
  };
}

async function drawAsText(...[now, before]: Parameters<NonNullable<LabAid['draw']>>): Promise<string> {
  const { printPicture } = await import('./screens/lab/print-picture.ts');
  const { stdout, env } = process;
  return trustColours(printPicture(now, before, stdout.columns || 80, wantsColour(stdout, env)));
}

async function showTasks(
  context: Context,
  ...[works, around]: Parameters<TaskScreen>
): ReturnType<TaskScreen> {
  const io = prepareScreen(context);
  const { openTaskScreen } = await import('./screens/task/screen.ts');
  return await openTaskScreen(works, around, io);
}
