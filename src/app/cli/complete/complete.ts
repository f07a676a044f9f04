import type { Arg, Command, Option } from '../command.ts';
import type { CommandTable } from '../application.ts';
import { clusterWords, nodeWords } from '../cluster-words.ts';
import { files, type Candidate, type Completes, type Known } from '../completes.ts';
import { readAllTopics } from '../topics.ts';
import { globalsOfCommand, wordsTaken } from '../global-options.ts';
import { respellCommand } from '../line-names.ts';
import { hasControls } from '../../../lib/controls.ts';

/** The possible completions of the last word of a line. `files`: the caller completes paths itself. */
export type Completion =
  | { readonly kind: 'words'; readonly candidates: readonly Candidate[] }
  | { readonly kind: 'files' };

const nothing: Completion = { kind: 'words', candidates: [] };

/**
 * Completes the last of `words`, a command line without `replab`. The last word may be empty. Loads only the command
 * that the line names, and reads only files.
 */
export async function complete(
  commands: CommandTable,
  words: readonly string[],
  known: Known,
): Promise<Completion> {
  const last = words.at(-1) ?? '';
  const before = words.slice(0, -1);
  const at = commandAt(before);
  const typed = before[at];
  if (typed === undefined) {
    const option = before.at(-1);
    if (option !== undefined && awaitsValue(option, null)) return completeValue(option, null, last, known);
    return last.startsWith('-')
      ? completeOptionName(null, [], last)
      : matchWords(last, commandWords(commands));
  }
  const name = respellCommand(commands, typed);
  if (name === 'help') return matchWords(last, at === before.length - 1 ? helpWords(commands) : []);
  if (!Object.hasOwn(commands, name)) return nothing;
  return await completeArguments(commands, await commands[name]!.load(), before.slice(at + 1), last, known);
}

/** The index of the command's name, or the number of words if the line has none yet. */
function commandAt(words: readonly string[]): number {
  let at = 0;
  for (let taken = 0; at < words.length; at += taken) {
    const known = wordsTaken(words[at]!);
    if (known === null) return at;
    taken = known;
  }
  return words.length;
}

async function completeArguments(
  commands: CommandTable,
  command: Command,
  before: readonly string[],
  last: string,
  known: Known,
): Promise<Completion> {
  const args = Object.values(command.args);
  const given: string[] = [];
  let literal = false;
  let pending: string | null = null;
  let count = 0;
  for (const [i, word] of before.entries()) {
    const arg = args[Math.min(count, args.length - 1)];
    if (pending !== null) pending = null;
    else if (word === '--' && !literal && arg?.completes?.kind !== 'command-line') literal = true;
    else if (!literal && word.startsWith('-') && word !== '-' && word !== '--') {
      given.push(word);
      if (!word.includes('=') && awaitsValue(word, command)) pending = word;
    } else if (count > 0 && arg?.completes?.kind === 'command-line') {
      const inner = before.slice(word === '--' ? i + 1 : i);
      return await complete(commands, [...inner, last], known);
    } else count += 1;
  }
  if (pending !== null) return completeValue(pending, command, last, known);
  const arg = args[Math.min(count, args.length - 1)];
  if (!literal && last.startsWith('-')) return completeOption(command, given, last, known);
  if (arg === undefined || (count >= args.length && !arg.several)) return nothing;
  if (arg.completes?.kind === 'command-line') return await complete(commands, [last], known);
  const completion = completeAs(completesOf(arg), last, known, before);
  return completion.kind === 'files' ? completion : removeGiven(completion.candidates, before);
}

/** Arguments named NODE, FILE or PATH are completed as such, unless they declare something else. */
function completesOf({
  completes,
  placeholder,
}: Pick<Arg<unknown> | Option<unknown>, 'completes' | 'placeholder'>): Completes | undefined {
  if (completes !== undefined || placeholder === null) return completes;
  return { NODE: nodeWords, FILE: files, PATH: files }[placeholder];
}

/** Leaves out words that the line already has. */
function removeGiven(candidates: readonly Candidate[], before: readonly string[]): Completion {
  return { kind: 'words', candidates: candidates.filter(({ word }) => !before.includes(word)) };
}

function completeOption(command: Command, given: readonly string[], last: string, known: Known): Completion {
  const equals = last.indexOf('=');
  if (equals < 0) return completeOptionName(command, given, last);
  const completion = completeValue(last.slice(0, equals), command, last.slice(equals + 1), known);
  return addPrefix(completion, last.slice(0, equals + 1));
}

function completeValue(option: string, command: Command | null, last: string, known: Known): Completion {
  const name = option.replace(/^--?/, '');
  if (option === '-c' || name === 'cluster') return completeAs(clusterWords, last, known);
  const own = findOwnOption(option, command);
  return completeAs(own === undefined ? undefined : completesOf(own), last, known);
}

function awaitsValue(option: string, command: Command | null): boolean {
  const own = findOwnOption(option, command);
  return own === undefined ? wordsTaken(option) === 2 : own.placeholder !== null;
}

function findOwnOption(word: string, command: Command | null): Option<unknown> | undefined {
  const options = Object.entries(command?.options ?? {});
  return options.find(
    ([name, { short }]) => word === `--${name}` || (short !== undefined && word === `-${short}`),
  )?.[1];
}

function completeOptionName(command: Command | null, given: readonly string[], last: string): Completion {
  const { options = {} } = command ?? {};
  const named = [...Object.entries(options), ...globalsOfCommand({ options })].map(([name, { summary }]) => ({
    word: `--${name}`,
    means: summary,
  }));
  const all = [...named, { word: '--help', means: 'this help' }];
  return matchWords(
    last,
    all.filter(({ word }) => !given.includes(word)),
  );
}

function completeAs(
  completes: Completes | undefined,
  last: string,
  known: Known,
  before: readonly string[] = [],
): Completion {
  if (completes === undefined || completes.kind === 'command-line') return nothing;
  if (completes.kind === 'files') return completes;
  const after =
    Math.max(...[...completes.separators].map((separator) => last.lastIndexOf(separator)), -1) + 1;
  // The selector `@region:NAME` contains a separator itself.
  const cut = last.slice(0, after).endsWith('@region:') ? after - '@region:'.length : after;
  const taken = last.slice(0, cut).split(/[,/:]/);
  const alone = cut === 0 ? (completes.alone ?? []) : [];
  const words = [...completes.words(known, before), ...alone].filter(({ word }) => !taken.includes(word));
  return addPrefix(matchWords(last.slice(cut), words), last.slice(0, cut));
}

function matchWords(typed: string, candidates: readonly Candidate[]): Completion {
  return {
    kind: 'words',
    candidates: candidates.filter(
      ({ word }) => word.startsWith(typed) && !hasControls(word) && !(word === typed && /[=:]$/.test(word)),
    ),
  };
}

function addPrefix(completion: Completion, prefix: string): Completion {
  if (completion.kind === 'files' || prefix === '') return completion;
  return {
    kind: 'words',
    candidates: completion.candidates.map(({ word, means = '' }) => ({ word: prefix + word, means })),
  };
}

function commandWords(commands: CommandTable): readonly Candidate[] {
  return [...Object.keys(commands), 'help'].map((word) => ({ word }));
}

function helpWords(commands: CommandTable): readonly Candidate[] {
  const topics = readAllTopics().map(({ name, summary }) => ({ word: name, means: summary }));
  return [...Object.keys(commands).map((word) => ({ word })), ...topics];
}
