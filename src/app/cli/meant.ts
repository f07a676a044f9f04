import type { Command } from './command.ts';
import type { Application } from './application.ts';
import { parseDuration } from '../../lib/duration.ts';
import { closestWord } from '../../lib/closest-word.ts';
import { quoteWord } from '../../lib/shell-words.ts';

/** The command, or the word of `others`, that the user most likely meant. */
export function meantCommand(app: Application, typed: string, others: readonly string[] = []): string | null {
  return app.findSynonym(typed) ?? closestWord(typed, [...Object.keys(app.commands), ...others]);
}

/** Options that choose the node of a command: a read has the first, a write the second. */
const nodeOptions: readonly string[] = ['--read', '--at', '--on', '--node', '--from', '--to'];

/** Guesses which option was meant. `-f` is most likely the option that begins with f. */
export function meantOption(typed: string, options: readonly string[]): string | null {
  const nodeOption = nodeOptions.includes(typed)
    ? nodeOptions.find((option) => options.includes(option))
    : undefined;
  if (nodeOption !== undefined) return nodeOption;
  const [, letter] = /^-([a-z])$/.exec(typed) ?? [];
  if (letter === undefined) return closestWord(typed, options);
  return options.find((option) => option.startsWith(`--${letter}`)) ?? null;
}

/** Guesses what an unknown option means if it is a setting of `set`, or the value of another option. */
export function meantByValue(command: Command, typed: string, words: readonly string[]): string | null {
  const [name = '', value = words[words.indexOf(typed) + 1]] = typed.replace(/^--/, '').split('=');
  const isSetting =
    command.name === 'set' && typed.startsWith('--') && value !== undefined && !value.includes('=');
  return findOptionFor(command, name) ?? (isSetting ? `${name}=${value}` : null);
}

/** The option that has this word as a value, with the word: `--preset consensus`. */
function findOptionFor({ options }: Command, word: string): string | null {
  const named = Object.entries(options).find(
    ([, { completes }]) => completes?.kind === 'words' && completes.fixed?.includes(word) === true,
  );
  return named === undefined ? null : `--${named[0]} ${word}`;
}

/** The sign that joins the words of one argument, by its placeholder. */
const separators: Readonly<Record<string, string>> = { 'FROM:TO': ':', GROUPS: '/' };

/**
 * Guesses what the user meant by too many arguments: an option without its name, or one argument typed as several.
 */
export function meantByExtra(command: Command, given: readonly string[]): string | null {
  const { args, options } = command;
  const takes = Object.values(args).map(({ placeholder }) => placeholder);
  const last = takes.at(-1) ?? '';
  const [extra, ...more] = given.slice(takes.length) as [string, ...string[]];
  if (Object.hasOwn(separators, last)) return given.join(separators[last]);
  const isOne = more.length === 0;
  if (isOne && /^n\d+$/i.test(extra)) {
    const option = ['read', 'at', 'node', 'to'].find((name) => Object.hasOwn(options, name));
    return option === undefined ? null : `--${option} ${extra}`;
  }
  if (isOne && Object.hasOwn(options, 'offset') && parseDuration(extra) !== null) return `--offset ${extra}`;
  if (isOne && Object.hasOwn(options, 'nth'))
    return /^\d+$/.test(extra) ? `--nth ${extra}` : `--match ${quoteWord(extra)}`;
  if (last === 'VALUE') return quoteWord(given.slice(takes.length - 1).join(' '));
  if (!isOne || takes.length > 0) return null;
  const named = findOptionFor(command, extra.toLowerCase());
  if (named !== null) return named;
  if (command.name === 'failover' && /^(?:manual|naive|quorum)$/.test(extra)) return `set failover=${extra}`;
  if (command.name === 'lost' && /^l\d+$/.test(extra)) return `check ${extra}`;
  if (/^\d+$/.test(extra)) return Object.hasOwn(options, 'nodes') ? `--nodes ${extra}` : null;
  return /^[a-z0-9][a-z0-9._-]*$/.test(extra) ? `-c ${extra}` : null;
}
