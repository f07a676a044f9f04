import { ReplabError, describeError } from '../../cluster/control/errors/errors.ts';
import type { Application } from './application.ts';
import { parseWords } from './parse.ts';
import { route } from './route.ts';

/** Says in sentences why a command line is not valid; null if it is valid. Runs nothing. */
export async function explainInvalidLine(app: Application, words: readonly string[]): Promise<string | null> {
  try {
    const asked = route(app, words);
    if (asked.kind === 'command') parseWords(await app.commands[asked.name]!.load(), asked.words);
    return null;
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'usage') return describeError(error).what;
    throw error;
  }
}
