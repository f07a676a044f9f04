import { Command as Parser, CommanderError, Option as Flag } from 'commander';
import type { AnyInput, Command } from './command.ts';
import { UsageError } from './params.ts';
import { ReplabError, usageError } from '../../cluster/control/errors/errors.ts';
import { closestWord, didYouMean } from '../../lib/closest-word.ts';
import { meantByExtra, meantByValue, meantOption } from './meant.ts';
import { globalsOfCommand, type GlobalName } from './global-options.ts';
import { explainPastedOption, explainPastedSplit } from './pasted-words.ts';
import { respellLine } from './respell-line.ts';
import { capitalize } from '../../lib/text.ts';

export interface ParsedCommand {
  readonly input: AnyInput;
  /** The words in their canonical spelling. */
  readonly words: readonly string[];
  /** The texts that the user gave for each option of the command. */
  readonly given: Readonly<Record<string, readonly string[]>>;
  /** The values as text. Options that were not given are absent, and flags are `''`. */
  readonly globals: Readonly<Partial<Record<GlobalName, string>>>;
  readonly warnings: readonly string[];
}

/** Parses the words after the command's name. Throws ReplabError `usage`, which says what was expected. */
export function parseWords(command: Command, words: readonly string[]): ParsedCommand {
  const parsed = tryParse(command, words);
  const options = [...optionsOf(command), ...shortOptionsOf(command)];
  if (!(parsed instanceof ReplabError)) {
    // A list takes any number of words, so `del x –at n1` would parse, and delete the key n1.
    const takesList = 'keys' in command.args || 'urls' in command.args;
    const swallowed = takesList ? explainPastedOption(words, options) : null;
    if (swallowed === null) return parsed;
    throw usageError(command.name, `${swallowed} To keep it as it is, put -- before it.`);
  }
  // Any other guess would build on the pasted character.
  const pasted =
    explainPastedOption(words, options) ??
    explainPastedSplit(
      [command.name, ...words],
      ([, ...meant]) => !(tryParse(command, meant) instanceof ReplabError),
    );
  throw pasted === null ? parsed : usageError(command.name, pasted);
}

function tryParse(command: Command, words: readonly string[]): ParsedCommand | ReplabError {
  try {
    return parseCanonical(command, respellLine(command, words));
  } catch (error) {
    if (error instanceof ReplabError) return error;
    throw error;
  }
}

function parseCanonical(command: Command, words: readonly string[]): ParsedCommand {
  const parser = new Parser(command.name)
    .exitOverride()
    .configureOutput({ writeErr: () => {}, writeOut: () => {} })
    .helpOption(false)
    .allowExcessArguments(false)
    .passThroughOptions(Object.values(command.args).some(({ verbatim }) => verbatim));
  for (const arg of Object.values(command.args)) {
    const name = arg.several ? `${arg.placeholder}...` : arg.placeholder;
    parser.argument(arg.required ? `<${name}>` : `[${name}]`);
  }
  for (const [name, { placeholder, short, repeats }] of Object.entries(command.options)) {
    const flag = flagOf(name, placeholder, short);
    parser.addOption(repeats ? flag.argParser(appendValue) : flag);
  }
  for (const [name, { placeholder, short }] of globalsOfCommand(command)) {
    parser.addOption(flagOf(name, placeholder, short));
  }
  const listWarnings = watchRepeats(command, parser);
  try {
    parser.parse(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const message = describeMistake(command, error, parser.args);
    // After a list of the words to choose from, the usage says nothing new.
    const hasChoices = error.code === 'commander.missingArgument' && /(, [\w-]+){3}/.test(message);
    throw new ReplabError('usage', { command: command.name, message, isMalformed: !hasChoices });
  }
  const input = inputOf(command, parser);
  const given = Object.fromEntries(Object.keys(command.options).map((name) => [name, givenOf(parser, name)]));
  return { input, words, given, globals: globalsOf(command, parser), warnings: listWarnings() };
}

/** The result lists a warning for each option with `repeatAdvice` that has got different values. */
function watchRepeats({ options }: Command, parser: Parser): () => readonly string[] {
  const watched = Object.entries(options).flatMap(([name, { repeatAdvice }]) =>
    repeatAdvice === undefined ? [] : { name, repeatAdvice, values: new Set<string>() },
  );
  for (const { name, values } of watched) parser.on(`option:${name}`, (value: string) => values.add(value));
  return () =>
    watched
      .filter(({ values }) => values.size > 1)
      .map(({ name, repeatAdvice }) => {
        const last = givenOf(parser, name)[0]!;
        // An address may have a password or a token in any of its parts.
        return `Only the last --${name} counts${/[:=]/.test(last) ? '' : `: ${last}`}. ${repeatAdvice}`;
      });
}

function appendValue(value: string, values: string[] = []): string[] {
  values.push(value);
  return values;
}

function flagOf(name: string, placeholder: string | null, short: string | null = null): Flag {
  const long = placeholder === null ? `--${name}` : `--${name} <${placeholder}>`;
  return new Flag(short === null ? long : `-${short}, ${long}`);
}

function inputOf(command: Command, parser: Parser): AnyInput {
  const args = Object.entries(command.args).map(([name, arg], i) => {
    const given = parser.processedArgs[i] as string | readonly string[] | undefined;
    const words = given === undefined ? [] : typeof given === 'string' ? [given] : given;
    if (words.includes('') && arg.mayBeEmpty !== true) throw emptyValueError(command.name, arg.placeholder);
    return [
      name,
      parseValue(command.name, arg.placeholder, words.join(' '), () => arg.parse(words)),
    ] as const;
  });
  const options = Object.entries(command.options).map(([name, option]) => {
    const given = givenOf(parser, name);
    const parse = (text?: string): unknown =>
      parseValue(command.name, `--${name}`, text ?? '', () => option.parse(text));
    return [name, option.repeats ? given.flatMap(parse) : parse(given[0])] as const;
  });
  return { args: fromEntries(args), options: fromEntries(options) };
}

function fromEntries(entries: readonly (readonly [string, unknown])[]): Readonly<Record<string, unknown>> {
  return Object.fromEntries(entries) as Record<string, unknown>;
}

function parseValue(command: string, what: string, given: string, parse: () => unknown): unknown {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const meant = didYouMean(error.meant ?? closestWord(given, error.words));
    throw usageError(command, `${what} is ${JSON.stringify(given)}; expected ${error.message}.${meant}`);
  }
}

