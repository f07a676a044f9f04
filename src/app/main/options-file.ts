/** Turns replab.yaml into words of a command line, so that the file and the flags have one parser. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { describeError, ReplabError, usageError } from '../../cluster/control/errors/errors.ts';
import { closestWord, didYouMean } from '../../lib/closest-word.ts';
import { addFolder } from '../../lib/shell-words.ts';
import { findSpelled } from '../../lib/spelling.ts';
import { hidePasswords } from '../../lib/url-password.ts';
import type { Command } from '../cli/command.ts';
import type { UsedOptionsFile } from '../cli/application.ts';
import { testingCommands } from '../testing/commands/commands.ts';
import { resolveOptionPath } from '../commands/shared/mode-options.ts';
import { listPresetSettings } from '../commands/shared/presets.ts';
import { commandKeys, isProgramCommand, programCommands } from '../commands/shared/program-commands.ts';
import { respellAs } from '../cli/spellings.ts';
import { parseWords, type ParsedCommand } from '../cli/parse.ts';
import { mistakeInFile, readFileEntries, type FileEntry } from './options-yaml.ts';

const programKeys = Object.values(commandKeys);

/** Throws `usage`, with the line of the mistake. */
export async function applyOptionsFile(
  command: Command,
  typed: ParsedCommand,
  path: string,
): Promise<UsedOptionsFile> {
  // One file serves several commands, and each leaves out the options that it lacks.
  const owners = await Promise.all(programCommands.map((name) => testingCommands[name]!.load()));
  const options = Object.fromEntries(owners.toReversed().flatMap((one) => Object.entries(one.options)));
  const run = { ...owners[0]!, options };
  const all = readFileEntries(path).map((entry) => checkEntry(run, [command, ...owners], path, entry));
  const singles = all.filter(({ name }) => !run.options[name]?.repeats);
  const twice = singles.find(({ name }, at) => singles.findIndex((one) => one.name === name) < at);
  if (twice !== undefined) {
    const advice = run.options[twice.name]?.repeatAdvice ?? '';
    throw mistakeInFile(path, twice.line, `${twice.name} takes only one value. ${advice}`.trimEnd());
  }
  const taken = all.filter((entry) => entry.takers.includes(command) && !isOverridden(run, entry, typed));
  const replaced = listReplaced(command, taken, typed);
  const used = taken.filter(({ name }) => !replaced.includes(name));
  const unchosen = used.find(({ name, value }) => name === 'engine' && value === '');
  if (unchosen !== undefined)
    throw mistakeInFile(
      path,
      unchosen.line,
      'engine has no value. Name the database of your project, as in `engine: postgres`. `replab engines` lists the choices. To drill another database, fill in `upstream`.',
    );
  const names = [...new Set(used.map(({ name }) => name))];
  const program = used.find(({ name }) => programKeys.includes(name));
  if (program !== undefined && typed.words.at(-1) === '--')
    throw usageError(
      command.name,
      `The command after -- is empty. Perhaps a variable in your script is not set. To use \`${program.name}:\` in ${path}, leave out the --.`,
    );
  const ignoresSecondStore = all.some(
    ({ name, value, takers }) =>
      name === 'with' && value !== 'none' && (!takers.includes(command) || replaced.includes(name)),
  );
  return {
    path,
    parsed: parseWords(command, [...used.flatMap(({ words }) => words), ...typed.words]),
    command: program?.value,
    sentence: names.length === 0 ? '' : `replab takes these options from ${path}: ${names.join(', ')}.`,
    ignoresSecondStore,
    warnings: ignoresSecondStore
      ? [
          `\`${command.name}\` ignores \`with\` in ${path}, so it does not set REDIS_URL. See \`replab help two-stores\`.`,
        ]
      : [],
    locate: (error) =>
      locateError(
        error,
        path,
        used.filter(({ name }) => !programKeys.includes(name)),
      ),
  };
}

/** The keys that give way to another option, as `engine` does to `upstream`. */
function listReplaced(
  command: Command,
  taken: readonly FileEntry[],
  { given }: ParsedCommand,
): readonly string[] {
  return Object.entries(command.options).flatMap(([name, { replaces = [] }]) => {
    const value = given[name]?.[0] ?? taken.find((entry) => entry.name === name)?.value ?? 'none';
    return value === 'none' ? [] : replaces;
  });
}

interface CheckedEntry extends FileEntry {
  readonly words: readonly string[];
  /** The commands that take this value. The values of `only` differ between a sweep and a drill. */
  readonly takers: readonly Command[];
}

