import { spawn } from 'node:child_process';
import { delimiter, dirname, join } from 'node:path';
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { makePrivateDir } from '../../../cluster/state/state-dir.ts';
import { splitWords } from '../../../lib/shell-words.ts';
import type { Context } from '../../cli/command.ts';
import type { LabPlayer } from './lab-player.ts';
import { openLabReport } from '../output/lab-report.ts';

/** A program that has not failed by then is taken for a browser that stays open. */
const startMs = 1000;

/**
 * Writes the page of the run so far, opens it, and returns a message for the reader. Each lab has one file, which
 * outlasts the run, so that the browser can load it again.
 */
export async function openPageOfPlayer(
  player: LabPlayer,
  predictions: readonly (number | null)[],
  context: Context,
): Promise<string> {
  const file = join(context.root, '.lab-pages', `${player.lab.name}.html`);
  try {
    makePrivateDir(dirname(file));
    const report = (await openLabReport([file], context))!;
    await player.lendRecording(predictions, report.add);
    if ((await report.write()) === null) return 'There is no run for a page.';
  } catch (error) {
    if (!(error instanceof ReplabError)) throw error;
    const { what, why } = describeError(error);
    return `${what} ${why}`;
  }
  for (const opener of listOpeners()) if (await tryOpener(opener, file)) return `The page is in ${file}`;
  return `No browser has started. The page is in ${file}`;
}

/** By convention, BROWSER is a list of command lines, in which `%s` stands for the file. */
function listOpeners(): readonly string[] {
  const chosen = (process.env['BROWSER'] ?? '').split(delimiter).filter((one) => one.trim() !== '');
  return chosen.length > 0 ? chosen : [process.platform === 'darwin' ? 'open' : 'xdg-open'];
}

function tryOpener(opener: string, file: string): Promise<boolean> {
  const split = splitWords(opener.includes('%s') ? opener : `${opener} %s`);
  const [program, ...args] =
    split.type === 'words' ? split.words.map(({ text }) => text.split('%s').join(file)) : [];
  if (!program) return Promise.resolve(false);
  // The browser must neither write on the screen nor end with the lab.
  const child = spawn(program, args, { stdio: 'ignore', detached: true });
  child.unref();
  return new Promise((resolve) => {
    child.once('error', () => resolve(false)).once('exit', (code) => resolve(code === 0));
    setTimeout(resolve, startMs, true).unref();
  });
}