function globalsOf(command: Command, parser: Parser): ParsedCommand['globals'] {
  const given = globalsOfCommand(command).flatMap(([name]) => {
    const [value] = givenOf(parser, name);
    return value === undefined ? [] : [[name, value]];
  });
  return Object.fromEntries(given) as ParsedCommand['globals'];
}

function givenOf(parser: Parser, name: string): readonly string[] {
  const flag = new Flag(`--${name}`);
  const value = parser.opts<Record<string, string | string[] | boolean | undefined>>()[flag.attributeName()];
  // `--strict` and `--no-strict` share one value, so only the last of them counts as given.
  if (typeof value === 'boolean') return value === flag.negate ? [] : [''];
  const texts = [value ?? []].flat();
  if (texts.includes(''))
    throw emptyValueError(parser.name(), `--${name}`, ' To go without it, leave the option out.');
  return texts;
}

/** `down -c "$NAME"` must not take down another cluster because NAME is not set. */
function emptyValueError(command: string, what: string, hint = ''): ReplabError {
  return usageError(command, `${what} is empty. Perhaps a variable in your script is not set.${hint}`);
}

/** Translates an error of commander, and adds a guess at what was meant. */
function describeMistake(
  command: Command,
  { code, message }: CommanderError,
  given: readonly string[],
): string {
  const [, named = ''] = /'([^']*)'/.exec(message) ?? [];
  switch (code) {
    case 'commander.missingArgument': {
      const arg = Object.values(command.args).find(({ placeholder }) => named.startsWith(placeholder));
      const { placeholder = named, summary = '' } = arg ?? {};
      // A summary of one word, such as "text", says no more than the name.
      return `${placeholder} is missing${summary.includes(' ') ? `: ${summary}` : ''}.`;
    }
    case 'commander.excessArguments': {
      const takes = Object.values(command.args).map(({ placeholder }) => placeholder);
      const words = given.join(', ');
      if (takes[0] === 'STATEMENTS') return `Put all of the SQL in one pair of quotes; you gave: ${words}.`;
      if (takes[0] === 'EXPRESSION')
        return `Put the whole expression in single quotes, as in \`expect 'last.value = "1"'\`; you gave: ${words}.`;
      const what = takes.length === 0 ? 'no arguments' : `only ${takes.join(' and ')}`;
      return `${command.name} takes ${what}; you gave: ${words}.${didYouMean(meantByExtra(command, given))}`;
    }
    case 'commander.optionMissingArgument': {
      const [, flag = named, value = 'a value'] = /(--[a-z-]+) <([^>]+)>/.exec(named) ?? [];
      return `${flag} needs a value: ${value}.`;
    }
    case 'commander.unknownOption':
      return (
        command.refusedOptions?.get(named.split('=')[0]!) ??
        `There is no option ${named}.${didYouMean(meantOption(named, optionsOf(command)) ?? meantByValue(command, named, given))}`
      );
    default:
      return sentence(message);
  }
}

function optionsOf(command: Command): readonly string[] {
  const globals = globalsOfCommand(command).map(([name]) => name);
  return [...Object.keys(command.options), ...globals, 'help'].map((name) => `--${name}`);
}

function shortOptionsOf(command: Command): readonly string[] {
  const all = [...Object.entries(command.options), ...globalsOfCommand(command)];
  return ['-h', ...all.flatMap(([, { short }]) => (typeof short === 'string' ? [`-${short}`] : []))];
}

/** `error: something` as a sentence. */
function sentence(message: string): string {
  const text = message.replace(/^error: /, '').replaceAll('\n', ' ');
  const said = capitalize(text);
  return /[.)]$/.test(said) ? said : `${said}.`;
}
