/**
 * Puts the settings of a row into the `up` and the `load` of a story, and reads them back. With `sync=1` and `read=nearest`:
 *
 *     up --sync 0 --nodes 5       →    up --nodes 5 --sync 1
 *     load shop --background           load shop --background --read nearest --heal
 */
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import type { Command } from '../../cli/command.ts';
import { parseWords } from '../../cli/parse.ts';
import { loadCommand } from '../../commands/checks/load.ts';
import { upCommand } from '../../commands/clusters/up.ts';
import type { CommandLine } from '../lab.ts';
import { locateFiles } from '../run/lab-run.ts';
import type { Settings } from './settings.ts';
import type { Story } from './story.ts';

/** The story with these settings, and without the options `dropped` of its `up`. Throws `usage` for a value that does not parse. */
export function applySettings(story: Story, settings: Settings, dropped: readonly string[] = []): Story {
  const { true: ofUp = [], false: ofLoad = [] } = Object.groupBy(
    Object.entries(settings),
    ([name]) => `${Object.hasOwn(upCommand.options, name)}`,
  );
  // `load --r` and `--w` would override those of `up`, so they are removed.
  const overridden = ofUp.map(([name]) => name);
  const up = replaceOptions(story.up, upCommand, ofUp, dropped);
  const load = replaceOptions(story.load, loadCommand, [...ofLoad, ['heal', 'on']], overridden);
  const commands = story.commands.map((line) => (line === story.up ? up : line === story.load ? load : line));
  return { ...story, commands, up, load };
}

function replaceOptions(
  line: CommandLine,
  command: Command,
  settings: readonly (readonly [name: string, value: string])[],
  dropped: readonly string[],
): CommandLine {
  const { given, globals, input } = parseWords(command, line.words.slice(1));
  const isReplaced = (name: string): boolean =>
    dropped.includes(name) || (settings.some(([set]) => set === name) && !command.options[name]?.repeats);
  const kept = [
    ...Object.entries(given),
    ...Object.entries(globals).map(([name, value]) => [name, [value]] as const),
  ]
    .filter(([name]) => !isReplaced(name))
    .flatMap(([name, values]) =>
      values.flatMap((value) => (value === '' ? [`--${name}`] : [`--${name}`, value])),
    );
  const added = settings.flatMap(([name, value]) => formatSetting(command, name, value));

  // The files of a setting are in the current folder, and those of a script beside it.
  const args = Object.values(input.args).filter((arg) => typeof arg === 'string');
  const [, ...located] = locateFiles([command.name, ...added], '.');
  const words = [command.name, ...args, ...kept, ...located];
  return {
    ...line,
    words: [command.name, ...parseWords(command, words.slice(1)).words],
    text: words.map(quoteWord).join(' '),
  };
}

/** A flag takes the values `on` and `off`. */
function formatSetting({ options }: Command, name: string, value: string): readonly string[] {
  if (options[name]!.placeholder !== null) return [`--${name}`, value];
  if (value !== 'on' && value !== 'off')
    throw usageError('compare', `${name} is ${JSON.stringify(value)}; expected on or off.`);
  return value === 'on' ? [`--${name}`] : [];
}

/** The options that the `up` and the `load` of all these stories have, such as `rate=30/s`. */
export function listCommonSettings(stories: readonly Story[]): readonly string[] {
  const [first = [], ...others] = stories.map(({ up, load }) => [
    ...listSettings(up, upCommand),
    ...listSettings(load, loadCommand),
  ]);
  return first.filter((setting) => others.every((other) => other.includes(setting)));
}

function listSettings({ words }: CommandLine, command: Command): readonly string[] {
  return Object.entries(parseWords(command, words.slice(1)).given)
    .filter(([name]) => name !== 'background' && name !== 'heal')
    .flatMap(([name, values]) => values.map((value) => `${name}=${value || 'on'}`));
}
