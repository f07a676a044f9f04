/**
 * A *story* is a script that `compare` plays once for each setting. The setting goes into its `up` or its `load`, and the lines
 * that start and stop the clients are added if the script has none. With `sync=1`:
 *
 *     up --sync 0        up --sync 1
 *                        load shop --background --rate 30/s --within 1s --heal
 *     kill n1       →    kill n1
 *     sleep 3s           sleep 3s
 *                        load stop
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import type { Command } from '../../cli/command.ts';
import { parseWords } from '../../cli/parse.ts';
import { loadCommand } from '../../commands/checks/load.ts';
import { upCommand } from '../../commands/clusters/up.ts';
import { openEach, openLab } from '../catalogue.ts';
import { blocksOf, type CommandLine, type Lab } from '../lab.ts';
import { checkEach, type LineFault } from '../parse/check-lines.ts';
import { mistake } from '../parse/mistake.ts';
import { locateFiles } from '../run/lab-run.ts';
import type { Settings } from './settings.ts';

export interface Story {
  readonly lab: Lab;
  /** What happens, in one sentence: the comment at the top of the script, or else its commands. */
  readonly sentence: string;
  /** With the lines that were added. `up` and `load` are among them. */
  readonly commands: readonly CommandLine[];
  readonly up: CommandLine;
  readonly load: CommandLine;
}

/** The short timeout frees a client that hangs on a dead node. */
const defaultLoad = 'load shop --background --rate 30/s --within 1s';
/** `load stop` starts the nodes again, and waits for them to converge. */
const stopLoad = 'load stop --timeout 5m';

/** Throws `usage` and `bad-lab`. */
export async function openStory(
  file: string,
  names: readonly string[],
  lineFault: LineFault,
): Promise<Story> {
  if (!existsSync(file)) {
    const guess = didYouMean(closestWord(file, names));
    throw usageError('compare', `There is no file ${file}, and the stories are ${names.join(', ')}.${guess}`);
  }
  const { labs, faulty } = await checkEach(
    openEach([resolve(file)], (path) => openLab(null, path)),
    lineFault,
  );
  const [lab] = labs;
  if (lab === undefined) throw faulty[0]!.error;

  const written = blocksOf(lab).flatMap(({ commands }) => commands);
  const [up, secondUp] = written.filter(({ words }) => words[0] === 'up');
  const [ownLoad, secondLoad] = written.filter(
    (line) => !['stop', 'ls', null].includes(findLoadAction(line)),
  );
  if (up === undefined) throw mistake(lab.file, 1, 'A story begins with `up`.');
  const second = secondUp ?? secondLoad;
  if (second !== undefined)
    throw mistake(lab.file, second.line, `A story has only one \`${second.words[0]}\`.`);
  if (ownLoad !== undefined && findLoadAction(ownLoad) !== 'shop')
    throw mistake(
      lab.file,
      ownLoad.line,
      'Only the workload `shop` gives all figures. Write `load shop`, or leave this line out.',
    );

  const load = ownLoad ?? createLine(defaultLoad, up.line);
  const commands = ownLoad === undefined ? written.toSpliced(1, 0, load) : [...written];
  if (load.words.includes('--background') && !commands.some((line) => findLoadAction(line) === 'stop')) {
    const end = commands.at(-1)!.words[0] === 'down' ? commands.length - 1 : commands.length;
    commands.splice(end, 0, createLine(stopLoad, load.line));
  }

  const listed = written.map(({ text }) => `\`${text}\``).join('; ');
  return { lab, sentence: up.comment ?? `The story is ${listed}.`, commands, up, load };
}

/** The workload of a `load`, or `stop` or `ls`; null for another command. */
function findLoadAction({ words }: CommandLine): string | null {
  return words[0] === 'load' ? String(parseWords(loadCommand, words.slice(1)).input.args['what']) : null;
}

function createLine(text: string, line: number): CommandLine {
  return { line, text, words: text.split(' '), negated: false, comment: null };
}

/** The story with these settings, and without the options `dropped` of its `up`. Throws `usage` for a value that does not parse. */
export function applySettings(story: Story, settings: Settings, dropped: readonly string[] = []): Story {
  const { true: ofUp = [], false: ofLoad = [] } = Object.groupBy(
    Object.entries(settings),
    ([name]) => `${Object.hasOwn(upCommand.options, name)}`,
  );
  // A level of the story's clients would hide that of the cluster.
  const hiding = ofUp.map(([name]) => name);
  const up = replaceOptions(story.up, upCommand, ofUp, dropped);
  const load = replaceOptions(story.load, loadCommand, [...ofLoad, ['heal', 'on']], hiding);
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
