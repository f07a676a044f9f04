import type { Command, Option } from '../commands/command.ts';
import { commandNames, commands, groups } from '../commands/commands.ts';
import type { Style } from '../../lib/style.ts';
import { readTopics } from './topics.ts';
import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { fold, foldLine } from '../../lib/fold.ts';
import { typedAs } from './called-as.ts';
import { globalsOfCommand, type GlobalOption } from './global-options.ts';
import { usageLine } from './usage-line.ts';
import { groupModeOptions, listModesFor, listWordLimits } from '../commands/mode-help.ts';
import { capitalize } from '../../lib/text.ts';

/** The layout of help: its style, its width, and how command lines begin (see `called-as.ts`). */
export interface HelpLayout {
  readonly style: Style;
  readonly width: number;
  readonly called: string;
}

/** Help for one command, made from what it declares. */
export function commandHelp(command: Command, page: HelpLayout): string {
  const { style, width, called } = page;
  const args = Object.values(command.args);
  const modes = listModesFor(command.name);
  const parts = [
    `${style.bold(typedAs('replab ', called))}${usageLine(command)}\n\n${foldAt(capitalize(`${command.summary}.`), 0, width)}`,
    modes === null ? '' : foldAt(`On the built-in nodes, it needs the mode ${modes.join(' or ')}.`, 0, width),
    ...(command.notes ?? []).map((note) =>
      typedAs(note, called)
        .split('\n')
        .flatMap((line) => foldLine(line, width))
        .join('\n'),
    ),
    section(
      'Arguments',
      args.map(({ placeholder, summary }) => [
        placeholder,
        `${summary}${markModes(`${command.name} ${placeholder}`)}`,
      ]),
      page,
    ),
    ...optionSections(command, page),
    globalSection(page, command),
    examplesSection(command, page),
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

function optionSections(command: Command, page: HelpLayout): readonly string[] {
  const grouped = groupModeOptions(command.takesModeOptions);
  const names = new Set(grouped.flatMap(({ options }) => options.map(({ name }) => name)));
  const ofCommand = markModes(command.name);
  const hasOneMode = listModesFor(command.name)?.length === 1;
  const own = Object.entries(command.options)
    .filter(([name]) => !names.has(name))
    .map(([name, option]) =>
      optionRow(name, option, hasOneMode ? '' : markModes(`--${name}`).replace(ofCommand, '')),
    );
  return [
    section('Options', own, page),
    ...grouped.map(({ title, options, shared }) =>
      section(title, [...shared, ...options.map((one) => optionRow(one.name, one))], page),
    ),
  ];
}

function optionRow(
  name: string,
  option: Omit<Option<unknown>, 'parse'>,
  mark = '',
): readonly [string, string] {
  const { placeholder, summary, fallback } = option;
  const hasDefault = fallback !== null && fallback !== '0ms' && placeholder !== null;
  return [labelOption(name, option), `${summary}${hasDefault ? ` (default ${fallback})` : ''}${mark}`];
}

function markModes(word: string): string {
  const limits = listWordLimits(word);
  const modes = listModesFor(word);
  const marks = modes === null ? limits : [modes.join(', '), ...limits];
  return marks.length === 0 ? '' : ` (${marks.join('; ')})`;
}

/** The lists of commands and topics, by group. */
export async function generalHelp(page: HelpLayout): Promise<string> {
  const { style, width, called } = page;
  const loaded = await Promise.all(
    commandNames.map(async (name) => ({ row: commands[name], command: await commands[name].load() })),
  );
  const lists = Object.entries(groups).map(([group, title]) => {
    const members = loaded.filter(({ row }) => row.group === group);
    return section(
      title,
      members.map(({ command }) => [command.name, command.summary + markModes(command.name)]),
      page,
    );
  });
  const topics = [...Map.groupBy(readTopics(), ({ group }) => group)].map(([group, members]) =>
    section(
      `Topics: ${group.toLowerCase()}`,
      members.map(({ name, summary }) => [name, summary]),
      page,
    ),
  );
  const codes = Object.entries(exitCodes).map(
    ([name, code]) => [String(code), exitWords[name as keyof typeof exitCodes]] as const,
  );
  return [
    foldAt(introduction, 0, width).replace('replab', style.bold('replab')),
    `Usage: ${typedAs('replab COMMAND [arguments] [options]', called)}\n       ${typedAs('replab help COMMAND', called)}\n       ${typedAs('replab help TOPIC', called)}`,
    foldAt('Where a line ends with modes, the built-in nodes run that command only in these.', 0, width),
    ...lists,
    ...topics,
    globalSection(page),
    section('Exit codes', codes, page),
    `${style.bold('Start here')}\n${startHere.map((line) => `  ${typedAs(line, called)}`).join('\n')}`,
  ].join('\n\n');
}

const introduction =
  'replab: a replication lab in your terminal. Real processes, real faults, measured answers.';

const startHere = ['replab lab next', 'replab up', 'replab put x 1', 'replab status'];

const exitWords: Readonly<Record<keyof typeof exitCodes, string>> = {
  ok: 'ok',
  violated: 'false or violated',
  inconclusive: 'not known, or not decided',
  usage: 'the command line is not valid',
  notFound: 'no such cluster or node',
  timeout: 'took too long',
  leftovers: 'processes still run',
  notInstalled: 'a program is not installed',
  refused: 'refused: it did not happen',
  unknown: 'outcome unknown: it may have happened',
  wrongAnswer: 'an answer to an exercise is wrong or missing',
  internal: 'a bug in replab',
  interrupted: 'interrupted',
  terminated: 'terminated',
};

function globalSection(page: HelpLayout, command: Pick<Command, 'options'> = { options: {} }): string {
  const rows = globalsOfCommand(command).map(([name, one]) => [labelOption(name, one), one.summary] as const);
  return section('Options of every command', [...rows, ['-h, --help', 'this help']], page);
}

function examplesSection({ examples }: Command, { style, width, called }: HelpLayout): string {
  const lines = examples.map(
    ({ run, does }) => `  ${typedAs(run, called)}\n${style.dim(foldAt(typedAs(does, called), 6, width))}`,
  );
  return `${style.bold('Examples')}\n${lines.join('\n')}`;
}

function section(
  title: string,
  rows: readonly (readonly [string, string])[],
  { style, width, called }: HelpLayout,
): string {
  if (rows.length === 0) return '';
  const column = Math.min(34, Math.floor(width / 2), Math.max(...rows.map(([left]) => left.length)) + 4);
  const lines = rows.map(([left, right]) => {
    const text = foldAt(typedAs(right, called), column, width);
    return left.length + 4 > column ? `  ${left}\n${text}` : `  ${left}${text.slice(2 + left.length)}`;
  });
  return `${style.bold(title)}\n${lines.join('\n')}`;
}

function foldAt(text: string, indent: number, width: number): string {
  return fold(text, width, indent).join('\n');
}

function labelOption(name: string, { short, placeholder }: GlobalOption): string {
  return `${short === undefined ? '' : `-${short}, `}--${name}${placeholder === null ? '' : ` ${placeholder}`}`;
}
