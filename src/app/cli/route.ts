import type { Application } from './application.ts';
import { findTopic, type Topic } from './topics.ts';
import { meantCommand } from './meant.ts';
import { didYouMean } from '../../lib/closest-word.ts';
import { usageError } from '../../cluster/control/errors/errors.ts';
import { wordsTaken } from './global-options.ts';
import { respellCommand, respellOption } from './line-names.ts';
import { isUnitOf } from '../../lib/spelling.ts';
import { describePasted, retypePasted } from '../../lib/pasted.ts';

/** The request in a command line, known before any command is loaded. */
export type CommandRoute =
  | { readonly kind: 'welcome' }
  | { readonly kind: 'help'; readonly command: string | null; readonly isFull: boolean }
  | { readonly kind: 'search'; readonly query: string }
  | { readonly kind: 'topic'; readonly topic: Topic }
  | { readonly kind: 'command'; readonly name: string; readonly words: readonly string[] };

const shortHelp: CommandRoute = { kind: 'help', command: null, isFull: false };

/** Throws ReplabError `usage`, with a guess at what was meant. */
export function route(app: Application, argv: readonly string[]): CommandRoute {
  let at = 0;
  for (let taken = 0; at < argv.length; at += taken) {
    const known = wordsTaken(respellOption(argv[at]!));
    if (known === null) break;
    taken = known + (isUnitOf(argv[at + known - 1] ?? '', argv[at + known] ?? '') ? 1 : 0);
  }
  const before = argv.slice(0, at);
  const [typed, ...after] = argv.slice(at);
  const word = typed === undefined ? undefined : respellCommand(app.commands, respellOption(typed));
  if (word === undefined && before.length > 0)
    throw usageError(null, 'The name of the command is missing: there are only options.');
  if (word === undefined) return { kind: 'welcome' };
  if (word === '--help' || word === '-h')
    return helpFor(
      app,
      after.filter((rest) => rest === '--all'),
    );
  if (word === '--version' || word === '-V')
    return { kind: 'command', name: 'version', words: [...before, ...after] };
  if (word === 'help')
    return helpFor(
      app,
      after.map((one) => respellCommand(app.commands, one)),
    );
  const name = nameOf(app, word);
  return asksForHelp(after)
    ? { kind: 'help', command: name, isFull: false }
    : { kind: 'command', name, words: [...before, ...after] };
}

function helpFor(app: Application, typed: readonly string[]): CommandRoute {
  const words = typed.filter((word) => respellOption(word) !== '--all');
  if (asksForHelp(words) || words.join(' ') === 'help') return shortHelp;
  if (words.length === 0) return { kind: 'help', command: null, isFull: typed.length > 0 };
  const option = words.find((word) => word.startsWith('-'));
  if (option !== undefined)
    throw usageError(null, `\`help\` has no option ${option}. To search for a word, leave out its dashes.`);
  const name = words.join('-');
  if (Object.hasOwn(app.commands, name)) return { kind: 'help', command: name, isFull: true };
  const topic = findTopic(name);
  if (topic !== null) return { kind: 'topic', topic };
  for (const word of words) refusePasted(word);
  return { kind: 'search', query: words.join(' ') };
}

function nameOf(app: Application, word: string): string {
  if (Object.hasOwn(app.commands, word)) return word;
  refusePasted(word);
  if (word.startsWith('-')) {
    const meant = didYouMean(word === '-v' ? '--version' : null);
    throw usageError(null, `There is no option ${word} before the name of a command.${meant}`);
  }
  const meant = findTopic(word) === null ? meantCommand(app, word) : `help ${word}`;
  throw usageError(null, `There is no command ${JSON.stringify(word)}.${didYouMean(meant)}`);
}

function refusePasted(word: string): void {
  const pasted = describePasted(word);
  if (pasted !== null)
    throw usageError(
      null,
      `${pasted}${didYouMean(
        retypePasted(word)
          .replaceAll(/^["']|["']$/g, '')
          .trim() || null,
      )}`,
    );
}

/** Words after `--` are arguments, not options. */
function asksForHelp(words: readonly string[]): boolean {
  const end = words.indexOf('--');
  return words
    .slice(0, end < 0 ? words.length : end)
    .some((word) => respellOption(word) === '--help' || word === '-h');
}