function checkEntry(run: Command, readers: readonly Command[], path: string, entry: FileEntry): CheckedEntry {
  const refuse = (message: string): ReplabError =>
    mistakeInFile(path, entry.line, hidePasswords(message, { sources: [entry.value] }));
  const known = [...Object.keys(run.options), ...programKeys].filter((one) => one !== 'file');
  const name = findSpelled(entry.name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '-'), known);
  if (name === null)
    throw mistakeInFile(
      path,
      entry.nameLine,
      `There is no option ${JSON.stringify(entry.name)}.${didYouMean(closestWord(entry.name, known)) || ' The file takes `probe`, `test`, and the options of `replab run`, `replab drill` and `replab sweep`.'}`,
    );
  if (programKeys.includes(name)) return checkCommandEntry(readers, path, { ...entry, name });
  const having = readers.filter(
    ({ options }) => Object.hasOwn(options, name) && !options[name]!.isCommandLineOnly,
  );
  // `init` leaves the engine empty if it cannot tell, and a flag may still choose one.
  if (entry.value === '' && name === 'engine') return { ...entry, name, takers: having, words: [] };
  // `init` also leaves `env` empty if all its entries are guesses.
  if (entry.value === '' && name === 'env') return { ...entry, name, takers: [], words: [] };
  if (entry.value === '') throw refuse(`${name} has no value.`);
  if (run.options[name]!.placeholder === null) {
    const state = respellAs(entry.value, ['on', 'off']);
    if (state !== 'on' && state !== 'off')
      throw refuse(`${name} is ${JSON.stringify(entry.value)}; expected true or false.`);
    if (name === 'accept' && state === 'on')
      throw refuse(
        'With `accept` in this file, no finding would ever fail. Give --accept on the command line.',
      );
    const offWords = Object.hasOwn(run.options, `no-${name}`) ? [`--no-${name}`] : [];
    return { ...entry, name, takers: having, words: state === 'on' ? [`--${name}`] : offWords };
  }
  const words = [`--${name}=${anchorValue(run, name, entry.value, dirname(path))}`];
  // The commands share most options, and a list can have thousands of values.
  const owners = new Map(having.map((one) => [one.options[name], one]));
  const found = new Map([...owners].map(([option, one]) => [option, findMistake(one, name, words)]));
  const mistakes = having.map((one) => found.get(one.options[name]));
  if (!mistakes.includes(null)) throw refuse(mistakes[0]!);
  return { ...entry, name, words, takers: having.filter((_, at) => mistakes[at] === null) };
}

/** Refuses values that could pass without running the user's command: a blank one, a map (`NAME=VALUE`), or joined lines. */
function checkCommandEntry(readers: readonly Command[], path: string, entry: FileEntry): CheckedEntry {
  const { name, value, line, isVerbatim } = entry;
  if (!isVerbatim)
    throw mistakeInFile(
      path,
      line,
      `YAML does not read the value of ${name} as a shell command. Write \`${name}: |\`, and indent the command on the next lines.`,
    );
  if (/^\s*$/.test(value.replaceAll(/#.*/g, ''))) throw mistakeInFile(path, line, `${name} has no value.`);
  const folder = resolve(dirname(path));
  return {
    ...entry,
    value: folder === resolve('.') ? value : addFolder(folder, value),
    words: [],
    takers: readers.filter((reader) => isProgramCommand(reader.name) && commandKeys[reader.name] === name),
  };
}

function findMistake(command: Command, name: string, words: readonly string[]): string | null {
  try {
    parseWords({ ...command, args: {}, options: { [name]: command.options[name]! } }, words);
    return null;
  } catch (error) {
    if (error instanceof ReplabError) return describeError(error).what;
    throw error;
  }
}

/** Paths and commands begin in the folder of the file, so that it works from any folder. */
function anchorValue(run: Command, name: string, value: string, folder: string): string {
  if (resolve(folder) === resolve('.') || (['accepted', 'serve'].includes(name) && value === 'none'))
    return value;
  const { placeholder, completes } = run.options[name]!;
  if (placeholder === 'COMMAND') return addFolder(resolve(folder), value);
  const isPath =
    completes?.kind === 'files' || (placeholder!.includes('FILE') && existsSync(join(folder, value)));
  return isPath && !isAbsolute(value) ? join(folder, value) : resolveOptionPath(value, folder);
}

/** A flag replaces the file's values of its option. In a list of `NAME=VALUE`, it replaces only that name. */
function isOverridden(run: Command, { name, value }: FileEntry, { given, input }: ParsedCommand): boolean {
  if (programKeys.includes(name)) return (input.args['command'] as readonly string[]).length > 0;
  if (run.options[name]!.addsToFile) return false;
  const flags = given[name] ?? [];
  if (run.options[name]!.repeats && run.options[name]!.placeholder!.includes('='))
    return flags.some((flag) => flag.split('=')[0] === value.split('=')[0]);
  return flags.length > 0 || listPresetSettings(given['preset']?.[0]).includes(name);
}

function locateError(error: ReplabError, path: string, used: readonly FileEntry[]): ReplabError {
  if (error.code === 'usage') {
    const { what } = describeError(error);
    const entry = findBlamed(used, what);
    return entry === undefined ? error : mistakeInFile(path, entry.line, what);
  }
  if (error.code !== 'kept-differs' && error.code !== 'port-taken') return error;
  const entry = used.find(({ name }) => name === (error.code === 'port-taken' ? 'port' : error.facts.field));
  return entry === undefined
    ? error
    : new ReplabError(error.code, { ...error.given, origin: `${path}, line ${entry.line}` });
}

/**
 * The entry whose flag a message names first; else the one whose value it names last, such as a path or a mode. It looks only
 * for the user's own words, so the code that refuses a value may word its message freely, and need not know about the file.
 */
function findBlamed(used: readonly FileEntry[], message: string): FileEntry | undefined {
  const [, flag] = /--([a-z-]+)/.exec(message) ?? [];
  const find = ({ value }: FileEntry): number => message.indexOf(value.split('=')[0]!);
  const ofFlag = used.filter(({ name }) => name === flag);
  if (flag !== undefined) return ofFlag.find((entry) => find(entry) >= 0) ?? ofFlag[0];
  const named = used.filter((entry) => entry.value.length > 2 && find(entry) >= 0);
  return named.toSorted((a, b) => find(b) - find(a))[0];
}
