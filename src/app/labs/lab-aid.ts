import type { LabAid } from './aid.ts';
import { textWidth } from '../../lib/fold.ts';
import { type Output, wantsColour } from '../cli/output.ts';
import { trustColours } from '../cli/guard.ts';
import { readable } from '../cli/readable.ts';
import { createProgress } from '../cli/progress.ts';
import { readPromptedLines, readTypedLines } from '../cli/typed-lines.ts';
import { commands } from '../commands/commands.ts';
import { ReplabError, describeError } from '../../cluster/control/errors/errors.ts';
import { parseWords } from '../cli/parse.ts';
import { route } from '../cli/route.ts';

/** The parts of this process that labs use. */
export function labAid(
  signal: AbortSignal,
  { calledAs, err, quiet }: Pick<Output, 'calledAs' | 'err' | 'quiet'>,
): LabAid {
  // `columns` is undefined without a terminal, and 0 on a terminal without a size.
  const columns = (process.stdout.columns as number | undefined) ?? 0;
  const width = textWidth(columns);
  return {
    lineFault,
    warn: (text) => void (quiet || err(`${text}\n`)),
    typed: (prompt) =>
      prompt !== undefined && process.stdin.isTTY
        ? readPromptedLines(process.stdin, process.stdout, prompt, signal)
        : readTypedLines(process.stdin, signal),
    progress: () => createProgress(process.stderr, !quiet),
    self: [process.execPath, process.argv[1]!],
    // In `replab shell` the word `replab` is optional, but the user may type these hints after the shell has ended.
    called: calledAs?.() || 'replab',
    calledElsewhere: calledAs?.('in another terminal') ?? 'replab',
    columns: columns > 0 ? columns : null,
    rows: process.stdout.rows || null,
    isInteractive: process.stdout.isTTY && process.stdin.isTTY && process.env['CI'] !== 'true',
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

/** Says in sentences why a command line is not valid; null if it is valid. Runs nothing. */
async function lineFault(words: readonly string[]): Promise<string | null> {
  try {
    const asked = route(words);
    if (asked.kind === 'command') parseWords(await commands[asked.name].load(), asked.words);
    return null;
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'usage') return describeError(error).what;
    throw error;
  }
}
